// The cluster as several members see it: where they disagree, and who cannot reach whom.

import { Polling, get } from "./polling.js";
import { linkTo } from "./route.js";
import { count, countOf, fill, find, make, makeStatus, noFaultyLink, timeOfDay, wordOf, write } from "./words.js";

// More would not fit on any screen; those with the most faults come first.
const matrixSize = 24;

const linkWords = {
  helpers: "only through others",
  suspect: "no answer lately",
  down: "declared down",
};

export class ClusterPage {
  #polling = new Polling();

  /** `members` knows which members were removed. */
  constructor(members) {
    this.members = members;
  }

  open() {
    this.#clear("Asking the members…");
    this.#polling.start((isCurrent) => this.#ask(isCurrent));
  }

  close() {
    this.#polling.stop();
  }

  async #ask(isCurrent) {
    try {
      const answer = await get("beliefs");
      if (isCurrent()) this.#draw(answer);
    } catch (error) {
      if (isCurrent()) this.#clear(`The members cannot be asked: ${error.message}.`);
    }
  }

  /** Replaces the earlier answers with the reason why there are none. */
  #clear(reason) {
    write(find("cluster-summary"), reason);
    write(find("cluster-time"), "");
    fill(find("observers"), [], make);
    find("differences-card").hidden = true;
    find("links-card").hidden = true;
  }

  #draw({ time, active, observers, differing, members, links }) {
    write(find("cluster-summary"), summaryOf(active, observers, differing));
    write(find("cluster-time"), `at ${timeOfDay(time)}`);
    const answered = observers.filter((each) => each.hasAnswered).length;
    fill(find("observers"), observers.map((each) => ({ ...each, isAlone: answered === 1 })), observerRow);

    find("differences-card").hidden = differing === 0;
    fill(find("differences-heads"), ["Member", ...observers.map(({ endpoint, name }) => ({ endpoint, name }))], head);
    const rows = members.map((each) => ({ ...each, isRemoved: this.members.at(each.endpoint)?.isRemoved }));
    fill(find("differences"), rows, differenceRow);
    write(find("differences-more"), differing > members.length ? `The first ${count(members.length)} of ${count(differing)}.` : "");

    find("links-card").hidden = false;
    write(find("links-none"), noFaultyLink(answered));
    find("links-none").hidden = links.length > 0;
    find("links-table").hidden = links.length === 0;
    find("links-legend").hidden = links.length === 0;
    if (links.length) drawMatrix(links);
  }
}

function summaryOf(active, observers, differing) {
  const asked = `Asked ${count(observers.length)} of ${countOf(active, "active member")}`;
  const silent = observers.filter((each) => !each.hasAnswered).length;
  if (observers.length === 1) return `${asked}. No other can be asked.`;
  if (observers.length - silent === 1) return `${asked}. Only this one answered.`;
  const areComplete = observers.every((each) => each.isComplete || !each.hasAnswered);
  const agreement = areComplete ? "agree on all members" : "agree on the members for which their answers had room";
  const verdict = differing ? `disagree on ${countOf(differing, "member")}` : agreement;
  return silent ? `${asked}; ${count(silent)} did not answer. The others ${verdict}.` : `${asked}. They ${verdict}.`;
}

function memberLink({ name, endpoint }) {
  const link = make("a", "name", name || endpoint);
  link.href = linkTo(endpoint);
  link.title = endpoint;
  return link;
}

/** The head of a column, which is a text or a member. */
function head(content) {
  const cell = make("th");
  cell.scope = "col";
  cell.append(content.endpoint ? memberLink(content) : content);
  return cell;
}

function rowOf(member, cells) {
  const row = make("tr");
  const who = make("th");
  who.scope = "row";
  who.append(memberLink(member));
  row.append(who, ...cells);
  return row;
}

function observerRow(observer) {
  const state = !observer.hasAnswered
    ? "no answer"
    : observer.isImpaired
      ? "runs late"
      : observer.localHealth > 2
        ? "misses answers"
        : observer.differing
          ? `differs on ${countOf(observer.differing, "member")}`
          : observer.isAlone
            ? "not compared"
            : "agrees";
  const figures = ["alive", "suspect", "down", "left"].map((status) =>
    make("td", "number", observer.hasAnswered ? count(observer[status]) : "–"),
  );
  const row = rowOf(observer, [make("td", "verdict", state), ...figures]);
  row.dataset.endpoint = observer.endpoint;
  if (observer.isSelf) row.firstElementChild.append(make("span", "badge", "this member"));
  row.dataset.isOdd = state !== "agrees" && state !== "not compared";
  return row;
}

function differenceRow({ endpoint, name, beliefs, isRemoved }) {
  const cells = beliefs.map((status) => {
    const cell = make("td");
    if (status) cell.append(makeStatus(status, wordOf(status, { isRemoved })));
    else cell.textContent = "–";
    return cell;
  });
  const row = rowOf({ endpoint, name }, cells);
  row.dataset.endpoint = endpoint;
  return row;
}

/** The members at one end of the faulty links, those with the most first. */
function ends(links, endpoint, name) {
  const groups = Map.groupBy(links, (link) => link[endpoint]);
  return [...groups.values()]
    .sort((a, b) => b.length - a.length || (a[0][endpoint] < b[0][endpoint] ? -1 : 1))
    .map((each) => ({ endpoint: each[0][endpoint], name: each[0][name] }));
}

/** Only members with a faulty link have a row or a column, so it stays small in a large cluster. */
function drawMatrix(links) {
  const rows = ends(links, "from", "fromName");
  const columns = ends(links, "to", "toName");
  const states = new Map(links.map((link) => [`${link.from} ${link.to}`, link.state]));
  const shown = columns.slice(0, matrixSize);
  const cells = rows
    .slice(0, matrixSize)
    .map((from) => ({ from, states: shown.map((to) => states.get(`${from.endpoint} ${to.endpoint}`)) }));
  fill(find("links-heads"), ["From ↓ to →", ...shown], head);
  fill(find("links"), cells, ({ from, states }) => rowOf(from, states.map(linkCell)));
  const hidden = Math.max(0, rows.length - matrixSize) + Math.max(0, columns.length - matrixSize);
  write(find("links-more"), hidden ? `${countOf(hidden, "more row or column", "more rows and columns")} not shown.` : "");
}

function linkCell(state) {
  if (!state) return make("td");
  const cell = make("td", "marked");
  cell.dataset.state = state;
  cell.title = linkWords[state];
  cell.append(make("span", "unseen", linkWords[state]));
  return cell;
}
