// Reads what TLC prints. Release 1.7.4 says only that some temporal property was violated; later ones name those
// that were. Both end with code 13 then.

"use strict";

const { CannotRun, ModelError } = require("./cannot-run.cjs");

const number = (text) => Number(text.replaceAll(",", ""));

function lastOf(pattern, text) {
  const all = [...text.matchAll(pattern)];
  return all.length === 0 ? null : number(all[all.length - 1][1]);
}

/// The distinct states of a complete search, or the states that random walks generated, which may repeat.
const statesIn = (text) =>
  lastOf(/([\d,]+) distinct states found/g, text) ??
  lastOf(/The number of states generated: ([\d,]+)/g, text) ??
  lastOf(/([\d,]+) states checked/g, text);

/// The properties that TLC found violated: null if it found none, and no names if it does not say which.
function violatedIn(text) {
  const invariant = /(?:Invariant|[Pp]roperty) (\w+) is violated/.exec(text);
  if (invariant) return [invariant[1]];
  const constant = /The invariant of (\w+) is equal to FALSE/.exec(text);
  if (constant) return [constant[1]];
  const temporal = /Temporal propert(?:y|ies) (.*?)(?:was|were) violated/.exec(text);
  return temporal ? (temporal[1].match(/\w+/g) ?? []).filter((word) => word !== "and") : null;
}

/// The property of the model that was violated. One without a name must be the only temporal one of the model.
function propertyOf(model, names) {
  if (names.includes(model.property)) return model.property;
  if (names.length > 0) return names[0];
  return model.properties.length === 1 ? model.properties[0] : `one of ${model.properties.join(", ")}`;
}

/// The steps of a counterexample that TLC names after a next-state relation, such as `Next`, and not after an action.
const unnamedStepsIn = (text) => [...new Set(text.match(/(?<=^State \d+: <)(?:\w*Next|NextHealth|NextCalm|Action)(?= line )/gm))];

/// What a run of the model has shown.
function readOutput({ code, output, errors }, model) {
  const violated = violatedIn(output);
  if (violated === null && errors.includes("StackOverflowError")) throw new ModelError("TLC ran into an endless recursion");
  if (violated === null && code !== 0) {
    const why = /Error: (.*)/.exec(output)?.[1];
    const isOfModel = why !== undefined && code !== null && !/memory/i.test(why);
    throw new (isOfModel ? ModelError : CannotRun)(`TLC ended with code ${code}: ${why ?? errors.split("\n")[0]}`);
  }
  if (violated === null && model.walks && !(statesIn(output) > model.walks.count)) {
    throw new CannotRun(`TLC ended before it took ${model.walks.count} walks`);
  }
  return {
    result: violated ? "fail" : "pass",
    property: violated ? propertyOf(model, violated) : null,
    states: statesIn(output),
    depth: lastOf(/depth of the complete state graph search is ([\d,]+)/g, output),
    trace: violated ? [...output.matchAll(/^State \d+: /gm)].length || 1 : null,
    unnamed: unnamedStepsIn(output),
  };
}

module.exports = { readOutput, statesIn };
