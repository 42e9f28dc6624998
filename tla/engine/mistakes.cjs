// Generates the mistakes of a module: each changes one token of one operator, or drops one of its conditions.

"use strict";

const { createHash } = require("node:crypto");
const { CannotRun } = require("./cannot-run.cjs");
const { conjunctsOf, isListed } = require("./conjuncts.cjs");
const { parametersOf, tokensOf } = require("./unique-names.cjs");

/**
 * @typedef {{ text: string, column: number, index: number, place: number, solid: Token[] }} Token
 *
 * @typedef {object} Mistake
 * @property {string} name the module, the operator and the number of the place in it, such as Swim.Merge:3
 * @property {string} module
 * @property {number} line
 * @property {string} place the line, with « and » around what is replaced
 * @property {string} by what replaces it
 * @property {() => string} apply gives the text of the module with the mistake
 */

const OPPOSITES = [["=", "#"], [">", ">="], ["<", "<="], ["/\\", "\\/"], ["TRUE", "FALSE"], ["+", "-"],
  ["\\in", "\\notin"], ["\\cup", "\\cap"], ["\\A", "\\E"]]; // prettier-ignore

/** @type {Map<string, string>} */
const REPLACEMENTS = new Map([["~", " "], ["\\", "\\cup"], ["\\subseteq", "="]]); // prettier-ignore
for (const [one, other] of OPPOSITES) REPLACEMENTS.set(one, other).set(other, one);

/** @type {(text: string) => boolean} */
const isJunction = (text) => text === "/\\" || text === "\\/";

/**
 * Whether `=` gives a value to a variable, or to a part of an EXCEPT such as `!.mem[address]`.
 * @param {Token} token
 * @returns {boolean}
 */
function assigns({ solid, place }) {
  if (solid[place - 1].text === "'") return true;
  let depth = 0;
  for (const { text } of solid.slice(0, place).reverse()) {
    if (text === "]") depth += 1;
    else if (text === "[" && depth > 0) depth -= 1;
    else if (depth === 0 && !/^(?:\.|[a-z]\w*)$/.test(text)) return text === "!";
  }
  return false;
}

/**
 * Whether `\in` introduces a name, as in a quantifier or a constructor.
 * @param {Token} token
 * @returns {boolean}
 */
const binds = ({ solid, place }) => ["\\A", "\\E", "CHOOSE", "{", "[", ",", ":"].includes(solid[place - 2].text);

/**
 * Whether a junction has another one beside it, as in `a /\ b /\ c`. TLA+ refuses a mix of the two without parentheses.
 * @param {Token} token
 * @returns {boolean}
 */
function isInChain({ solid, place }) {
  return [-1, 1].some((direction) => {
    let depth = 0;
    for (let at = place + direction; solid[at] && depth >= 0; at += direction) {
      const { text, index, column } = solid[at];
      const isOtherLine = index - column !== solid[place].index - solid[place].column;
      if (/^(?:[([{]|<<)$/.test(text)) depth += direction;
      else if (/^(?:[)\]}]|>>)$/.test(text)) depth -= direction;
      else if (isOtherLine || (depth === 0 && /^(?:IF|THEN|ELSE|IN|->|=>|<=>|==|[,:])$/.test(text))) return false;
      else if (depth === 0 && isJunction(text)) return !isListed(solid[at]);
    }
    return false;
  });
}

/**
 * The token that an author could have written instead, if there is one.
 * @param {Token} token
 * @returns {string | undefined}
 */
function replacementOf(token) {
  const { text } = token;
  if (/^\d+$/.test(text)) return String(Math.abs(Number(text) - 1));
  const isSyntax =
    (text === "=" && assigns(token)) ||
    (text === "\\in" && binds(token)) ||
    (isJunction(text) && (isListed(token) || isInChain(token)));
  return isSyntax ? undefined : REPLACEMENTS.get(text);
}

/**
 * The tokens of each operator, in the order of the module.
 * @param {string} text
 * @returns {Map<string, Token[]>}
 */
function operatorsOf(text) {
  /** @type {Map<string, Token[]>} */
  const operators = new Map();
  /** @type {Token[]} */
  let body = [];
  const tokens = /** @type {Token[]} */ (tokensOf(text));
  for (const token of tokens.filter((each) => each.solid)) {
    // Whatever begins a line ends the operator before it, also a line of dashes.
    if (token.column === 0) body = [];
    if (token.column === 0 && parametersOf(token)) operators.set(token.text, body);
    body.push(token);
  }
  return operators;
}

/**
 * All mistakes in the operators of a module that lie in the ranges. A range is "First .. Last", or one name.
 * @param {string} module
 * @param {string} text
 * @param {string[]} ranges
 * @param {boolean} [dropsConditions] whether each conjunct is also replaced by TRUE
 * @returns {Mistake[]}
 */
function mistakesOf(module, text, ranges, dropsConditions = false) {
  const operators = operatorsOf(text);
  const names = [...operators.keys()];
  const chosen = ranges.flatMap((range) => {
    const [first, last = first] = range.split(" .. ").map((name) => names.indexOf(name));
    if (first < 0 || last < first) throw new CannotRun(`subjects.json: ${module}.tla has no operators ${range}`);
    return names.slice(first, last + 1);
  });

  return chosen.flatMap((operator) => {
    const body = operators.get(operator) ?? [];
    const changed = body.map((token) => ({ tokens: [token], by: replacementOf(token) }));
    // Dropped conditions come last, so the other mistakes have the same names with and without them.
    const dropped = dropsConditions ? conjunctsOf(body).map((tokens) => ({ tokens, by: "TRUE" })) : [];

    return [...changed, ...dropped]
      .filter(({ by }) => by !== undefined)
      .map(({ tokens, by = "" }, i) => {
        const [first, last] = [tokens[0], tokens[tokens.length - 1]];
        const end = last.index + last.text.length;
        const [before, original, after] = [text.slice(0, first.index), text.slice(first.index, end), text.slice(end)];
        const left = before.slice(before.length - first.column).trimStart();
        return {
          name: `${module}.${operator}:${i + 1}`,
          module,
          line: before.split("\n").length,
          place: `${left}«${original}»${after.split("\n", 1)[0]}`.replace(/\s+/g, " "),
          by: by.trim() || "nothing",
          // The padding keeps a list that begins later in the line in its column.
          apply: () => before + (tokens.length > 1 ? by.padEnd(last.column + last.text.length - first.column) : by) + after,
        };
      });
  });
}

/**
 * The mistakes in a random order. A mistake's rank depends only on its name and the seed, so a change of one operator
 * leaves the rest of a sample as it is.
 * @param {Mistake[]} mistakes
 * @param {number} seed
 * @returns {Mistake[]}
 */
function shuffled(mistakes, seed) {
  const ranks = new Map(mistakes.map(({ name }) => [name, createHash("sha256").update(`${seed} ${name}`).digest().readUIntBE(0, 6)]));
  return mistakes.toSorted((one, other) => Number(ranks.get(one.name)) - Number(ranks.get(other.name)));
}

module.exports = { mistakesOf, shuffled };
