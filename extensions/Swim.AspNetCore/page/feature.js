// The page of one feature, such as jobs: its troubles, its search field, its tables and their actions.

import { distance, memberLinks, styleOf } from "./cells.js";
import { Polling } from "./polling.js";
import { linkToPage } from "./route.js";
import { control, send } from "./server.js";
import { drawTable, keyOfAction } from "./tables.js";
import { countOf, fill, find, make, printable, write } from "./words.js";

/**
 * @typedef {import("./cells.js").Member} Member
 * @typedef {object} Content
 * @property {string} title
 * @property {boolean} isUsed
 * @property {string | null} summary
 * @property {string | null} lookUpLabel
 * @property {string | null} revealLabel
 * @property {import("./features.js").Trouble[]} troubles
 * @property {import("./tables.js").Table[]} tables
 * @property {Member | null} readAt
 * @property {Member[]} unanswered
 * @property {number} notAsked
 */

const typingPause = 250;

/** @param {string} id */
const part = (id) => /** @type {HTMLInputElement} */ (find(`feature-${id}`));

/** @param {Response} response */
async function jsonOf(response) {
  const answer = await response.json().catch(() => ({}));
  if (!response.ok) throw new Error(answer.error ?? `the server answered ${response.status}`);
  return answer;
}

/** @param {unknown} error */
const reasonOf = (error) => (error instanceof Error ? error.message : String(error));

export class FeaturePage {
  /** @type {string | null} */
  name = null;

  /** @type {Content | null} */
  #content = null;

  /** @type {{ tone: string, text: string, lines?: string[] } | null} */
  #outcome = null;

  /** @type {Set<string>} The tables that show all their rows. */
  #unfolded = new Set();

  /** @type {Set<string>} */
  #pending = new Set();

  #polling = new Polling();
  #problem = "";
  #isRevealed = false;
  #typing = 0;
  #changed;

