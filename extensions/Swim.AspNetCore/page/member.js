// The page of one member: what it says of itself, what happened to it, and what others believe of it.

import { featuresOf, isFeature } from "./feature-tags.js";
import { MemberActions } from "./member-actions.js";
import { Polling, get } from "./polling.js";
import { linkTo } from "./route.js";
import { ago, count, countOf, figure, fill, fillTerms, find, generationOf, make, makeStatus, noFaultyLink, timeOfDay, withLocalTimes, withNames, wordOf, write } from "./words.js";

const linkWords = {
  helpers: "is reached only through others by",
  suspect: "gave no answer lately to",
  down: "was declared down by",
};

export class MemberPage {
  #endpoint = null;
  #version = null;
  #why = null;
  #isNew = true;
  #polling = new Polling();
  #actions;

  /** `members` knows the rows, `timeline` and `probes` what the member that serves the page saw. `changed` asks for a drawing. */
  constructor(members, timeline, probes, changed) {
    this.changed = changed;
    this.members = members;
    this.timeline = timeline;
    this.probes = probes;
    this.#actions = new MemberActions(changed);
  }

  /** Shows the member at an address; null to show none. */
  open(endpoint) {
    this.#endpoint = endpoint;
    this.#version = this.members.at(endpoint)?.changedAt;
    this.#polling.stop();
    if (!endpoint) return;

    this.#clearWhy("Asking…");
    this.#clearBeliefs("Asking the others…");
    find("beliefs-each").open = false;
    this.#isNew = true;
    this.#polling.start((isCurrent) => Promise.all([this.#ask(isCurrent), this.#askOthers(isCurrent)]));
  }

