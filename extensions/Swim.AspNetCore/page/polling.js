// Asks the server again and again while what it answers is being looked at.

import { jsonOf, send } from "./server.js";

const period = 5_000;

export class Polling {
  #timer = 0;
  #round = 0;
  #ask = null;

  constructor() {
    document.addEventListener("visibilitychange", () => {
      if (!document.hidden && this.#ask) this.again();
    });
  }

  /** Calls `ask` now and every few seconds, until there is another or none. */
  start(ask) {
    this.#ask = ask;
    this.again();
  }

  stop() {
    this.#ask = null;
    this.#round++;
    clearTimeout(this.#timer);
  }

  /** Calls it now, for there is news. */
  async again() {
    clearTimeout(this.#timer);
    const round = ++this.#round;
    await this.#ask?.(() => round === this.#round);
    if (round === this.#round && this.#ask && !document.hidden)
      this.#timer = setTimeout(() => this.again(), period);
  }
}

/** The answer of the server as JSON; an error says in words what is wrong. */
export const get = async (path) => jsonOf(await send(path));
