// Finds the conjuncts of an operator, which are the conditions that an author could forget.

"use strict";

const { isBullet, parametersOf } = require("./unique-names.cjs");

/** @typedef {import("./mistakes.cjs").Token} Token */

const AND = "/\\";
const OPENS = /^(?:[([{]|<<)$/;
const CLOSES = /^(?:[)\]}]|>>)$/;
const SEPARATES = /^(?:\/\\|\\\/|IF|THEN|ELSE|IN|CASE|->|\|->|=>|<=>|==|[,:])$/;
// These reach as far to the right as they can, so the junctions after them are their own.
const IS_GREEDY = /^(?:\\A|\\E|IF|CASE|LET|CHOOSE)$/;
const CONTINUES = new Map([["IF", "ELSE"], ["LET", "IN"], ["\\A", ":"], ["\\E", ":"], ["CHOOSE", ":"]]); // prettier-ignore

/** @type {(token: Token) => boolean} */
const beginsLine = (token) => token.place === 0 || token.solid[token.place - 1].index < token.index - token.column;

/** @type {(token: Token) => boolean} */
const isListed = (token) => (token.text === AND || token.text === "\\/") && (beginsLine(token) || isBullet(token));

/** @type {(token: Token) => boolean} */
const beginsArm = ({ text, solid, place }) => text === "[" && solid[place + 1]?.text === "]";

/**
 * The column of the innermost list that has the token, or 0.
 * @param {Token} token
 * @returns {number}
 */
function marginOf(token) {
  let leftmost = token.column;
  for (let at = token.place - 1; at >= 0 && leftmost > 0; at -= 1) {
    const earlier = token.solid[at];
    if (earlier.column < leftmost && isListed(earlier)) return earlier.column;
    leftmost = Math.min(leftmost, earlier.column);
  }
  return 0;
}

/**
 * The tokens of the conjunct after a junction.
 * @param {Token} junction
 * @returns {Token[]}
 */
function conjunctAfter(junction) {
  const rest = junction.solid.slice(junction.place + 1);
  const margin = isListed(junction) ? junction.column : marginOf(junction);
  let isGreedy = isListed(junction);
  /** @type {string[]} */
  const awaited = [];
  let depth = 0;
  const length = rest.findIndex((token) => {
    const { text } = token;
    if (token.column <= margin) return true;
    if (depth === 0 && awaited.length === 0) {
      const endsAny = /^(?:THEN|ELSE|IN|,)$/.test(text) || CLOSES.test(text) || (beginsLine(token) && parametersOf(token) !== null);
      if (endsAny || (!isGreedy && (beginsArm(token) || (SEPARATES.test(text) && !IS_GREEDY.test(text))))) return true;
    }
    if (OPENS.test(text)) depth += 1;
    else if (CLOSES.test(text)) depth -= 1;
    else if (depth === 0 && text === awaited.at(-1)) awaited.pop();
    else if (depth === 0 && IS_GREEDY.test(text)) {
      isGreedy = true;
      if (CONTINUES.has(text)) awaited.push(String(CONTINUES.get(text)));
    }
    return false;
  });
  return length < 0 ? rest : rest.slice(0, length);
}

/**
 * The tokens of the conjunct before a junction that is no bullet.
 * @param {Token} junction
 * @returns {Token[]}
 */
function conjunctBefore({ solid, place }) {
  let first = place;
  for (let depth = 0; ; first -= 1) {
    const earlier = solid[first - 1];
    if (CLOSES.test(earlier.text)) depth += 1;
    else if (OPENS.test(earlier.text)) depth -= 1;
    if (beginsArm(earlier) && depth === 0) return solid.slice(first + 1, place);
    if (depth < 0 || (depth === 0 && SEPARATES.test(earlier.text))) return solid.slice(first, place);
  }
}

/**
 * The conjuncts among the tokens of an operator, in the order of the text. An item of a list that is itself a chain,
 * as in `/\ a /\ b`, counts as its parts.
 * @param {Token[]} body
 * @returns {Token[][]}
 */
function conjunctsOf(body) {
  const junctions = body.filter((token) => token.text === AND);
  const chained = junctions.filter((token) => !isListed(token)).flatMap((token) => [conjunctBefore(token), conjunctAfter(token)]);
  const parts = chained.filter((one, i) => chained.findIndex((other) => other[0] === one[0]) === i);
  const isChain = (/** @type {Token[]} */ item) => [0, -1].every((end) => parts.some((part) => part.at(end) === item.at(end)));
  const items = junctions.filter(isListed).map(conjunctAfter).filter((item) => !isChain(item)); // prettier-ignore
  return [...items, ...parts].sort((one, other) => one[0].place - other[0].place);
}

module.exports = { conjunctsOf, isListed };
