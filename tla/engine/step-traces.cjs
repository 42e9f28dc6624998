// Traces of steps, which all kinds but those of members are: writes them for TraceSteps, and reads its refusals.
// The first line is {kind, constants}. Each further one is {op, at, argument, after}, where `after` has the fields to compare.

"use strict";

const { CannotRun } = require("./cannot-run.cjs");
const { lastValue } = require("./tla-value.cjs");
const { Refused } = require("./trace-lines.cjs");

/**
 * @typedef {import("./trace-kinds.cjs").Line} Line
 * @typedef {import("./trace-kinds.cjs").Data & { steps: Line[] }} StepData
 */

const MAX_NUMBER = 2 ** 31 - 1; // TLC knows integers of 32 bits.

/** @param {unknown} value */
const isObject = (value) => value !== null && typeof value === "object" && !Array.isArray(value);

/**
 * A list becomes a sequence, an object with only the list `set` a set, and any other object a record.
 * @param {any} value
 * @param {import("./trace-kinds.cjs").Place} place
 * @param {string} part
 * @returns {string}
 */
function tla(value, place, part) {
  if (typeof value === "boolean") return String(value).toUpperCase();
  if (typeof value === "string" && /^[\w.:-]*$/.test(value)) return `"${value}"`;
  if (Number.isInteger(value) && value >= 0 && value <= MAX_NUMBER) return String(value);
  if (Array.isArray(value)) return `<<${value.map((each) => tla(each, place, part)).join(", ")}>>`;
  const names = isObject(value) ? Object.keys(value) : [];
  if (names.length === 1 && Array.isArray(value.set)) return `{${tla(value.set, place, part).slice(2, -2)}}`;
  if (names.length === 0 || !names.every((name) => /^\w+$/.test(name))) {
    throw new Refused(place, part, `${JSON.stringify(value)} is no value of the model`);
  }
  return `[${names.map((name) => `${name} |-> ${tla(value[name], place, `${part}.${name}`)}`).join(", ")}]`;
}

/** @param {Line} line */
function lineText({ place, value }) {
  if (!isObject(value?.after)) throw new Refused(place, "after", "no object");
  const field = (/** @type {string} */ name) => `${name} |-> ${tla(value[name], place, name)}`;
  const after = Object.entries(value.after).map((pair) => tla(pair, place, `after.${pair[0]}`));
  return `[${["op", "at", "argument"].map(field).join(", ")}, after |-> <<${after.join(", ")}>>]`;
}

/**
 * TLC evaluates a definition once. tla-checker does so at each use, but takes any value as a constant.
 * @param {import("./trace-kinds.cjs").Trace} trace
 * @param {string} engine
 * @returns {StepData}
 */
function stepData([[head, ...steps]], engine) {
  const lines = `<<${steps.map(lineText).join(",\n")}>>`;
  const isConstant = engine === "tla-checker";
  return {
    module: `---- MODULE TraceData ----\n${isConstant ? "CONSTANT Lines" : `Lines ==\n${lines}`}\n====\n`,
    constants: head.value.constants ?? {},
    written: isConstant ? { Lines: lines } : {},
    lines: steps.length,
    steps,
  };
}

/**
 * The line that was followed last, with the fields that differ or the invariant that it breaks.
 * @param {StepData} data
 * @param {import("./trace-kinds.cjs").Answer} answer
 * @returns {import("./trace-kinds.cjs").Refusal}
 */
function stepRefusal({ steps }, { output, property }) {
  const followed = lastValue(output, "followed");
  if (!followed) throw new CannotRun(`the engine printed no step that breaks ${property}`);
  const { place, value } = steps[followed - 1];
  /** @type {[string, unknown][]} */
  const wrong = lastValue(output, "wrong");
  if (wrong.length === 0) return { place, part: property, why: "the step of this line breaks this property" };
  const [name, expected] = wrong[0];
  if (name === "op") return { place, part: "op", why: "the spec cannot take this step here" };
  const why = `the spec has ${JSON.stringify(expected)}, the trace ${JSON.stringify(value.after[name])}`;
  const others = wrong.slice(1).map(([other]) => other);
  return { place, part: `after.${name}`, why: others.length > 0 ? `${why} (also wrong: ${others.join(", ")})` : why };
}

module.exports = { stepData, stepRefusal };
