// The list of the pages that features add: their links in the navigation, and their troubles on top of the other pages.

import { styleOf } from "./cells.js";
import { Polling, get } from "./polling.js";
import { linkToPage } from "./route.js";
import { count, fill, find, make, oneLine } from "./words.js";

/**
 * @typedef {{ tone: string, text: string }} Trouble
 * @typedef {{ name: string, title: string, troubles: Trouble[] }} Entry
 */

const troublesNamed = 3;

/** @param {Entry} entry The server lists the worst trouble first. */
const toneOf = (entry) => styleOf(entry.troubles[0].tone);

export class FeatureList {
  /** @type {Entry[]} */
  #entries = [];
  #polling = new Polling();

  /** @param {() => void} changed Is called when there is something new to draw. */
  constructor(changed) {
    this.#polling.start(async (/** @type {() => boolean} */ isWanted) => {
      // A lost connection has its own notice, and the last list stays until the connection is back.
      const entries = await get("pages?brief=true").catch(() => null);
      if (!Array.isArray(entries) || !isWanted()) return;
      this.#entries = entries.map((entry) => ({ ...entry, troubles: entry.troubles ?? [] }));
      changed();
    });
  }

  /** @param {string} [name] A page; any page if it is left out. */
  hasTrouble(name) {
    return this.#entries.some((entry) => entry.troubles.length > 0 && (name ?? entry.name) === entry.name);
  }

  /**
   * @param {string | null} open The page that is shown, which lists its own troubles.
   * @param {boolean} hasCause Whether a hint explains the troubles, whose banner then only links to their pages.
   */
  draw(open, hasCause) {
    const links = this.#entries.map((entry) => ({ entry, isOpen: entry.name === open }));
    fill(find("feature-links"), links.map(withoutTexts), link);

    const troubled = open === null ? this.#entries.filter((entry) => entry.troubles.length > 0) : [];
    const isBad = (/** @type {Entry} */ entry) => Number(toneOf(entry) === "down");
    fill(find("feature-troubles"), hasCause ? [] : troubled.toSorted((a, b) => isBad(b) - isBad(a)), banner);

    const affected = hasCause ? troubled.map(({ name, title }) => ({ name, title })) : [];
    const line = /** @type {HTMLElement} */ (find("symptoms"));
    line.hidden = affected.length === 0;
    fill(line, [affected], symptoms);
  }
}

/**
 * A link does not depend on the texts of the troubles, so it keeps the focus while they change.
 * @param {{ entry: Entry, isOpen: boolean }} item
 */
function withoutTexts({ entry, isOpen }) {
  const total = entry.troubles.length;
  return { name: entry.name, title: entry.title, total, tone: total ? toneOf(entry) : "", isOpen };
}

/** @param {ReturnType<typeof withoutTexts>} item */
function link({ name, title, total, tone, isOpen }) {
  const element = make("a", "", title);
  element.href = linkToPage(name);
  element.ariaCurrent = isOpen ? "page" : null;

  if (total) {
    const badge = make("b", "tally", count(total));
    badge.dataset.tone = tone;
    badge.append(make("i", "unseen", " in trouble"));
    element.append(" ", badge);
  }

  return element;
}

/** @param {{ name: string, title: string }[]} pages */
function symptoms(pages) {
  const sentence = make("span", "", "This may be why these pages report trouble: ");

  for (const [at, { name, title }] of pages.entries()) {
    const anchor = make("a", "", title);
    anchor.href = linkToPage(name);
    sentence.append(anchor, at < pages.length - 1 ? ", " : ".");
  }

  return sentence;
}

/** @param {Entry} entry */
function banner(entry) {
  const element = make("section", "banner");
  element.dataset.tone = toneOf(entry);
  element.dataset.page = entry.name;
  const title = make("a", "", entry.title);
  title.href = linkToPage(entry.name);
  const heading = make("h2", "marked");
  heading.append(title);
  element.append(heading, ...entry.troubles.slice(0, troublesNamed).map(({ text }) => make("p", "", oneLine(text))));

  const more = entry.troubles.length - troublesNamed;
  if (more > 0) element.append(make("p", "", `The page lists ${count(more)} more.`));
  return element;
}
