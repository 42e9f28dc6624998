// Draws the values in the tables of a feature's page. Every text goes through `make`, so none of it becomes markup.

import { linkTo } from "./route.js";
import { ago, count, figure, make, printable, timeOfDay } from "./words.js";

/**
 * @typedef {{ field: string, title: string, kind: string, explanation?: string, tones: Record<string, string>, onlyReads?: boolean }} Column
 * @typedef {{ name: string | null, endpoint: string }} Member
 * @typedef {{ startedAt: string, seconds: number | null, outcome: string, member?: Member }} Run
 * @typedef {{ column: Column, largest: number }} Place
 */

const membersNamed = 3;
const longestPageAge = 8_000;

/** The tones of a page, in the words that the style sheet has for members. */
const styles = new Map([["good", "alive"], ["warning", "suspect"], ["bad", "down"]]);

const day = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

/** @param {string | undefined} tone */
export const styleOf = (tone) => styles.get(tone ?? "") ?? "left";

/**
 * How long ago a time was, or how far away it is. A page is a few seconds old, so a next run must not appear to be in the past that soon.
 * @param {number} age Milliseconds, which are negative for the future.
 */
export function distance(age) {
  if (age <= -1000) return `in ${ago(-age).replace(" ago", "")}`;
  return age < longestPageAge ? "now" : ago(age);
}

/** @param {number} seconds */
function duration(seconds) {
  if (seconds < 1) return `${figure(seconds * 1000)} ms`;
  if (seconds < 120) return `${figure(seconds)} s`;
  return seconds < 7200 ? `${figure(seconds / 60)} min` : `${figure(seconds / 3600)} h`;
}

/** @param {number} bytes */
function size(bytes) {
  if (bytes < 1024) return `${bytes} B`;
  return bytes < 1 << 20 ? `${figure(bytes / 1024)} KiB` : `${figure(bytes / (1 << 20))} MiB`;
}

/** @param {string} time */
const dateAndTime = (time) => `${day.format(new Date(time))} ${timeOfDay(time)}`;

/**
 * Links to the first few members, and counts the others.
 * @param {Member | Member[]} value
 */
export function memberLinks(value) {
  const members = [value].flat();
  const list = make("span");

  for (const [at, { name, endpoint }] of members.slice(0, membersNamed).entries()) {
    const link = make("a", "whole", name ?? endpoint);
    link.href = linkTo(endpoint);
    link.title = printable(endpoint);
    list.append(at ? ", " : "", link);
  }

  if (members.length > membersNamed) list.append(` and ${count(members.length - membersNamed)} more`);
  return list;
}

/**
 * The distance from now is left empty. The page writes it every second, without drawing the table again.
 * @param {string} value
 */
function moment(value) {
  const isToday = new Date(value).toDateString() === new Date().toDateString();
  const relative = make("span", "distance");
  relative.dataset.time = Date.parse(value);
  const time = make("time");
  time.dateTime = value;
  time.append(relative, " ", make("small", "", isToday ? timeOfDay(value) : dateAndTime(value)));
  return time;
}

/**
 * @param {string} value
 * @param {Place} place
 */
function statusMark(value, { column }) {
  const mark = make("span", "status", value);
  mark.dataset.tone = styleOf(column.tones[value]);
  return mark;
}

/**
 * The bars are scaled to the largest share, so that they can still be compared among a hundred members.
 * @param {number} value
 * @param {Place} place
 */
function shareBar(value, { largest }) {
  const bar = make("i");
  bar.style.width = `${(100 * value) / (largest || 1)}%`;
  const track = make("span", "track");
  track.append(bar);
  const share = make("span", "share");
  share.append(make("span", "number", `${figure(100 * value)}%`), track);
  return share;
}

/**
 * Places each run at its start, on a line from the first start to the last. The height of a mark is the duration of its run.
 * @param {Run[]} runs
 * @param {Place} place
 */
function runLine(runs, { column }) {
  const starts = runs.map((run) => Date.parse(run.startedAt));
  const first = Math.min(...starts);
  const span = Math.max(...starts) - first;
  const longest = Math.max(...runs.map((run) => run.seconds ?? 0));
  const line = make("span", "runs");
  line.role = "img";
  line.ariaLabel = printable(runs.map((run) => run.outcome).join(", "));

  for (const [at, run] of runs.entries()) {
    const mark = make("i");
    const where = run.member ? ` at ${run.member.name ?? run.member.endpoint}` : "";
    const took = run.seconds === null ? "" : `, ${duration(run.seconds)}`;
    mark.title = printable(`${dateAndTime(run.startedAt)}: ${run.outcome}${where}${took}`);
    mark.dataset.tone = styleOf(column.tones[run.outcome]);
    mark.style.left = `${span ? (100 * (starts[at] - first)) / span : 100}%`;
    mark.style.height = `${run.seconds === null || !longest ? 100 : 45 + (55 * run.seconds) / longest}%`;
    line.append(mark);
  }

  return line;
}

/** @type {Map<string, (value: any, place: Place) => HTMLElement>} */
const drawers = new Map(
  Object.entries({
    status: statusMark,
    member: memberLinks,
    time: moment,
    share: shareBar,
    timeline: runLine,
    number: (/** @type {number} */ value) => make("span", "", Number.isInteger(value) ? count(value) : figure(value)),
    bytes: (/** @type {number} */ value) => make("span", "", size(value)),
    seconds: (/** @type {number} */ value) => make("span", "", duration(value)),
  }),
);

/** @param {unknown} value */
export const isBlank = (value) => value == null || (Array.isArray(value) && value.length === 0);

/**
 * Draws a value. One of an unknown kind, or one that does not fit its kind, is shown as plain text.
 * @param {unknown} value
 * @param {Place} place
 * @returns {HTMLElement}
 */
export function drawValue(value, place) {
  try {
    return drawers.get(place.column.kind)?.(value, place) ?? plainText(value);
  } catch {
    return plainText(value);
  }
}

/** @param {unknown} value */
export const textOf = (value) => [value].flat().map((part) => (typeof part === "object" ? JSON.stringify(part) : part)).join(", ");

/** @param {unknown} value */
function plainText(value) {
  const text = textOf(value);

  // Short words stay whole. A long word may break anywhere, or it would widen its column.
  return make("span", /\S{17}/.test(text) ? "" : "words", text);
}
