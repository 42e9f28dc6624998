// Makes copies of a trace of steps that are wrong in one place each.

"use strict";

/** @typedef {import("./trace-kinds.cjs").Line} Line */

// A missing line shows within so many further ones. The copies end there, which saves time.
const TAIL = 40;

/**
 * Each way to change a value in one place, with the name of that place.
 * @param {any} value
 * @param {string} name
 * @returns {[string, unknown][]}
 */
function changesOf(value, name) {
  if (typeof value === "boolean") return [[name, !value]];
  if (typeof value === "number") return [[name, value + 1]];
  if (typeof value === "string") return [[name, `not-${value}`]];
  if (!Array.isArray(value)) {
    return Object.keys(value).flatMap((key) =>
      changesOf(value[key], `${name}.${key}`).map(
        ([field, changed]) => /** @type {[string, unknown]} */ ([field, { ...value, [key]: changed }]),
      ),
    );
  }
  if (value.length === 0) return [];
  const rest = value.slice(1);
  /** @type {[string, unknown][]} */
  const ofFirst = changesOf(value[0], name).map(([field, changed]) => [field, [changed, ...rest]]);
  return [[`${name}, one less`, rest], ...ofFirst];
}

/**
 * One copy for each field of `after`, one with an unknown step, and one without the first line of each essential step.
 * @param {import("./trace-kinds.cjs").Trace} trace
 * @param {string[]} essential The steps that always change what later lines show.
 * @returns {import("./trace-kinds.cjs").Corruption[]}
 */
function stepCorruptions([lines], essential) {
  /** @type {Map<string, Line[]>} */
  const copies = new Map();
  for (const [index, { place, value }] of lines.entries()) {
    if (index === 0) continue;
    const add = (/** @type {string} */ field, /** @type {Line[]} */ instead) => {
      if (!copies.has(field)) copies.set(field, [...lines.slice(0, index), ...instead]);
    };
    add("op", [{ place, value: { ...value, op: "Unknown" } }]);
    for (const [field, after] of changesOf(value.after, `${value.at}: after`)) {
      add(field, [{ place, value: { ...value, after } }]);
    }
    if (essential.includes(value.op)) add(`a line ${value.op} removed`, lines.slice(index + 1, index + TAIL));
  }
  return [...copies].map(([field, copy]) => ({ field, copy: [copy] }));
}

module.exports = { stepCorruptions };
