// How things are called and written on the page.

const kinds = {
  "member-up": ["up", "alive"],
  "member-refuted": ["refuted", "alive"],
  "member-suspected": ["suspect", "suspect"],
  "member-down": ["down", "down"],
  "member-removed": ["removed", "left"],
  "member-renamed": ["renamed", "own"],
  "active": ["active", "own"],
  "idle": ["alone", "suspect"],
  "defunct": ["defunct", "down"],
  "rejoined": ["rejoined", "own"],
  "self-refuted": ["refuted", "own"],
  "address-conflict": ["address conflict", "down"],
  "link-impaired": ["link impaired", "suspect"],
  "link-restored": ["link restored", "alive"],
};

const kindsOfLeave = {
  "member-down": ["left", "left"],
  "defunct": ["left", "left"],
  "idle": ["alone", "own"],
};

/** The word for an event, and the tone that goes with it. A member that left is not one that crashed. */
export const kindOf = ({ kind, cause }) => (cause === "leave" && kindsOfLeave[kind]) || (kinds[kind] ?? [kind, "own"]);

const causes = {
  "probe": "no answer to a probe",
  "gossip": "reported by another member",
  "refutation": "by its own refutation",
  "timer": "no refutation in time",
  "closed-port": "no answer, and its port is closed",
  "displacement": "no room for more members",
};

/** Why it happened; empty where the kind of the event says it. */
export const causeOf = ({ kind, cause }) =>
  cause === "probe" && (kind === "member-down" || kind === "idle") ? "no member answers this one" : (causes[cause] ?? "");

/** The address part of an identity. */
export const addressOf = (identity) => identity.slice(0, identity.lastIndexOf("#"));

/** The generation part of an identity. */
export const generationOf = (identity) => identity.slice(identity.lastIndexOf("#") + 1);

const number = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

/** A count with separators. */
export const count = (value) => number.format(value);

/** A count with the word for what is counted. */
export const countOf = (value, one, many = `${one}s`) => `${count(value)} ${value === 1 ? one : many}`;

/** The all-clear about links. It says how many members it rests on, and that they have only reported what their probes happened to show. */
export const noFaultyLink = (answered) =>
  `The ${answered === 1 ? "one member that answered has" : `${count(answered)} members that answered have`} noticed no faulty link. To test the links, run 'swim doctor'.`;

/** A figure on an axis, without needless digits. */
export const plain = (value) => String(+value.toPrecision(3));

/** A small figure with as many digits as say something. */
export const figure = (value) =>
  value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);

/** How long ago that was, by the server's clock. */
export function ago(milliseconds) {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 1) return "now";
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ago`;
  if (seconds < 86400) return `${Math.floor(seconds / 3600)} h ago`;
  return `${Math.floor(seconds / 86400)} d ago`;
}

const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });

/** The time of the day. */
export const timeOfDay = (time) => clock.format(new Date(time));

const zone = new Intl.DateTimeFormat("en-GB", { timeZoneName: "short" });

/** The time zone of the reader, which all times on the page are in. */
export const zoneAt = (time) => zone.formatToParts(time).find((part) => part.type === "timeZoneName").value;

const hour = 3_600_000;

/** A text of the server, whose times of the day are UTC, with the reader's. They are taken to be of the day before `now`. */
export const withLocalTimes = (text, now) =>
  text.replace(/\b(\d\d):(\d\d):(\d\d)Z/g, (_, hours, minutes, seconds) => {
    const time = new Date(now).setUTCHours(hours, minutes, seconds);
    return timeOfDay(time > now + hour ? time - 24 * hour : time);
  });

// Not one that is part of an identity, nor where the sentence is about the address itself.
const addresses = /(?<!address )(\b(?<!\.)\d+(\.\d+){3}|\[[\da-f:.%]+\]):\d+(?![\d#])/gi;

/** A text of the server with names in place of addresses. */
export const withNames = (text, nameOf) => text.replace(addresses, (endpoint) => nameOf(endpoint));

/** The same for advice, whose reader needs the addresses too. */
export const withNamesBeside = (text, nameOf) =>
  withNames(text, (endpoint) => (nameOf(endpoint) === endpoint ? endpoint : `${nameOf(endpoint)} (${endpoint})`));

// The same characters as in PrintableText.cs. The two joiners stay, because some scripts and emoji are spelled with them.
const hidden = /(?![\u200c\u200d\u{10000}-\u{10ffff}])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const shortEscapes = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
const escapeOf = (character) =>
  shortEscapes[character] ?? `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;

/**
 * The text with control codes and direction overrides written as escapes, because an override would reverse the text after it.
 * `write` and `make` call this. Text from a member that reaches the page in any other way must pass through it too.
 */
export const printable = (text) => String(text ?? "").replace(hidden, escapeOf);

/** A sentence with spaces in place of the line breaks that the message of an exception may have brought into it. */
export const oneLine = (text) => String(text ?? "").replace(/\s*\n\s*/g, " ");

/** Writes lines into an element that keeps line breaks. Each line is made printable by itself, because that would also escape the breaks. */
export function fillLines(element, lines) {
  element.textContent = lines.map(printable).join("\n");
  return element;
}

/** Writes a text where it differs, so that nothing is painted or read aloud for nothing. */
export function write(element, text) {
  const shown = printable(text);
  if (element.textContent !== shown) element.textContent = shown;
}

/** Finds an element of the page. */
export const find = (id) => document.getElementById(id);

/** Makes an element with a class and a text. */
export function make(name, className, text) {
  const element = document.createElement(name);
  if (className) element.className = className;
  if (text !== undefined) element.textContent = printable(text);
  return element;
}

/** The word for a status of a member. The server counts a removed member among those that have left. */
export const wordOf = (status, member) => (status === "left" && member?.isRemoved ? "removed" : status);

/** Makes the mark of a status: a shape, a colour and a word. */
export function makeStatus(status, word = status) {
  const element = make("span", "status", word);
  element.dataset.status = status;
  return element;
}

const drawn = new WeakMap();

/** Fills an element with what is made of each item, if these changed, so that its text stays selected. */
export function fill(element, items, makeOf) {
  const state = JSON.stringify(items);
  if (drawn.get(element) === state) return;
  drawn.set(element, state);
  element.replaceChildren(...items.map(makeOf));
}

/** Fills a list with terms and what they are. What is not known is left out. */
export function fillTerms(list, terms) {
  fill(list, terms.filter(([, value]) => value), ([term, value]) => {
    const group = make("div");
    group.append(make("dt", "", term), make("dd", "", value));
    return group;
  });
}
