// Tells the kinds of traces apart, and says for each how its lines reach a model and how a refusal is read.

"use strict";

const { CannotRun } = require("./cannot-run.cjs");
const { readModels } = require("./configurations.cjs");
const { corruptions } = require("./corrupt.cjs");
const { refusal } = require("./member-refusal.cjs");
const { stepCorruptions } = require("./step-corruptions.cjs");
const { stepData, stepRefusal } = require("./step-traces.cjs");
const { traceData } = require("./trace-data.cjs");
const { isOfDefaults } = require("./trace-lines.cjs");

/**
 * @typedef {{ file: string, line: number, at: string, op: string }} Place
 * @typedef {{ place: Place, value: any }} Line
 * @typedef {Line[][]} Trace The lines of each file that belongs to one run.
 * @typedef {{ place: Place, part: string, why: string }} Refusal
 * @typedef {{ result: string, property: string, states: number, output: string }} Answer What an engine has found.
 * @typedef {{ field: string, copy: Trace | null }} Corruption
 *
 * @typedef {object} Data A trace as an engine reads it.
 * @property {string} module The text of the module TraceData.
 * @property {object} constants The constants of the model that the trace decides.
 * @property {object} written Further constants, whose values are TLA+ already.
 * @property {number} lines The number of steps that the model must take.
 *
 * @typedef {object} Kind
 * @property {any} model Its entry in models/traces.json.
 * @property {(trace: Trace, engine: string) => Data} data Throws a Refused for a malformed line.
 * @property {(data: any, answer: Answer) => Refusal} refusal
 * @property {(trace: Trace) => Iterable<Corruption>} corruptions
 */

/**
 * A trace of steps names its kind in its first line. Any other is one of members.
 * @param {Trace} trace
 * @returns {Kind}
 */
function kindOf(trace) {
  const { kind } = trace[0][0].value ?? {};
  /** @type {any[]} */
  const models = readModels();
  if (kind === undefined) {
    const name = isOfDefaults(trace) ? "SwimTrace" : "SwimTraceFoca";
    const ofMembers = /** @type {Kind["corruptions"]} */ (corruptions);
    return { model: models.find((each) => each.model === name), data: traceData, refusal, corruptions: ofMembers };
  }
  const model = models.find((each) => each.follows === kind);
  if (!model) throw new CannotRun(`${trace[0][0].place.file}: no model of models/traces.json follows the kind ${kind}`);
  return { model, data: stepData, refusal: stepRefusal, corruptions: (each) => stepCorruptions(each, model.essential) };
}

/**
 * The files of members in one folder are one run, and each trace of steps is a run by itself.
 * @param {Trace} files
 * @returns {Trace[]}
 */
function runsIn(files) {
  const ofSteps = files.filter((lines) => lines[0].value?.kind !== undefined);
  const ofMembers = files.filter((lines) => !ofSteps.includes(lines));
  return [ofMembers, ...ofSteps.map((lines) => [lines])].filter((run) => run.length > 0);
}

module.exports = { kindOf, runsIn };
