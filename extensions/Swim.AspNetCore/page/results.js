// The results of the actions on the pages of features, and the rows at which they stand.

import { isBlank, styleOf, textOf } from "./cells.js";
import { fillLines, make, oneLine, printable, timeOfDay } from "./words.js";

/**
 * @typedef {import("./tables.js").Table} Table
 * @typedef {import("./tables.js").Row} Row
 * @typedef {{ page: string, table: string, row: string, action: string, argument: string }} Subject
 * @typedef {{ tone: string, text: string, lines?: string[], time?: number }} Outcome The time is missing while the action is pending.
 * @typedef {Subject & Outcome & { id: number }} Result
 */

/**
 * A row is known by its first value, such as the name of a job.
 * @param {Table} table
 * @param {Row} row
 */
export const keyOfRow = (table, row) => JSON.stringify(row[table.columns[0]?.field] ?? null);

/** @param {Result} result */
export const isPending = (result) => result.time === undefined;

/**
 * Whether a result belongs to a row. The row may have lost the button, as it loses "Cancel run" when the run ends.
 * @param {Result} result
 * @param {Table} table
 * @param {Row} row
 */
export const isAt = (result, table, row) =>
  result.table === table.name &&
  (isBlank(row[result.action]) ? keyOfRow(table, row) === result.row : textOf(row[result.action]) === result.argument);

export class Results {
  /** @type {Result[]} */
  #all = [];
  #count = 0;

  /** @param {string | null} page */
  of(page) {
    return this.#all.filter((result) => result.page === page);
  }

  /**
   * Adds a pending action, and returns the function that ends it. A result stays until the reader closes it or repeats its action.
   * @param {Subject} subject
   * @param {string} text
   */
  begin(subject, text) {
    const id = ++this.#count;

    /** @param {Outcome} outcome */
    const show = (outcome) => {
      const isOfRow = (/** @type {Result} */ other) => other.page === subject.page && other.table === subject.table && other.row === subject.row;

      // A run and its cancellation end with the same sentence.
      const isRepeated = (/** @type {Result} */ other) => other.action === subject.action || other.text === outcome.text;
      this.#drop((other) => other.id === id || (isOfRow(other) && !isPending(other) && isRepeated(other)));
      this.#all.push({ ...subject, ...outcome, id });
    };

    show({ tone: "neutral", text });
    return show;
  }

  /** @param {number} id */
  close(id) {
    this.#drop((result) => result.id === id);
  }

  /** @param {(result: Result) => boolean} isDropped */
  #drop(isDropped) {
    this.#all = this.#all.filter((result) => !isDropped(result));
  }
}

/** @param {Result} result */
export function drawResult({ id, tone, text, lines, time, argument }) {
  const element = make("div", "banner result");
  element.dataset.tone = styleOf(tone);
  const sentence = make("p", "marked", oneLine(text));
  element.append(sentence);
  if (time === undefined) return element;

  sentence.append(" ", make("time", "quiet", timeOfDay(time)));
  const close = make("button", "", "Close");
  close.ariaLabel = printable(`Close the result for ${argument}`);
  close.dataset.close = id;
  element.append(close);
  if (lines?.length) element.append(fillLines(make("pre", "lines"), lines));
  return element;
}
