// The table of members. However many there are, it draws one page of them.

import { featuresOf } from "./feature-tags.js";
import { linkTo } from "./route.js";
import { Tags, isPlain } from "./tags.js";
import { ago, count, fill, find, make, makeStatus, printable, wordOf, write } from "./words.js";

const pageSize = 100;
const tagsInRow = 3;

// A text up to this length stays on one line. Longer ones may break anywhere, or they would push the table off the screen.
const shortText = 24;

// Trouble first. A suspicion lasts seconds, and must not be lost among those that have been down for hours.
const weight = { suspect: 0, down: 1, alive: 2, left: 3 };

const markOf = { "tcp-blocked": "TCP blocked", refused: "refused", stranger: "refused", "wrong-address": "wrong address" };

// Numbers sort by value; the key is made once per member.
const sortKey = (text) => text.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(5, "0"));

const keys = {
  name: (member) => member.key,
  status: (member) => weight[member.status] ?? 9,
  changedAt: (member) => -member.time,
};

const tiles = () => document.querySelectorAll(".tiles button");
const chosenStatus = () => document.querySelector("input[name=status]:checked").value;

export class Members {
  #all = new Map();
  #missed = [];
  #rows = new Map();
  #tags = new Tags(() => this.#restart());
  #columns = [];
  #marks = new Map();
  #column = "status";
  #isDescending = false;
  #page = 0;

