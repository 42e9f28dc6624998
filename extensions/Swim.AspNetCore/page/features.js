// The list of the pages that features add: their links in the navigation, and their troubles on top of the other pages.

import { styleOf } from "./cells.js";
import { Polling, get } from "./polling.js";
import { linkToPage } from "./route.js";
import { reasonOf } from "./server.js";
import { count, fill, find, make, oneLine, write } from "./words.js";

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
  #problem = "";

  /** @param {() => void} changed Is called when there is something new to draw. */
  constructor(changed) {
    this.#polling.start(async (/** @type {() => boolean} */ isWanted) => {
      try {
        /** @type {Entry[]} */
        const entries = await get("pages?brief=true");
        if (!isWanted()) return;
        this.#entries = entries.map((entry) => ({ ...entry, troubles: entry.troubles ?? [] }));
        this.#problem = "";
      } catch (error) {
        if (!isWanted()) return;
        this.#problem = `Pages and their troubles may be missing or outdated, because their list could not be read: ${reasonOf(error)}`;
      }

      changed();
    });
  }

  /** Follows the troubles closely, because an action is about to change them. */
  hurry() {
    this.#polling.hurry();
  }

  /** @param {string} [name] A page; any page if it is left out. */
  hasTrouble(name) {
    return this.#entries.some((entry) => entry.troubles.length > 0 && (name ?? entry.name) === entry.name);
  }

  /**
   * @param {string | null} open The page that is shown, which lists its own troubles.
   * @param {boolean} isConnected A lost connection has its own notice.
   */
  draw(open, isConnected) {
    const links = this.#entries.map((entry) => ({ entry, isOpen: entry.name === open }));
    fill(find("feature-links"), links.map(withoutTexts), link);

    const troubled = open === null ? this.#entries.filter((entry) => entry.troubles.length > 0) : [];
    const isBad = (/** @type {Entry} */ entry) => Number(toneOf(entry) === "down");
    fill(find("feature-troubles"), troubled.toSorted((a, b) => isBad(b) - isBad(a)), banner);

    const problem = /** @type {HTMLElement} */ (find("pages-problem"));
    write(problem, this.#problem);
    problem.hidden = !this.#problem || !isConnected;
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