  /** @param {() => void} changed Is called when there is something new to draw. */
  constructor(changed) {
    this.#changed = changed;
    part("tables").addEventListener("click", (event) => this.#clicked(/** @type {HTMLElement} */ (event.target)));

    part("find").addEventListener("input", () => {
      clearTimeout(this.#typing);
      this.#typing = setTimeout(() => this.#lookUp(), typingPause);
    });

    part("reveal").addEventListener("click", () => {
      this.#isRevealed = !this.#isRevealed;
      this.#outcome = null;
      this.#polling.again();
    });
  }

  /**
   * @param {string | null} name The page to show; null for none.
   * @param {string} lookUp The text for its search field.
   */
  open(name, lookUp) {
    this.name = name;
    this.#content = null;
    this.#outcome = null;
    this.#problem = "";
    this.#isRevealed = false;
    this.#unfolded.clear();
    part("find").value = lookUp;
    if (name === null) this.#polling.stop();
    else this.#polling.start((/** @type {() => boolean} */ isWanted) => this.#read(name, isWanted));
  }

  /**
   * @param {boolean} allowsControl
   * @param {number} now The time of the server.
   */
  draw(allowsControl, now) {
    if (this.name === null) return;
    const content = this.#content;
    const unused = content?.isUsed === false ? "No member of the cluster uses this feature." : "";
    write(part("title"), content?.title ?? this.name[0].toUpperCase() + this.name.slice(1));
    write(part("summary"), content ? unused || content.summary : this.#problem ? "" : "Asking the members…");
    write(part("source"), content?.readAt ? `Gathered by ${content.readAt.name ?? content.readAt.endpoint}` : "");

    part("find").hidden = !content?.lookUpLabel;
    part("find").placeholder = printable(content?.lookUpLabel);
    part("find").ariaLabel = printable(content?.lookUpLabel);
    part("reveal").hidden = !content?.revealLabel || !allowsControl;
    write(part("reveal"), this.#isRevealed ? "Hide again" : content?.revealLabel);

    const problems = this.#problem ? [{ tone: "bad", text: this.#problem }] : [];
    fill(part("notes"), [...problems, ...(content?.troubles ?? [])], note);
    fill(part("outcome"), this.#outcome ? [this.#outcome] : [], outcome);
    fill(part("gaps"), content?.unanswered.length || content?.notAsked ? [gapsOf(content)] : [], gaps);
    this.#drawTables(content, allowsControl);

    for (const element of part("tables").querySelectorAll("span"))
      if (element.dataset.time) write(element, distance(now - Number(element.dataset.time)));
  }

  /**
   * @param {Content | null} content
   * @param {boolean} allowsControl
   */
  #drawTables(content, allowsControl) {
    const tables = (content?.tables ?? []).filter((table) => table.rows.length > 0 || table.emptyText);
    const focused = document.activeElement?.closest("#feature-tables button")?.ariaLabel;

    // A table is drawn again only if it has changed itself, so that text in the others stays selected.
    fill(part("tables"), tables.map((table) => table.name), section);

    for (const [at, table] of tables.entries()) {
      const hasTitle = table.title !== content?.title;
      const view = { table, hasTitle, showsAll: this.#unfolded.has(table.name), allowsControl, pending: [...this.#pending] };
      fill(part("tables").children[at], [view], (/** @type {typeof view} */ each) => fragmentOf(drawTable(each)));
    }

    if (focused && document.activeElement === document.body)
      [...part("tables").querySelectorAll("button")].find((button) => button.ariaLabel === focused)?.focus({ preventScroll: true });
  }

  #lookUp() {
    if (this.name === null) return;
    history.replaceState(null, "", linkToPage(this.name, part("find").value));
    this.#polling.again();
  }

  /**
   * @param {string} name
   * @param {() => boolean} isWanted
   */
  async #read(name, isWanted) {
    const path = `pages/${name}?brief=true&find=${encodeURIComponent(part("find").value)}`;

    try {
      const content = await jsonOf(await (this.#isRevealed ? control(path) : send(path)));
      if (!isWanted()) return;
      this.#content = content;
      this.#problem = "";
    } catch (error) {
      if (!isWanted()) return;
      this.#problem = `The page could not be read: ${reasonOf(error)}`;

      // Otherwise a reader without the token would be asked for it every few seconds.
      this.#isRevealed = false;
    }

    this.#changed();
  }

  /** @param {HTMLElement} target */
  #clicked({ dataset: { more, action, argument } }) {
    if (more) this.#unfolded.add(more);
    if (action && argument !== undefined) this.#act(action, argument, this.name);
    this.#changed();
  }

  /**
   * @param {string} action
   * @param {string} argument
   * @param {string | null} name
   */
  async #act(action, argument, name) {
    const column = this.#content?.tables.flatMap((table) => table.columns).find(({ field }) => field === action);
    const label = column?.title;
    if (!column?.onlyReads && !confirm(printable(`${label}: ${argument}?`))) return;

    this.#pending.add(keyOfAction(action, argument));
    this.#outcome = { tone: "neutral", text: `${label}: waiting for ${argument}…` };
    const path = `pages/${name}/${encodeURIComponent(action)}?argument=${encodeURIComponent(argument)}`;
    const result = await control(path)
      .then(jsonOf)
      .catch((error) => ({ succeeded: false, text: `${label}: ${reasonOf(error)}` }));

    this.#pending.delete(keyOfAction(action, argument));
    if (name !== this.name) return;
    const success = column?.onlyReads ? "neutral" : "good";
    this.#outcome = { tone: result.succeeded ? success : "bad", text: result.text, lines: result.lines };
    this.#changed();

    // The button may be far below the place of its answer.
    if (column?.onlyReads) part("outcome").scrollIntoView({ block: "nearest" });
    this.#polling.again();
  }
}

/** @param {{ tone: string, text: string }} item */
function note({ tone, text }) {
  const element = make("p", "banner marked", text);
  element.dataset.tone = styleOf(tone);
  return element;
}

/** @param {{ tone: string, text: string, lines?: string[] }} item */
function outcome(item) {
  if (!item.lines?.length) return note(item);

  // Each line is made printable by itself, because that would also escape the line ends.
  const lines = make("pre", "card lines");
  lines.textContent = item.lines.map(printable).join("\n");
  return fragmentOf([note(item), lines]);
}

/** @param {Content} content */
const gapsOf = ({ unanswered, notAsked }) => ({ unanswered, notAsked });

/** @param {ReturnType<typeof gapsOf>} missing */
function gaps({ unanswered, notAsked }) {
  const element = note({ tone: "warning", text: "This page is incomplete." });
  if (unanswered.length) element.append(" No answer came from ", memberLinks(unanswered), ".");
  if (notAsked) element.append(` ${countOf(notAsked, "more member was", "more members were")} not asked.`);
  return element;
}

/** @param {string} name */
function section(name) {
  const element = make("section", "card");
  element.dataset.table = name;
  return element;
}

/** @param {HTMLElement[]} elements */
function fragmentOf(elements) {
  const fragment = document.createDocumentFragment();
  fragment.append(...elements);
  return fragment;
}
