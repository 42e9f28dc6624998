// The control token: from the link that an agent prints, or from the reader. The tab keeps it, so that a reload does not ask again.

import { find, write } from "./words.js";

const linkPrefix = "#token=";
const storageKey = `swim-token:${location.pathname}`;
const wrongToken = "That token is wrong.";
const outdatedToken = "The dashboard does not accept the token that this tab had. An agent makes a new token each time it starts.";
const dialog = /** @type {HTMLDialogElement} */ (find("token-dialog"));
const field = /** @type {HTMLInputElement} */ (find("token"));
const form = /** @type {HTMLFormElement} */ (find("token-form"));
const cancel = /** @type {HTMLButtonElement} */ (find("token-no"));

let token = withStorage((storage) => storage.getItem(storageKey)) ?? "";

// Whether the reader has just entered the token. Any other token comes from a link, or was right before.
let isUntried = false;

/** @type {((hasToken: boolean) => void)[]} */
const waiting = [];

export const currentToken = () => token;

/** @param {string} accepted A token that the server has accepted. */
export function confirmToken(accepted) {
  if (accepted === token) isUntried = false;
}

/**
 * Drops the token that the server has refused, and asks for another. Requests that wait at the same time share one dialog.
 * @param {boolean} mayCancel
 * @returns {Promise<boolean>} Whether the reader has given a token.
 */
export function askForToken(mayCancel) {
  if (!dialog.open) {
    const refusal = isUntried ? wrongToken : outdatedToken;
    write(find("token-error"), token ? refusal : "");
    cancel.hidden = !mayCancel;
    keep("");
    dialog.showModal();
  }

  return new Promise((resolve) => waiting.push(resolve));
}

/**
 * A browser that blocks cookies also blocks the storage. The token then lasts until the next reload.
 * @template T
 * @param {(storage: Storage) => T} use
 */
function withStorage(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}

/** @param {string} text */
function keep(text) {
  token = text;
  withStorage((storage) => storage.setItem(storageKey, text));
}

function finish() {
  field.value = "";
  dialog.close();
  for (const resolve of waiting.splice(0)) resolve(token !== "");
}

/** @param {string} text */
function accept(text) {
  // A header cannot carry other characters.
  if (!/^[ -~]+$/.test(text)) {
    write(find("token-error"), wrongToken);
    field.value = "";
    return;
  }

  keep(text);
  finish();
}

// The token leaves the address bar at once, so that a copied address or a shared screen does not show it.
function readLink() {
  if (!location.hash.startsWith(linkPrefix)) return;
  const text = location.hash.slice(linkPrefix.length);
  history.replaceState(null, "", location.pathname + location.search);
  isUntried = false;
  accept(text);
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  const text = field.value.trim();
  isUntried = true;
  accept(/https?:\/\/\S*#token=(\S+)/.exec(text)?.[1] ?? text);
});
cancel.addEventListener("click", finish);
dialog.addEventListener("cancel", finish);

// Opening the link of a restarted agent in the same tab changes only the fragment, and loads nothing.
addEventListener("hashchange", readLink);
readLink();
