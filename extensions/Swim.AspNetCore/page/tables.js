// Draws one table of a feature's page.

import { drawValue, isBlank, textOf } from "./cells.js";
import { drawResult, isAt, isPending, keyOfRow } from "./results.js";
import { count, fillLines, make, printable } from "./words.js";

/**
 * @typedef {import("./cells.js").Column} Column
 * @typedef {Record<string, any>} Row
 * @typedef {{ name: string, title: string, emptyText: string | null, columns: Column[], rows: Row[], omitted: number }} Table
 * @typedef {import("./results.js").Result} Result
 * @typedef {{ table: Table, hasTitle: boolean, showsAll: boolean, allowsControl: boolean, isConnected: boolean, results: Result[] }} TableView
 */

const rowsAtFirst = 15;
const numberKinds = new Set(["number", "bytes", "seconds"]);

/**
 * The rows that are drawn. A row with a result is among them, even if it has moved down meanwhile.
 * @param {TableView} view
 */
const shownRows = ({ table, showsAll, results }) =>
  table.rows.filter((row, at) => showsAll || at < rowsAtFirst || results.some((result) => isAt(result, table, row)));

/**
 * Returns the heading and the table. Its buttons have no listeners: they say in their data what they stand for.
 * @param {TableView} view
 * @returns {HTMLElement[]}
 */
export function drawTable(view) {
  const { table, hasTitle } = view;
  const heading = make("h3", hasTitle ? "" : "unseen", table.title);
  if (table.rows.length === 0) return [heading, make("p", "quiet", table.emptyText)];

  const rows = shownRows(view);
  const parts = [heading, grid(view, rows)];

  if (rows.length < table.rows.length) {
    const more = make("button", "more", `Show all ${count(table.rows.length)}`);
    more.dataset.more = table.name;
    parts.push(more);
  } else if (table.omitted) {
    parts.push(make("p", "quiet", `${count(table.omitted)} more are not listed.`));
  }

  const explained = usedColumns(table, rows).filter((column) => column.explanation);
  return explained.length > 0 ? [...parts, legend(explained)] : parts;
}

/**
 * A column without any value is not shown.
 * @param {Table} table
 * @param {Row[]} rows
 */
const usedColumns = (table, rows) => table.columns.filter((column) => rows.some((row) => !isBlank(row[column.field])));

/**
 * The explanations stand below the table, because a tooltip cannot be read on a phone or without a mouse.
 * @param {Column[]} columns
 */
function legend(columns) {
  const element = make("dl", "explanations");
  for (const { title, explanation } of columns) element.append(make("dt", "", title), make("dd", "", explanation));
  return element;
}

/**
 * @param {TableView} view
 * @param {Row[]} rows
 */
function grid(view, rows) {
  const { table, allowsControl } = view;
  const used = usedColumns(table, rows);
  const details = used.filter(({ kind }) => kind === "detail");
  const columns = used.filter(({ kind }) => kind !== "detail" && (kind !== "action" || allowsControl));
  const places = columns.map((column) => ({
    column,
    largest: column.kind === "share" ? Math.max(...table.rows.map((row) => row[column.field])) : 0,
  }));

  const element = make("table", "feature-table");
  const heads = element.createTHead().insertRow();

  for (const { kind, title } of columns) {
    const head = make("th", numberKinds.has(kind) ? "number" : "");
    head.scope = "col";
    head.append(make("span", kind === "action" ? "unseen" : "", title));
    heads.append(head);
  }

  // Each row has a body of its own, which keeps it together with its details and its results.
  for (const row of rows) {
    const body = element.createTBody();
    const results = view.results.filter((result) => isAt(result, table, row));
    body.dataset.row = keyOfRow(table, row);
    body.insertRow().append(...places.map((place) => cell(row[place.column.field], place, results, view.isConnected)));

    for (const { field, title } of details.filter((column) => !isBlank(row[column.field]))) {
      const lines = `${textOf(row[field])}${row.isCut === true ? "…" : ""}`.split(/\r?\n/);
      addWideCell(body, "detail", columns.length).append(make("span", "quiet", title), " ", fillLines(make("span"), lines));
    }

    if (results.length > 0) addWideCell(body, "results", columns.length).append(...results.map(drawResult));
  }

  return element;
}

/**
 * @param {HTMLTableSectionElement} body
 * @param {string} className
 * @param {number} columns
 */
function addWideCell(body, className, columns) {
  const element = body.insertRow().insertCell();
  element.className = className;
  element.colSpan = columns;
  return element;
}

/**
 * @param {any} value
 * @param {import("./cells.js").Place} place
 * @param {Result[]} results The results of the row.
 * @param {boolean} isConnected
 */
function cell(value, place, results, isConnected) {
  const { kind, field, title } = place.column;
  const element = make("td", numberKinds.has(kind) ? "number" : "");
  element.dataset.kind = kind;
  element.dataset.label = printable(title);
  if (isBlank(value)) return element;

  if (kind === "action") {
    const button = make("button", "", title);
    button.ariaLabel = printable(`${title}: ${textOf(value)}`);
    button.dataset.action = field;
    button.dataset.argument = textOf(value);

    // A disabled button would lose the focus.
    button.ariaDisabled = String(!isConnected || results.some((result) => result.action === field && isPending(result)));
    element.append(button);
  } else {
    element.append(drawValue(value, place));
  }

  return element;
}
