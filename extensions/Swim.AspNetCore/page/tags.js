// The tags of all members: which are columns of the table, and the one that is chosen as a filter.

import { isFeature } from "./feature-tags.js";
import { count, find, make, printable } from "./words.js";

const columnsAtFirst = 2;
const valuesListed = 50;
const keysListed = 30;
const storage = "swim.columns";

/** Whether a tag is the application's own. Those of the library are shown as words, as a badge, or only in a member's details. */
export const isPlain = (key, value) => key !== "draining" && !key.startsWith("swim:") && !isFeature(key, value);

export class Tags {
  #values = new Map(); // by key, how many members have each value
  #chosen = restore();
  #drawn = "";
  #isOld = true;

  /** `changed` is called when a user chooses other columns or another tag. */
  constructor(changed) {
    find("tag").addEventListener("change", changed);
    find("columns").addEventListener("change", () => {
      this.#chosen = [...document.querySelectorAll("#columns input:checked")].map((box) => box.value);
      keep(this.#chosen);
      changed();
    });

    const menu = find("columns").closest("details");
    addEventListener("keydown", ({ key }) => {
      if (key !== "Escape" || !menu.open) return;
      if (menu.contains(document.activeElement)) menu.querySelector("summary").focus();
      menu.open = false;
    });
    addEventListener("pointerdown", ({ target }) => {
      if (!menu.contains(target)) menu.open = false;
    });
  }

  /** Counts the tags of a member that appears, or with -1 of one that disappears. */
  count(tags, by) {
    for (const [key, value] of Object.entries(tags).filter((tag) => isPlain(...tag))) {
      const values = this.#values.get(key) ?? new Map();
      const left = (values.get(value) ?? 0) + by;
      if (left > 0) values.set(value, left);
      else values.delete(value);
      if (values.size) this.#values.set(key, values);
      else this.#values.delete(key);
    }

    this.#isOld = true;
  }

  clear() {
    this.#values.clear();
    this.#isOld = true;
  }

  /** The tags that are columns: those that a user chose, or those that most members have. */
  get columns() {
    const known = this.#keys();
    return this.#chosen ? known.filter((key) => this.#chosen.includes(key)) : known.slice(0, columnsAtFirst);
  }

  /** Whether a member has the tag that is chosen. */
  get matches() {
    const choice = find("tag").value;
    if (!choice) return () => true;
    const [key, value] = JSON.parse(choice);
    return (member) => member.tags[key] === value;
  }

  /** Offers what there is, unless a user is choosing. */
  draw() {
    if (!this.#isOld || document.activeElement === find("tag")) return;
    this.#isOld = false;
    const keys = this.#keys();
    const state = JSON.stringify(keys.map((key) => [key, [...this.#values.get(key)].slice(0, valuesListed + 1)]));
    if (state === this.#drawn) return;
    this.#drawn = state;
    for (const element of document.querySelectorAll(".tag-tool")) element.hidden = keys.length === 0;
    this.#offerValues(keys);
    this.#offerColumns(keys);
  }

  /** Those that most members have come first; of these, those that divide the members into fewer groups. */
  #keys() {
    const members = (key) => [...this.#values.get(key).values()].reduce((sum, each) => sum + each, 0);
    return [...this.#values.keys()]
      .map((key) => ({ key, members: members(key), groups: this.#values.get(key).size }))
      .sort((a, b) => b.members - a.members || a.groups - b.groups || (a.key < b.key ? -1 : 1))
      .slice(0, keysListed)
      .map((each) => each.key);
  }

  #offerValues(keys) {
    const select = find("tag");
    const chosen = select.value;
    const any = make("option", "", "Any tag");
    any.value = "";
    const groups = keys
      .filter((key) => this.#values.get(key).size <= valuesListed)
      .map((key) => {
        const group = make("optgroup");
        group.label = printable(key);
        const values = [...this.#values.get(key)].sort(([a], [b]) => (a < b ? -1 : 1));
        group.append(
          ...values.map(([value, members]) => {
            const option = make("option", "", `${key}=${value} (${count(members)})`);
            option.value = JSON.stringify([key, value]);
            return option;
          }),
        );
        return group;
      });
    select.replaceChildren(any, ...groups);

    // A tag that no member has any more stays chosen, or the table would fill by itself.
    if (chosen && ![...select.options].some((option) => option.value === chosen)) {
      const gone = make("option", "", `${JSON.parse(chosen).join("=")} (0)`);
      gone.value = chosen;
      select.append(gone);
    }

    select.value = chosen;
  }

  #offerColumns(keys) {
    const shown = this.columns;
    find("columns").replaceChildren(
      ...keys.map((key) => {
        const label = make("label");
        const box = make("input");
        box.type = "checkbox";
        box.value = key;
        box.checked = shown.includes(key);
        label.append(box, make("span", "", key));
        return label;
      }),
    );
  }
}

// A browser may refuse to keep anything; the choice then lasts as long as the page.
function restore() {
  try {
    const kept = JSON.parse(localStorage.getItem(storage));
    return Array.isArray(kept) ? kept : null;
  } catch {
    return null;
  }
}

function keep(columns) {
  try {
    localStorage.setItem(storage, JSON.stringify(columns));
  } catch {
    // See above.
  }
}