  /** Draws what is known; `status` is of the member that serves the page, and `now` is its time. */
  draw(status, isConnected, now) {
    if (!this.#endpoint) return;
    const member = this.members.at(this.#endpoint);
    write(find("member-title"), member?.name || this.#endpoint);
    write(find("member-address"), member?.name ? this.#endpoint : "");
    write(find("member-status"), wordOf(member?.status ?? "unknown", member));
    find("member-status").dataset.status = member?.status ?? "unknown";
    write(find("member-changed"), sinceOf(member, now));
    this.#actions.draw(member, status, isConnected);
    this.#drawTags(member);
    this.#drawWhy(now);
    this.#drawDetails(member, member?.isSelf ? status : null);
    find("member-quiet").hidden = this.timeline.drawOf(this.#endpoint, find("member-events")) > 0;

    if (member?.changedAt !== this.#version) {
      this.#version = member?.changedAt;
      this.#polling.again();
    }
  }

  #drawTags(member) {
    const tags = Object.entries(member?.tags ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
    const features = featuresOf(member?.tags ?? {}).map(({ title, names }) => [title, names.join(", ")]);
    // The tag of a service stays, because it has the addresses.
    const others = tags.filter(([key, value]) => !isFeature(key, value) || value !== "on");
    fillTerms(find("member-tags"), [...features, ...others.map(([key, value]) => [key, value || "(empty)"])]);
    find("member-untagged").hidden = tags.length > 0 || !member || member.isMissed === true;
  }

  async #ask(isCurrent) {
    try {
      const [why, keys] = await Promise.all([get(`why/${encodeURIComponent(this.#endpoint)}?evidence=none`), get("keys")]);
      if (!isCurrent()) return;
      this.#why = why;
      this.changed();
      this.#drawKeys(keys);
    } catch (error) {
      if (isCurrent()) this.#clearWhy(`This cannot be told: ${error.message}.`);
    }
  }

  /** Replaces all that came from the serving member with the reason why there is nothing. */
  #clearWhy(reason) {
    this.#why = null;
    write(find("why"), reason);
    for (const id of ["why-steps", "member-keys"]) fill(find(id), [], make);
  }

  /** The same for all that came from the other members. */
  #clearBeliefs(reason) {
    write(find("beliefs-summary"), reason);
    find("beliefs-answers").hidden = true;
    for (const id of ["links-sound", "member-sync"]) write(find(id), "");
    for (const id of ["member-links", "member-beliefs"]) fill(find(id), [], make);
  }

  async #askOthers(isCurrent) {
    try {
      const { observers, members, links } = await get(`beliefs/${encodeURIComponent(this.#endpoint)}`);
      if (!isCurrent()) return;
      const beliefs = observers
        .map((observer, at) => ({ ...observer, status: members[0].beliefs[at] }))
        .filter((each) => each.status)
        .map((each) => ({ ...each, word: wordOf(each.status, this.members.at(this.#endpoint)) }));
      const answered = observers.filter((each) => each.hasAnswered);
      find("beliefs-answers").hidden = false;
      write(find("beliefs-summary"), summaryOf(beliefs));

      // Who says what matters where they disagree; later it is up to the reader.
      if (this.#isNew) find("beliefs-each").open = new Set(beliefs.map((each) => each.status)).size > 1;
      this.#isNew = false;
      fill(find("member-beliefs"), beliefs, belief);

      const own = links.filter((link) => link.from === this.#endpoint || link.to === this.#endpoint);
      fill(find("member-links"), own, (link) => this.#link(link));
      find("links-sound").hidden = own.length > 0;
      write(find("links-sound"), noFaultyLink(answered.length));
      write(find("member-sync"), syncOf(observers.find((each) => each.endpoint === this.#endpoint), answered.length));
    } catch (error) {
      if (isCurrent()) this.#clearBeliefs(`The others cannot be asked: ${error.message}.`);
    }
  }

  /** With each drawing, as a name may be known only after the explanation. */
  #drawWhy(now) {
    if (!this.#why) return;
    const told = (text) => withNames(withLocalTimes(text, now), (endpoint) => this.members.nameOf(endpoint));
    write(find("why"), told(this.#why.summary));
    fill(find("why-steps"), this.#why.steps.map(({ time, text }) => ({ time, text: told(text) })), step);
  }

  #link({ from, fromName, to, toName, state }) {
    const item = make("li");
    item.dataset.state = state;
    item.append(this.#name(to, toName), ` ${linkWords[state]} `, this.#name(from, fromName));
    return item;
  }

  #name(endpoint, name) {
    if (endpoint === this.#endpoint) return make("b", "", name || endpoint);
    const link = make("a", "", name || endpoint);
    link.href = linkTo(endpoint);
    link.title = endpoint;
    return link;
  }

  #drawKeys({ keys, awaited }) {
    const state = awaited.includes(this.#endpoint)
      ? "A change of keys waits for this member."
      : keys.length
        ? "No change of keys waits for it."
        : "The cluster has no keys: packets are plain.";
    const uses = keys.map(
      (key) =>
        `${key.id}${key.isInstalled ? "" : " (being removed)"}: ${count(key.accepting)} of ${count(key.members)} accept it, ${count(key.sending)} send with it`,
    );
    fill(find("member-keys"), [state, ...uses], (text, at) => make("p", at ? "quiet" : "", text));
  }

  /** `own` is the status if it is the member that serves the page. */
  #drawDetails(member, own) {
    const times = this.probes.of(this.#endpoint);
    const answered = times.filter((time) => time !== null).sort((a, b) => a - b);
    const median = answered.length ? `median ${figure(answered[answered.length >> 1])} ms of ${countOf(times.length, "probe")}` : null;
    fillTerms(find("member-details"), [
      ["Generation", member && generationOf(member.identity)],
      ["Incarnation", member && count(member.incarnation)],
      ["Round trips", median],
      ["Connection", own && (own.hasLeft ? "left" : own.connection)],
      ["Updates queued", own && count(own.updatesBacklog)],
    ]);
  }
}

/** Since when a member has its status. */
function sinceOf(member, now) {
  if (!member) return "not known here, or not any more";
  if (member.isMissed) return "as other members report; this member has no record of it";
  return `since ${timeOfDay(member.changedAt)}, ${ago(now - member.time)}`;
}

/** Whether the member knows what the others do. */
function syncOf(observer, answered) {
  if (!observer) return "It was not asked, because it is not active.";
  if (!observer.hasAnswered) return "It did not answer.";
  if (answered === 1) return "No other member answered, so there is nothing to compare.";
  if (observer.differing) return `It disagrees with the others on ${countOf(observer.differing, "member")}.`;
  if (!observer.isComplete) return "Its answer had room only for some members, and it agrees with most others on those.";
  return `In sync with the majority of the ${count(answered)} members that answered.`;
}

function summaryOf(beliefs) {
  const statuses = Map.groupBy(beliefs, (each) => each.word);
  if (beliefs.length === 0) return "No other member answered.";
  if (beliefs.length === 1) return `Only ${beliefs[0].name || beliefs[0].endpoint} answered, and says: ${beliefs[0].word}.`;
  if (statuses.size === 1) return `${count(beliefs.length)} members answered, and all say the same: ${beliefs[0].word}.`;
  return [...statuses].map(([status, each]) => `${countOf(each.length, "says", "say")} ${status}`).join(", ") + ".";
}

function belief({ endpoint, name, status, word }) {
  const item = make("li");
  const link = make("a", "", name || endpoint);
  link.href = linkTo(endpoint);
  item.append(link, makeStatus(status, word));
  return item;
}

function step({ time, text }) {
  const item = make("li");
  const when = make("time", "", timeOfDay(time));
  when.dateTime = time;
  item.append(when, make("span", "", text));
  return item;
}
