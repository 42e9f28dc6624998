// Keeps the keyboard's place. The page draws parts of itself again, and a browser drops the focus of an element that is removed, hidden or disabled.

/** @typedef {{ element: HTMLElement, key: string, ordinal: number, ancestors: HTMLElement[] }} Place */

/** @type {Place | null} */
let place = null;

/** @param {Element} element */
const rowOf = (element) => element.closest("[data-row]")?.getAttribute("data-row");

/**
 * What an element stands for, which is the same for the element that replaces it.
 * @param {HTMLElement} element
 */
function keyOf(element) {
  const own = element.dataset.row ?? element.getAttribute("href") ?? element.getAttribute("value") ?? element.ariaLabel ?? element.textContent;
  return JSON.stringify([element.tagName, rowOf(element), own]);
}

/** @param {HTMLElement} element */
const isUsable = (element) => element.checkVisibility() && !element.matches(":disabled");

/**
 * @param {HTMLElement} within
 * @param {string} tagName
 * @param {string} key
 */
const twinsOf = (within, tagName, key) =>
  /** @type {HTMLElement[]} */ ([...within.querySelectorAll(tagName)]).filter((each) => keyOf(each) === key);

/** @param {HTMLElement} element */
function remember(element) {
  const ancestors = [];
  for (let above = element.parentElement; above && above !== document.body; above = above.parentElement) ancestors.push(above);

  // A list may have several links to one member.
  const key = keyOf(element);
  const list = element.closest("ol, ul, table");
  const ordinal = list instanceof HTMLElement ? twinsOf(list, element.tagName, key).indexOf(element) : 0;
  place = { element, key, ordinal, ancestors };
}

/**
 * Returns the element that has replaced the lost one. Otherwise returns its row, or the nearest part of the page around it.
 * @param {Place} lost
 */
function successorOf({ element, key, ordinal, ancestors }) {
  const around = ancestors.find(isUsable);
  if (!around) return undefined;
  const twins = twinsOf(around, element.tagName, key).filter(isUsable);
  const row = ancestors.find((each) => each.dataset.row);
  return twins[ordinal] ?? twins[0] ?? (row && twinsOf(around, row.tagName, keyOf(row))[0]) ?? around;
}

function restore() {
  if (!place || document.querySelector("dialog[open]") || isUsable(place.element)) return;
  const successor = successorOf(place);
  place = null;
  if (!successor) return;
  if (successor.tabIndex < 0) successor.tabIndex = -1;
  successor.focus({ preventScroll: true });
}

/** From now on, moves the focus to the successor of each focused element that goes away. */
export function keepFocus() {
  // A dialog returns the focus to the element that had it before, so that element stays the place.
  addEventListener("focusin", ({ target }) => {
    if (target instanceof HTMLElement && !target.closest("dialog")) remember(target);
  });

  // After a click on plain text, the reader has left the place.
  addEventListener("pointerdown", ({ target }) => {
    if (target instanceof Element && !target.closest("dialog") && !place?.element.contains(target)) place = null;
  });

  new MutationObserver(restore).observe(document.body, { subtree: true, childList: true, attributeFilter: ["hidden", "disabled", "open"] });
}
