import { HubConnection } from "./hub-connection.js";

const MAX_MESSAGES = 100;
const PRESENCE_PERIOD_MS = 1000;

const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const input = /** @type {HTMLInputElement} */ (element("text"));
const messages = element("messages");

const hub = new HubConnection(
  "/chat",
  {
    Connected: (instance) => showConnection(`Connected to ${instance}`, true),
    Said: (user, text, instance) => addMessage(`${user}: ${text}`, `through ${instance}`),
    Deal: (text, instance) => element("deal").replaceChildren(text, note(`picked by ${instance}`)),
  },
  () => showConnection("Reconnecting", false),
);

// The call fails while the chat reconnects, and the list then stays as it was.
setInterval(async () => {
  const present = element("present");
  present.textContent = String(await hub.invoke("Who").catch(() => present.textContent));
}, PRESENCE_PERIOD_MS);

element("chat").addEventListener("submit", async (event) => {
  event.preventDefault();
  const text = input.value;
  input.value = "";

  try {
    await hub.invoke("Say", text);
  } catch (error) {
    addMessage(text, `may not have been sent. ${error}`);
  }
});

/**
 * @param {string} text
 * @param {boolean} isConnected
 */
function showConnection(text, isConnected) {
  element("connection").textContent = text;
  element("send").toggleAttribute("disabled", !isConnected);
}

/**
 * @param {string} text
 * @param {string} remark
 */
function addMessage(text, remark) {
  const item = document.createElement("li");
  item.append(text, note(remark));
  messages.append(item);

  if (messages.children.length > MAX_MESSAGES) {
    messages.firstElementChild?.remove();
  }

  messages.scrollTop = messages.scrollHeight;
}

/** @param {string} text */
function note(text) {
  const span = document.createElement("span");
  span.className = "note";
  span.textContent = ` (${text})`;
  return span;
}
