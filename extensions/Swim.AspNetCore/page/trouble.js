// What is wrong, before all else: the hints that this member gives, the members that do not answer, and the tiles.

import { linkTo } from "./route.js";
import { ago, count, countOf, fill, find, make, oneLine, withLocalTimes, withNamesBeside, write } from "./words.js";

const named = 6;

// Hints of what may well be meant. Any other kind is an alarm, also one that this page does not know.
const calmKinds = new Set(["no-seeds"]);

// Where a check calls the lack of seeds a mistake, the calm hint would only repeat it.
const isAboutSeeds = (hint) => hint.kind === "check-failed" && /^no-(seeds|settings):/.test(hint.text);

/** The hints that say why members cannot talk to each other, about this member and about others. */
export const causesOf = (status) => [...status.hints.filter((hint) => hint.isCause), ...status.hintsAboutOthers];

const headlines = {
  down: (total) => `${countOf(total, "member")} stopped answering`,
  suspect: (total) => `${countOf(total, "member is", "members are")} suspect`,
};

export class Trouble {
  // The server keeps no hint that has ended.
  #hintedAt = 0;

  /** `members` knows the rows, and shows those of a status. */
  constructor(members) {
    this.members = members;
  }

  /** Draws all of it; `now` is the server's time. */
  draw(status, now, isFeatureInTrouble) {
    const alarms = status.hints.filter((hint) => !calmKinds.has(hint.kind));
    if (status.connection === "defunct" && !status.hasLeft)
      alarms.unshift({ kind: "defunct", text: "It takes no part in the cluster any more: what it shows is from before." });
    write(find("hints-title"), this.#title(alarms.map((hint) => hint.member ?? status.endpoint)));
    this.#drawHints("hints", "hint-list", alarms, now);
    const remarks = alarms.some(isAboutSeeds) ? [] : status.hints.filter((hint) => calmKinds.has(hint.kind));
    this.#drawHints("remarks", "remarks", remarks, now);
    if (alarms.length || isFeatureInTrouble) this.#hintedAt = now;

    const [down, suspect] = ["down", "suspect"].map((name) => this.#drawSilent(name));

    for (const name of ["alive", "suspect", "down", "left"]) {
      const total = status[name] + this.members.othersThatAre(name).filter((member) => member.isMissed).length;
      write(find(`count-${name}`), count(total));
      find(`tile-${name}`).classList.toggle("lit", name in headlines && total > 0);
    }

    // A member that was down before this one heard of it has a row, and no event.
    const last = suspect.length ? now : Math.max(Date.parse(status.lastTroubleAt) || 0, down[0]?.time ?? 0, this.#hintedAt);
    write(find("last-trouble"), last ? ago(now - last) : down.length ? "time unknown" : "none seen");
    write(find("watched"), last || !status.startedAt ? "" : `This member started ${ago(Math.max(1_000, now - Date.parse(status.startedAt)))}`);
  }

  #title(endpoints) {
    const [first, ...others] = new Set(endpoints);
    return others.length ? `${count(others.length + 1)} members need attention` : `${this.members.nameOf(first ?? "")} needs attention`;
  }

  #drawHints(card, list, hints, now) {
    find(card).hidden = hints.length === 0;
    const nameOf = (endpoint) => this.members.nameOf(endpoint);
    const texts = hints.map(({ text }) => withNamesBeside(withLocalTimes(text, now), nameOf));
    fill(find(list), texts, (text) => make("p", "", oneLine(text)));
  }

  /** Names the other members of a status, or the latest of many. Gives all of them, the latest first. */
  #drawSilent(status) {
    const all = this.members.othersThatAre(status).sort((a, b) => b.time - a.time);
    const line = find(`trouble-${status}`);
    line.hidden = all.length === 0 || !find("member-page").hidden;
    const names = all
      .slice(0, named)
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map(({ endpoint }) => ({ endpoint, name: this.members.uniqueNameOf(endpoint) }));
    fill(line, [{ status, names, total: all.length }], (each) => this.#sentence(each));
    return all;
  }

  #sentence({ status, names, total }) {
    const sentence = make("span");
    sentence.append(make("b", "", `${headlines[status](total)}:`));

    for (const [at, { endpoint, name }] of names.entries()) {
      const link = make("a", "", name);
      link.href = linkTo(endpoint);
      const item = make("span", "whole");
      item.append(link, at < names.length - 1 ? "," : "");
      sentence.append(" ", item);
    }

    if (total > names.length) {
      const more = make("a", "whole", `${count(total - names.length)} more`);
      more.href = "#members";
      more.addEventListener("click", () => this.members.showOnly(status));
      sentence.append(" and ", more);
    }

    return sentence;
  }
}
