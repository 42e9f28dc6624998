// The stream of snapshots and updates: connects, notices silence, and connects again.

import { jsonOf, parse, reasonOf, send } from "./server.js";

const shortestWait = 500;
const longestWait = 8_000;
const silent = "the dashboard does not answer";

export class Link {
  #connection = null;
  #wait = shortestWait;
  #silence = 0;
  #retry = 0;
  #patience = 5_000;

  /** `handle` gets the name and the data of each server-sent event; `lost` is called with the reason when the connection is lost. */
  constructor(handle, lost) {
    this.handle = handle;
    this.lost = lost;
    document.addEventListener("visibilitychange", () => this.open());
  }

  open() {
    this.#close();

    // Over HTTP/1.1 all tabs share six connections to a server. A new stream begins with a snapshot, so the page catches up.
    if (document.hidden) return;

    this.#connection = new AbortController();
    this.#expect();
    this.#follow(this.#connection.signal);
  }

  /** @param {AbortSignal} signal */
  async #follow(signal) {
    // The reader may take any time to enter the token.
    const onAsking = () => clearTimeout(this.#silence);

    try {
      for await (const { name, data } of eventsOf(await send("stream", { signal }, onAsking))) {
        if (signal.aborted) return;
        this.#wait = shortestWait;
        this.#expect();
        this.handle(name, parse(data));
      }

      if (!signal.aborted) this.#again("the connection has ended");
    } catch (error) {
      if (!signal.aborted) this.#again(reasonOf(error));
    }
  }

  /** The longest silence, in milliseconds, that is no loss of the connection. */
  set patience(milliseconds) {
    this.#patience = Math.max(5_000, milliseconds);
    this.#expect();
  }

  #expect() {
    clearTimeout(this.#silence);
    this.#silence = setTimeout(() => this.#again(silent), this.#patience);
  }

  #close() {
    this.#connection?.abort();
    clearTimeout(this.#silence);
    clearTimeout(this.#retry);
  }

  /** @param {string} reason */
  #again(reason) {
    this.#close();
    this.lost(reason);
    this.#retry = setTimeout(() => this.open(), this.#wait);
    this.#wait = Math.min(longestWait, this.#wait * 2);
  }
}

/**
 * Reads server-sent events until the stream ends or breaks. EventSource would do that too, but it cannot send the token.
 * @param {Response} response
 * @returns {AsyncGenerator<{ name: string, data: string }>}
 */
async function* eventsOf(response) {
  // Any other response is a refusal, for which this throws the reason.
  if (!response.headers.get("Content-Type")?.startsWith("text/event-stream")) await jsonOf(response);
  if (!response.body || response.bodyUsed) return;
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";

  for (;;) {
    const { value } = await reader.read().catch(() => ({ value: undefined }));
    if (value === undefined) return;
    const events = (rest + value).split("\n\n");
    rest = events.pop() ?? "";

    for (const event of events) {
      const [, name, data] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
      if (name) yield { name, data };
    }
  }
}
