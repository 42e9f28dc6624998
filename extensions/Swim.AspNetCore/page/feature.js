// The page of one feature, such as jobs: its troubles, its search field, its tables and their actions.

import { distance, memberLinks, styleOf } from "./cells.js";
import { Polling } from "./polling.js";
import { Results, drawResult, isAt } from "./results.js";
import { linkToPage } from "./route.js";
import { NoAnswer, act, control, jsonOf, reasonOf, send } from "./server.js";
import { drawTable } from "./tables.js";
import { countOf, fill, find, make, oneLine, printable, write } from "./words.js";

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

export class FeaturePage {
  /** @type {string | null} */
  name = null;

  /** @type {Content | null} */
  #content = null;

  /** @type {Set<string>} The tables that show all their rows. */
  #unfolded = new Set();

  #results = new Results();
  #polling = new Polling();
  #problem = "";
  #isRevealed = false;
  #typing = 0;
  #now = 0;
  #changed;
  #acted;

  /**
   * @param {() => void} changed Is called when there is something new to draw.
   * @param {() => void} acted Is called when an action may have changed the cluster.
   */
  constructor(changed, acted) {
    this.#changed = changed;
    this.#acted = acted;
    part("page").addEventListener("click", (event) => this.#clicked(/** @type {HTMLElement} */ (event.target)));

    part("find").addEventListener("input", () => {
      clearTimeout(this.#typing);
      this.#typing = setTimeout(() => this.#lookUp(), typingPause);
    });

    part("reveal").addEventListener("click", () => {
      this.#isRevealed = !this.#isRevealed;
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
    this.#problem = "";
    this.#isRevealed = false;
    this.#unfolded.clear();
    part("find").value = lookUp;
    if (name === null) this.#polling.stop();
    else this.#polling.start((/** @type {() => boolean} */ isWanted) => this.#read(name, isWanted));
  }

  /**
   * @param {boolean} allowsControl
   * @param {boolean} isConnected
   * @param {number} now The time of the server.
   */
  draw(allowsControl, isConnected, now) {
    this.#now = now;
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
    part("reveal").disabled = !isConnected && !this.#isRevealed;
    write(part("reveal"), this.#isRevealed ? "Hide again" : content?.revealLabel);

    const problems = this.#problem ? [{ tone: "bad", text: this.#problem }] : [];
    fill(part("notes"), [...problems, ...(content?.troubles ?? [])], note);
    fill(part("gaps"), content?.unanswered.length || content?.notAsked ? [gapsOf(content)] : [], gaps);
    this.#drawTables(content, allowsControl, isConnected);

    for (const element of part("tables").querySelectorAll("span"))
      if (element.dataset.time) write(element, distance(now - Number(element.dataset.time)));
  }

  /**
   * @param {Content | null} content
   * @param {boolean} allowsControl
   * @param {boolean} isConnected
   */
  #drawTables(content, allowsControl, isConnected) {
    const tables = (content?.tables ?? []).filter((table) => table.rows.length > 0 || table.emptyText);
    const results = this.#results.of(this.name);

    // An action may have removed its own row, or a search may hide the row.
    const rowless = results.filter((result) => !tables.some((table) => table.rows.some((row) => isAt(result, table, row))));
    fill(part("results"), content || this.#problem ? rowless : [], drawResult);

    // A table is drawn again only if it has changed itself, so that text in the others stays selected.
    fill(part("tables"), tables.map((table) => table.name), section);

    for (const [at, table] of tables.entries()) {
      const hasTitle = table.title !== content?.title;
      const own = results.filter((result) => result.table === table.name);
      const view = { table, hasTitle, showsAll: this.#unfolded.has(table.name), allowsControl, isConnected, results: own };
      fill(part("tables").children[at], [view], (/** @type {typeof view} */ each) => fragmentOf(drawTable(each)));
    }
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
  #clicked(target) {
    const { more, action, close } = target.dataset;
    if (more) this.#unfolded.add(more);
    if (close) this.#results.close(Number(close));
    if (action && target.ariaDisabled !== "true") this.#act(target);
    this.#changed();
  }

  /** @param {HTMLElement} button */
  async #act(button) {
    const page = this.name ?? "";
    const { action = "", argument = "" } = button.dataset;
    const table = button.closest("section")?.dataset.table ?? "";
    const row = button.closest("tbody")?.dataset.row ?? "";
    const column = this.#content?.tables.find(({ name }) => name === table)?.columns.find(({ field }) => field === action);
    const { title, onlyReads = false } = column ?? {};
    if (!onlyReads && !confirm(printable(`${title}: ${argument}?`))) return;

    const end = this.#results.begin({ page, table, row, action, argument }, `${title}: waiting for the result…`);
    const path = `pages/${page}/${encodeURIComponent(action)}?argument=${encodeURIComponent(argument)}`;
    const refresh = () => page === this.name && this.#polling.again();
    const { succeeded, text, lines } = await act(path, refresh).catch((error) => {
      const doubt = error instanceof NoAnswer && !onlyReads ? "the result is not known, because " : "";
      return { succeeded: false, text: `${title}: ${doubt}${reasonOf(error)}` };
    });

    const success = onlyReads ? "neutral" : "good";
    end({ tone: succeeded ? success : "bad", text, lines, time: this.#now });
    write(find("announcer"), oneLine(text));
    this.#changed();
    if (onlyReads) return;
    this.#polling.hurry();
    this.#acted();
  }
}

/** @param {{ tone: string, text: string }} item */
function note({ tone, text }) {
  const element = make("p", "banner marked", oneLine(text));
  element.dataset.tone = styleOf(tone);
  return element;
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
