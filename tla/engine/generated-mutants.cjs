// The part of tla/mutants that chooses generated mistakes, tries them and reports the results.

"use strict";

const { randomInt } = require("node:crypto");
const { CannotRun } = require("./cannot-run.cjs");
const { prepare } = require("./find-engines.cjs");
const { requirePassing, tryMistake, verdictOf } = require("./judge.cjs");
const { shuffled } = require("./mistakes.cjs");
const { includes, readSubjects, readSurvivors } = require("./subjects.cjs");

/**
 * @typedef {import("./mistakes.cjs").Mistake & { subject: import("./subjects.cjs").Subject }} Chosen
 * @typedef {{ subjects: string[], modules: string[], names: string[], sample: number | null, seed: number | null }} Choice
 * @typedef {{ name: string, subject: string, line: number, place: string, by: string }} About
 * @typedef {About & import("./judge.cjs").Outcome & import("./judge.cjs").Verdict & { reason?: string }} Result
 */

const VERDICTS = ["caught", "uncaught", "unreached", "equivalent", "unexplained", "invalid"];

/**
 * @param {string} what
 * @param {string[]} wanted
 * @param {string[]} known
 */
function requireKnown(what, wanted, known) {
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const hint = what === "mistake" ? "--module NAME --list names those of a module" : `write one of ${[...new Set(known)].join(", ")}`;
  throw new CannotRun(`subjects.json has no ${what} ${unknown}; ${hint}`);
}

/**
 * The mistakes that the options choose, in the order of their modules.
 * @param {Choice} choice
 * @returns {Chosen[]}
 */
function chooseGenerated({ subjects, modules, names, sample, seed }) {
  const known = readSubjects();
  const all = known.flatMap((subject) => subject.mistakes);
  requireKnown("subject", subjects, known.map((subject) => subject.name)); // prettier-ignore
  requireKnown("module", modules, all.map((mistake) => mistake.module)); // prettier-ignore
  requireKnown("mistake", names, all.map((mistake) => mistake.name)); // prettier-ignore

  const chosen = known.flatMap((subject) => {
    const isWanted = subjects.includes(subject.name) || subjects.length + modules.length + names.length === 0;
    return subject.mistakes
      .filter((each) => modules.includes(each.module) || names.includes(each.name) || (isWanted && subject.recorded.includes(each)))
      .map((mistake) => ({ ...mistake, subject }));
  });
  if (sample === null) return chosen;
  if (sample > chosen.length) console.error(`Only ${chosen.length} mistakes are chosen; --module NAME chooses all of a module.`);

  const used = seed ?? randomInt(1, 2 ** 31);
  if (seed === null) console.error(`To draw this sample again, add --seed ${used}`);
  const drawn = new Set(shuffled(chosen, used).slice(0, sample));
  return chosen.filter((mistake) => drawn.has(mistake));
}

/** @type {(mistake: Chosen) => About} */
const about = ({ name, subject, line, place, by }) => ({ name, subject: subject.name, line, place, by });

/** @type {(mistake: About) => string} */
const changeOf = ({ line, place, by }) => `line ${line}: ${place}   (replaced by ${by})`;

/**
 * @param {Chosen[]} chosen
 * @param {boolean} asJson
 */
function listGenerated(chosen, asJson) {
  if (asJson) console.log(JSON.stringify(chosen.map(about), null, 2));
  else for (const mistake of chosen.map(about)) console.log(`${mistake.name.padEnd(38)} ${changeOf(mistake)}`);
}

/**
 * @param {Result} result
 * @param {string} position
 * @returns {string}
 */
function rowOf(result, position) {
  const detail = result.property ? `${result.property} of ${result.model}` : (result.error ?? result.reason ?? "");
  const row = `${position.padStart(7)}  ${result.name.padEnd(38)} ${result.verdict.padEnd(12)} ${detail}`.trimEnd();
  return result.problem ? `${row}\n         ${changeOf(result)}\n         <- ${result.problem}` : row;
}

/**
 * Prints the counts of each subject. The share leaves out the mistakes that change nothing or give no model.
 * @param {Result[]} results
 */
function showSummary(results) {
  /** @type {(cells: (string | number)[]) => void} */
  const show = ([subject, ...cells]) => console.log(String(subject).padEnd(11) + cells.map((cell) => String(cell).padStart(13)).join(""));
  console.log();
  show(["subject", ...VERDICTS, "share caught"]);
  for (const subject of new Set(results.map((result) => result.subject))) {
    const counts = VERDICTS.map((verdict) => results.filter((each) => each.subject === subject && each.verdict === verdict).length);
    const [caught, uncaught, unreached, , unexplained] = counts;
    const effective = caught + uncaught + unreached + unexplained;
    show([subject, ...counts, effective === 0 ? "-" : `${Math.floor((100 * caught) / effective)}%`]);
  }
}

/**
 * Tries the mistakes, and returns whether survivors.txt explains exactly those that survive.
 * @param {Chosen[]} chosen
 * @param {boolean} asJson
 * @returns {Promise<boolean>}
 */
async function runGenerated(chosen, asJson) {
  const survivors = readSurvivors(readSubjects());
  const { jar, problem } = /** @type {{ jar: string, problem?: string }} */ ((await prepare({ needsTlc: true, wanted: "tlc" })).tlc);
  if (problem) throw new CannotRun(problem);

  const models = new Set(chosen.flatMap(({ subject, module }) => subject.models.filter((model) => includes(model.module, module))));
  console.error(`Checking ${models.size} models without a mistake first.`);
  await requirePassing([...models], jar);

  /** @type {Result[]} */
  const results = [];
  for (const mistake of chosen) {
    const outcome = await tryMistake(mistake, mistake.subject.models, jar);
    const entry = survivors.get(mistake.name);
    const result = { ...about(mistake), ...outcome, ...verdictOf(outcome, entry), reason: entry?.reason };
    results.push(result);
    (asJson ? console.error : console.log)(rowOf(result, `${results.length}/${chosen.length}`));
  }

  if (asJson) console.log(JSON.stringify(results, null, 2));
  else showSummary(results);
  return results.every((result) => result.problem === null);
}

module.exports = { chooseGenerated, listGenerated, runGenerated };
