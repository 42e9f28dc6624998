// Has an engine follow traces of any kind, and reports in one line where they are no steps of their model.

"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { CannotRun } = require("./cannot-run.cjs");
const { writeConfiguration } = require("./configurations.cjs");
const { runTlaChecker, runTlc, withModules } = require("./run-engines.cjs");
const { kindOf } = require("./trace-kinds.cjs");
const { Refused } = require("./trace-lines.cjs");

/**
 * @typedef {import("./trace-kinds.cjs").Answer} Answer
 * @typedef {import("./trace-kinds.cjs").Data} Data
 * @typedef {import("./trace-kinds.cjs").Refusal} Refusal
 * @typedef {import("./trace-kinds.cjs").Trace} Trace
 * @typedef {{ engine: string, jar: string }} Engine
 */

/**
 * @param {any} model
 * @param {Data[]} datas
 * @param {Engine} able
 * @param {string} name
 * @returns {Promise<Answer[]>}
 */
function answersOf(model, datas, { engine, jar }, name) {
  return withModules(async (/** @type {string} */ folder) => {
    const cfgs = datas.map(({ constants, written }, index) => {
      const sized = { ...model, constants: { ...model.constants, ...constants } };
      return writeConfiguration(path.join(folder, `trace${index}`), sized, written);
    });
    const writeData = (/** @type {Data} */ data) => fs.writeFileSync(path.join(folder, "TraceData.tla"), data.module);
    if (engine !== "tlc" && datas.length > 0) {
      writeData(datas[0]); // The lines are in the configurations.
      return runTlaChecker(folder, model, cfgs, name);
    }
    const answers = [];
    for (const [index, data] of datas.entries()) {
      writeData(data);
      answers.push(await runTlc(jar, folder, model, cfgs[index], name));
    }
    return answers;
  });
}

/**
 * Follows traces of one kind, and gives the first line of each that is refused, or null.
 * @param {Trace[]} traces
 * @param {Engine} able
 * @param {string} name What the reports of progress call them.
 * @returns {Promise<(Refusal | null)[]>}
 */
async function followEach(traces, able, name) {
  const kind = kindOf(traces[0]);
  /** @type {(Refusal | null)[]} */
  const refused = traces.map(() => null);
  const open = traces.flatMap((trace, index) => {
    try {
      return [{ index, data: kind.data(trace, able.engine) }];
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      const { place, part, why } = /** @type {any} */ (error);
      refused[index] = { place, part, why };
      return [];
    }
  });
  const answers = await answersOf(kind.model, open.map(({ data }) => data), able, name); // prettier-ignore
  for (const [at, { index, data }] of open.entries()) {
    const { result, states } = answers[at];
    if (result === "fail") refused[index] = kind.refusal(data, answers[at]);
    // Each line is one state. With any other number of states some line was skipped.
    else if (states !== data.lines + 1) throw new CannotRun(`${able.engine} gave ${states} states for ${data.lines} lines`);
  }
  return refused;
}

/**
 * Follows one trace: how many lines it has, and the first that is refused, if any.
 * @param {Trace} trace
 * @param {Engine} able
 * @param {string} name
 */
async function follow(trace, able, name) {
  const begin = Date.now();
  const [refused] = await followEach([trace], able, name);
  return { lines: trace.flat().length, refused, seconds: (Date.now() - begin) / 1000 };
}

/** @param {Refusal} refusal */
const told = ({ place, part, why }) => `${place.file}:${place.line}: ${place.at} ${place.op}: ${part}: ${why}`;

module.exports = { follow, followEach, told };
