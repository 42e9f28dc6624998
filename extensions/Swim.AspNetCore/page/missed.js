// The members that peers list as down, and of which the serving member has no record, as after its restart.

import { Polling, get, usualPeriod } from "./polling.js";

/** @typedef {{ identity: string, endpoint: string, incarnation: number, isRemoved: boolean }} Missed */

// Each question reaches the whole cluster, and a running member learns of new crashes by itself.
const calmPeriod = 60_000;

/** @param {Missed} member */
const rowOf = (member) => ({
  ...member,
  status: member.isRemoved ? "left" : "down",
  name: null,
  tags: Object.create(null),
  changedAt: null,
  isMissed: true,
});

/**
 * Asks the peers for as long as the page is open.
 * @param {(rows: object[]) => void} report Gets all missed members, as rows of the table of members.
 */
export function followMissed(report) {
  const polling = new Polling();

  polling.start(async (/** @type {() => boolean} */ isWanted) => {
    // A lost connection has its own notice, and the last rows stay until the connection is back.
    const answer = await get("beliefs").catch(() => null);
    if (!isWanted()) return;

    /** @type {{ observers?: { hasAnswered: boolean }[], missed?: Missed[] }} */
    const { observers = [], missed = [] } = answer ?? {};
    const isCalm = observers.length > 1 && observers.every((each) => each.hasAnswered) && missed.every((each) => each.isRemoved);
    polling.period = isCalm ? calmPeriod : usualPeriod;
    if (answer) report(missed.map(rowOf));
  });
}
