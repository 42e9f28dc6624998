// Has TLC check the models of a subject with one generated mistake, and compares the outcome with survivors.txt.

"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { CannotRun, ModelError } = require("./cannot-run.cjs");
const { runModel, withModules } = require("./run-engines.cjs");
const { includes } = require("./subjects.cjs");

/**
 * @typedef {import("./mistakes.cjs").Mistake} Mistake
 * @typedef {import("./subjects.cjs").Model} Model
 * @typedef {import("./subjects.cjs").Survivor} Survivor
 *
 * @typedef {object} Outcome
 * @property {"caught" | "invalid" | "changed" | "unchanged"} result the last two say whether a number of states has changed
 * @property {string} [model] the model that shows the result
 * @property {string} [property] the property that is violated
 * @property {string} [error] why TLC cannot evaluate the module
 *
 * @typedef {{ verdict: string, problem: string | null }} Verdict
 */

// A mistake can make the number of states infinite. A search ends at this multiple of the model's own states.
const GROWTH_LIMIT = 5;

/**
 * Tries the models in turn, until a property fails. A changed number of states is no catch, because whoever changes a
 * module also updates that number.
 * @param {Mistake} mistake
 * @param {Model[]} models
 * @param {string} jar
 * @returns {Promise<Outcome>}
 */
function tryMistake(mistake, models, jar) {
  return withModules(async (/** @type {string} */ folder) => {
    fs.writeFileSync(path.join(folder, `${mistake.module}.tla`), mistake.apply());
    /** @type {Outcome} */
    let outcome = { result: "unchanged" };

    for (const model of models.filter((each) => includes(each.module, mistake.module))) {
      try {
        const maxStates = model.states && GROWTH_LIMIT * model.states;
        const got = await runModel({ engine: "tlc", jar }, folder, { ...model, maxStates });
        if (got.result === "fail") return { result: "caught", model: model.model, property: got.property };
        if (!model.walks && got.states !== model.states) outcome = { result: "changed", model: model.model };
      } catch (error) {
        if (!(error instanceof ModelError)) throw error;
        return { result: "invalid", model: model.model, error: error.message };
      }
    }
    return outcome;
  });
}

/**
 * Checks that the models pass without a mistake. Otherwise each mistake would count as caught.
 * @param {Model[]} models
 * @param {string} jar
 * @returns {Promise<void>}
 */
async function requirePassing(models, jar) {
  for (const model of models) {
    const got = await withModules((/** @type {string} */ folder) => runModel({ engine: "tlc", jar }, folder, model));
    if (got.result === "pass" && (model.walks || got.states === model.states)) continue;
    throw new CannotRun(`${model.model} differs without any mistake; run: tla/check --model ${model.model}`);
  }
}

/**
 * What the outcome means, and what is wrong with the mistake's entry in survivors.txt.
 * @param {Outcome} outcome
 * @param {Survivor | undefined} entry
 * @returns {Verdict}
 */
function verdictOf({ result, model }, entry) {
  if (result === "caught" || result === "invalid") {
    return { verdict: result, problem: entry ? "remove it from survivors.txt" : null };
  }
  const verdict = result === "changed" ? "uncaught" : (entry?.kind ?? "unexplained");
  if (!entry) return { verdict, problem: "add a property that catches it, or explain it in survivors.txt" };
  return { verdict, problem: verdict === entry.kind ? null : `it is not ${entry.kind}, because it changes ${model}` };
}

module.exports = { requirePassing, tryMistake, verdictOf };