  constructor() {
    find("filter").addEventListener("input", () => this.#restart());

    for (const radio of document.querySelectorAll("input[name=status]"))
      radio.addEventListener("change", () => this.#restart());

    for (const tile of tiles())
      tile.addEventListener("click", () => this.showOnly(tile.dataset.status === chosenStatus() ? "" : tile.dataset.status));

    find("heads").addEventListener("click", (click) => {
      const button = click.target.closest("button");
      if (button) this.#sortBy(button.dataset.column);
    });
    find("previous").addEventListener("click", () => this.#turn(-1));
    find("next").addEventListener("click", () => this.#turn(1));
  }

  /** The member at an address, if it is known. */
  at(endpoint) {
    return this.#all.get(endpoint);
  }

  /** What the member at an address is called: by its name, or else by the address. */
  nameOf(endpoint) {
    return this.#all.get(endpoint)?.name || endpoint;
  }

  /** The same, with the address if another member has that name too, as one does that took its place. */
  uniqueNameOf(endpoint) {
    const name = this.nameOf(endpoint);
    const isShared = [...this.#all.values()].some((other) => other.name === name && other.endpoint !== endpoint);
    return isShared ? `${name} (${endpoint})` : name;
  }

  /** The members of a status, without the one that serves the page. */
  othersThatAre(status) {
    return [...this.#all.values()].filter((member) => member.status === status && !member.isSelf);
  }

  /** Shows all members of a status, whatever was searched for; of every status if it is empty. */
  showOnly(status) {
    document.querySelector(`input[name=status][value="${status}"]`).checked = true;
    find("filter").value = "";
    find("tag").value = "";
    this.#restart();
    find("rows").firstElementChild?.scrollIntoView({ block: "nearest" });
  }

  /** Begins anew with these members. */
  reset(members) {
    this.#all.clear();
    this.#rows.clear();
    this.#tags.clear();
    this.put(members);
    this.putMissed(this.#missed);
  }

  /** Replaces the members that only peers know. The serving member's own row for an address has priority. */
  putMissed(members) {
    this.forget(this.#missed.map(({ endpoint }) => endpoint).filter((endpoint) => this.at(endpoint)?.isMissed));
    this.#missed = members.filter(({ endpoint }) => !this.#all.has(endpoint));
    this.put(this.#missed);
  }

  /** Takes in members that changed. */
  put(members) {
    for (const member of members) {
      const said = Object.entries(member.tags)
        .filter(([key]) => !key.startsWith("swim:"))
        .map(([key, value]) => `${key}=${value}`)
        .sort();
      const key = `${member.name ? sortKey(member.name) : "\uffff"} ${sortKey(member.endpoint)}`;
      const text = [member.endpoint, member.name ?? "", ...said].join("\n").toLowerCase();
      this.#tags.count(this.#all.get(member.endpoint)?.tags ?? {}, -1);
      this.#tags.count(member.tags, 1);
      this.#all.set(member.endpoint, { ...member, key, text, time: Date.parse(member.changedAt) || 0 });
    }
  }

  /** Drops the members at these addresses. */
  forget(endpoints) {
    for (const endpoint of endpoints) {
      this.#tags.count(this.#all.get(endpoint)?.tags ?? {}, -1);
      this.#all.delete(endpoint);
    }
  }

  /** Marks the members that these hints are about, from the next drawing on. */
  mark(hints) {
    this.#marks = new Map(hints.map(({ member, kind }) => [member, markOf[kind] ?? "needs attention"]));
  }

  /** Draws the page of the table; `now` is the server's time. */
  draw(now) {
    this.now = now;
    this.#tags.draw();
    this.#placeColumns();
    for (const tile of tiles()) tile.ariaPressed = String(tile.dataset.status === chosenStatus());
    const matching = this.#matching();
    const pages = Math.max(1, Math.ceil(matching.length / pageSize));
    this.#page = Math.min(this.#page, pages - 1);
    const start = this.#page * pageSize;
    const visible = matching.slice(start, start + pageSize);
    this.#place(visible.map((member) => this.#row(member, now)));

    const end = start + visible.length;
    const isAll = matching.length === this.#all.size;
    write(find("shown"), isAll ? count(this.#all.size) : `${count(matching.length)} of ${count(this.#all.size)}`);
    find("none").hidden = matching.length > 0;
    find("pager").hidden = pages === 1;
    find("previous").disabled = this.#page === 0;
    find("next").disabled = this.#page === pages - 1;
    write(find("page"), `${count(start + 1)} to ${count(end)} of ${count(matching.length)}`);
  }

  #matching() {
    const words = find("filter").value.toLowerCase().split(/\s+/).filter((word) => word);
    const status = chosenStatus();
    const hasTag = this.#tags.matches;

    // The table does not show the generation, so only a whole identity, as from a log, matches it.
    const hasWord = (member, word) => member.text.includes(word) || member.identity === word;
    const matches = (member) =>
      (!status || member.status === status) && hasTag(member) && words.every((word) => hasWord(member, word));

    const column = this.#column;
    const key = keys[column] ?? ((member) => sortKey(member.tags[column.slice("tag:".length)] ?? "\uffff"));
    const direction = this.#isDescending ? -1 : 1;
    return [...this.#all.values()]
      .filter(matches)
      .map((member) => ({ member, key: key(member) }))
      .sort((a, b) => {
        if (a.key !== b.key) return a.key < b.key ? -direction : direction;
        return a.member.key < b.member.key ? -1 : 1;
      })
      .map((each) => each.member);
  }

  /** The heads of the table, with a column for each tag that is one. */
  #placeColumns() {
    const columns = this.#tags.columns;
    const isSame = columns.length === this.#columns.length && columns.every((key, at) => key === this.#columns[at]);
    if (isSame) return;
    this.#columns = columns;
    this.#rows.clear();
    for (const head of document.querySelectorAll("#heads .tag")) head.remove();
    const heads = columns.map((key) => {
      const head = make("th", "tag");
      head.scope = "col";
      const button = make("button", "", key);
      button.type = "button";
      button.dataset.column = `tag:${key}`;
      head.append(button);
      return head;
    });
    find("heads").lastElementChild.before(...heads);
    this.#markSorted();
  }

  /** The row of a member, made once and then kept up to date. */
  #row(member, now) {
    let row = this.#rows.get(member.endpoint);

    if (!row) {
      row = this.#makeRow(member);
      this.#rows.set(member.endpoint, row);
    } else if (row.version !== member.changedAt) {
      flash(row.element);
    }

    row.version = member.changedAt;
    writeCell(row.name, member.name || member.endpoint);
    writeCell(row.address, member.name ? member.endpoint : "");
    fill(row.said, this.#saidBeside(member), (text) => writeCell(make("span"), text));
    for (const [key, cell] of row.tags) writeCell(cell, member.tags[key] ?? "");
    write(row.status, wordOf(member.status, member));
    row.status.dataset.status = member.status;
    row.draining.hidden = member.tags.draining !== "true" || member.status !== "alive";
    row.mark.hidden = !this.#marks.has(member.endpoint);
    write(row.mark, this.#marks.get(member.endpoint) ?? "");
    row.time.dateTime = member.changedAt ?? "";
    row.time.title = member.changedAt ?? "";
    write(row.time, member.isMissed ? "unknown" : ago(now - member.time));
    return row.element;
  }

  #makeRow(member) {
    const element = make("tr");
    element.dataset.endpoint = member.endpoint;
    const row = { element, name: make("a", "name"), address: make("span", "at"), said: make("span", "said") };
    row.name.href = linkTo(member.endpoint);
    const who = make("td", "address");
    const below = make("div", "below");
    below.append(row.address, row.said);
    row.draining = make("span", "badge", "draining");
    row.mark = make("span", "badge alarm");
    who.append(row.name, ...(member.isSelf ? [make("span", "badge", "this member")] : []), row.draining, row.mark, below);

    row.status = makeStatus(member.status);
    const status = make("td");
    status.append(row.status);

    row.tags = this.#columns.map((key) => {
      const cell = make("td", "tag");
      cell.dataset.label = printable(key);
      return [key, cell];
    });

    row.time = make("time");
    const changed = make("td", "number");
    changed.append(row.time);
    element.append(who, status, ...row.tags.map(([, cell]) => cell), changed);
    return row;
  }

  /** The services, jobs and caches of a member, and the tags that are no columns, as far as there is room. */
  #saidBeside(member) {
    const features = featuresOf(member.tags).map(({ title, names }) => `${title}: ${firstOf(names).join(", ")}`);
    const others = Object.entries(member.tags).filter(([key, value]) => !this.#columns.includes(key) && isPlain(key, value));
    return [...features, ...firstOf(others.map(([key, value]) => `${key}=${value}`).sort())];
  }

  /** Puts the rows into the table, without touching those that are in place. */
  #place(elements) {
    const body = find("rows");
    const isSame = body.children.length === elements.length && elements.every((row, at) => body.children[at] === row);

    if (!isSame) {
      // A link that has the focus keeps it while its row moves.
      const focused = document.activeElement;
      body.replaceChildren(...elements);
      if (body.contains(focused)) focused.focus({ preventScroll: true });
    }

    if (this.#rows.size > 4 * pageSize) {
      const kept = new Set(elements);
      for (const [endpoint, row] of this.#rows) if (!kept.has(row.element)) this.#rows.delete(endpoint);
    }
  }

  #sortBy(column) {
    this.#isDescending = this.#column === column && !this.#isDescending;
    this.#column = column;
    this.#markSorted();
    this.#restart();
  }

  #markSorted() {
    for (const head of find("heads").children) {
      if (head.firstElementChild.dataset.column !== this.#column) head.removeAttribute("aria-sort");
      else head.setAttribute("aria-sort", this.#isDescending ? "descending" : "ascending");
    }
  }

  #restart() {
    this.#page = 0;
    if (this.now) this.draw(this.now);
  }

  #turn(by) {
    this.#page += by;
    this.draw(this.now);
    find("members").scrollIntoView({ block: "start" });
  }
}

/** The first few texts, and how many are left out. */
const firstOf = (texts) => (texts.length > tagsInRow ? [...texts.slice(0, tagsInRow), `+${texts.length - tagsInRow}`] : texts);

/** Writes a text of the table, and marks whether it may wrap. */
function writeCell(element, text) {
  write(element, text);
  element.dataset.length = printable(text).length > shortText ? "long" : "short";
  return element;
}

function flash(element) {
  element.classList.remove("flash");
  void element.offsetWidth; // begins the animation again
  element.classList.add("flash");
}
