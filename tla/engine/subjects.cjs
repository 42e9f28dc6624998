// Reads subjects.json, which says where mistakes are generated and which models judge them, and survivors.txt, which
// explains the mistakes that no property catches.

"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { CannotRun } = require("./cannot-run.cjs");
const { readCheckedModels } = require("./configurations.cjs");
const { mistakesOf, shuffled } = require("./mistakes.cjs");
const { moduleFiles } = require("./modules.cjs");

/**
 * @typedef {import("./mistakes.cjs").Mistake} Mistake
 * @typedef {{ model: string, module: string, expect: string, states?: number, walks?: object }} Model
 * @typedef {{ kind: string, place: string, by: string, reason: string }} Survivor
 *
 * @typedef {object} Subject
 * @property {string} name
 * @property {Mistake[]} mistakes all that its modules allow
 * @property {Mistake[]} recorded those whose survivors are listed: all, or the subject's sample
 * @property {Model[]} models in the order in which they are tried
 */

const SAMPLE_SEED = 1;
const SURVIVOR = /^(\S+:\d+) (equivalent|unreached|uncaught)\n {4}in (.+)\n {4}by (.+)\n {4}because (.+)$/;

/**
 * @param {string} file relative to the folder tla
 * @returns {string} its text, without blanks at the ends of lines
 */
function read(file) {
  const whole = path.resolve(__dirname, "..", file);
  if (!fs.existsSync(whole)) throw new CannotRun(`there is no file ${whole}`);
  return fs.readFileSync(whole, "utf8").replace(/^\uFEFF|[ \t\r]+$/gm, "");
}

/** @type {(value: unknown) => boolean} */
const areNames = (value) => Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === "string");

/**
 * @param {string} text that of subjects.json
 * @returns {[string, { sample?: number, dropsConditions?: boolean, operators: Record<string, string[]>, models: string[] }][]}
 */
function parseSubjects(text) {
  let subjects;
  try {
    subjects = Object.entries(JSON.parse(text));
  } catch (error) {
    throw new CannotRun(`subjects.json is no JSON object: ${/** @type {Error} */ (error).message}`);
  }
  for (const [name, subject] of subjects) {
    const ranges = Object.values(subject?.operators ?? {});
    const hasSize = subject?.sample === undefined || (Number.isInteger(subject.sample) && subject.sample > 0);
    if (![undefined, true, false].includes(subject?.dropsConditions)) {
      throw new CannotRun(`subjects.json: write dropsConditions of ${name} as true or false`);
    }
    if (hasSize && ranges.length > 0 && ranges.every(areNames) && areNames(subject.models)) continue;
    throw new CannotRun(`subjects.json: write ${name} as { "sample": 30, "operators": { "Module": ["First .. Last"] }, "models": ["MCName"] }`);
  }
  return subjects;
}

/**
 * @param {string} module
 * @returns {string}
 */
function textOf(module) {
  const file = moduleFiles().get(module);
  if (!file) throw new CannotRun(`subjects.json: there is no module ${module}`);
  return read(file);
}

/**
 * Whether a module is the other one, or extends it at any depth.
 * @param {string} module
 * @param {string} other
 * @returns {boolean}
 */
function includes(module, other) {
  if (module === other) return true;
  const extended = moduleFiles().has(module) ? /^EXTENDS (.*)$/m.exec(textOf(module))?.[1] : undefined;
  return extended?.split(", ").some((each) => includes(each, other)) ?? false;
}

/** @returns {Subject[]} */
function readSubjects() {
  /** @type {Model[]} */
  const known = readCheckedModels();

  return parseSubjects(read("subjects.json")).map(([name, { sample, dropsConditions, operators, models }]) => {
    const mistakes = Object.entries(operators).flatMap(([module, ranges]) => mistakesOf(module, textOf(module), ranges, dropsConditions));
    const drawn = new Set(shuffled(mistakes, SAMPLE_SEED).slice(0, sample));
    return {
      name,
      mistakes,
      recorded: mistakes.filter((mistake) => drawn.has(mistake)),
      models: models.map((wanted) => {
        const model = known.find((each) => each.model === wanted && each.expect === "pass");
        if (!model) throw new CannotRun(`subjects.json: there is no model ${wanted} that passes`);
        return model;
      }),
    };
  });
}

/**
 * The survivors by their names. Each must still describe the mistake of that name.
 * @param {Subject[]} subjects
 * @returns {Map<string, Survivor>}
 */
function readSurvivors(subjects) {
  const mistakes = new Map(subjects.flatMap((subject) => subject.mistakes).map((each) => [each.name, each]));
  const blocks = read("survivors.txt").trim().split(/\n\n+/).filter((block) => /^\S+:\d/.test(block)); // prettier-ignore

  return new Map(
    blocks.map((block) => {
      const found = SURVIVOR.exec(block);
      if (!found) throw new CannotRun(`survivors.txt: write "NAME KIND" and three indented lines "in …", "by …" and "because …", in place of:\n${block}`);
      const [, name, kind, place, by, reason] = found;
      if (mistakes.get(name)?.place !== place || mistakes.get(name)?.by !== by) {
        throw new CannotRun(`survivors.txt: the operator of ${name} has changed; remove its entries, and try its mistakes again`);
      }
      return [name, { kind, place, by, reason }];
    }),
  );
}

module.exports = { includes, parseSubjects, readSubjects, readSurvivors };
