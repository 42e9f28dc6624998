// Asks the server again and again while what it answers is being looked at.

import { jsonOf, send } from "./server.js";

export const usualPeriod = 5_000;

// The effect of an action reaches the serving member by gossip, and the server keeps a page for a second.
const hurriedPeriod = 300;
const hurriedFor = 5_000;

/** @type {Polling[]} */
const all = [];

/** Makes all parts of the page ask now. */
export function askAgain() {
  for (const polling of all) polling.again();
}

document.addEventListener("visibilitychange", () => {
  if (!document.hidden) askAgain();
});

export class Polling {
  period = usualPeriod;
  #hurriedUntil = 0;
  #timer = 0;
  #round = 0;
  #ask = null;

  constructor() {
    all.push(this);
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

  /** Calls it now and often for a few seconds, because the answer is about to change. */
  hurry() {
    this.#hurriedUntil = performance.now() + hurriedFor;
    this.again();
  }

  /** Calls it now, for there is news. */
  async again() {
    clearTimeout(this.#timer);
    const round = ++this.#round;
    await this.#ask?.(() => round === this.#round);
    if (round === this.#round && this.#ask && !document.hidden)
      this.#timer = setTimeout(() => this.again(), performance.now() < this.#hurriedUntil ? hurriedPeriod : this.period);
  }
}

/** The answer of the server as JSON; an error says in words what is wrong. */
export const get = async (path) => jsonOf(await send(path));
