// The page: follows the stream, and draws at most once per frame.

import { drawAlarms } from "./alarms.js";
import { ClusterPage } from "./cluster.js";
import { FeaturePage } from "./feature.js";
import { FeatureList } from "./features.js";
import { keepFocus } from "./focus.js";
import { Link } from "./link.js";
import { MemberPage } from "./member.js";
import { Members } from "./members.js";
import { followMissed } from "./missed.js";
import { Probes, Rates } from "./plots.js";
import { askAgain } from "./polling.js";
import { follow, linkTo } from "./route.js";
import { Timeline, sentence } from "./timeline.js";
import { Trouble, causesOf } from "./trouble.js";
import { find, printable, timeOfDay, write, zoneAt } from "./words.js";

const countersKept = 180;

const members = new Members();
const nameOf = (endpoint) => members.nameOf(endpoint);
const trouble = new Trouble(members);
const timeline = new Timeline(nameOf);
const probes = new Probes();
const rates = new Rates();
const memberPage = new MemberPage(members, timeline, probes, request);
const clusterPage = new ClusterPage(members);
const features = new FeatureList(request);
const featurePage = new FeaturePage(request, () => features.hurry());

let status = null;
let counters = [];
let lostAt = null;
let lostBecause = "";
let isDue = false;

// How far the server's clock is ahead of ours, so that ages are right on a phone with a wrong clock.
let ahead = 0;
const serverNow = () => Date.now() + ahead;

function take(name, data) {
  ahead = Date.parse(data.time) - Date.now();
  status = data.status;

  // The other parts of the page show errors or old answers, and the member may have restarted meanwhile.
  if (lostAt) askAgain();
  lostAt = null;

  if (name === "snapshot") {
    link.patience = data.refreshSeconds * 4_000;
    members.reset(data.members);
    timeline.reset(data.events);
    probes.reset(data.probes);
    counters = [];
  } else {
    members.forget(data.forgotten);
    members.put(data.members);
    timeline.add(data.events);
    probes.add(data.probes);
    if (data.events.length) write(find("announcer"), sentence(data.events, nameOf));
  }

  rates.put(data.messages);
  counters = [...counters, ...data.counters.map((each) => ({ ...each, time: Date.parse(each.time) }))].slice(-countersKept);

  request();
}

function lose(reason) {
  lostBecause = reason;
  lostAt ??= Date.now();
  request();
}

function request() {
  if (isDue) return;
  isDue = true;
  requestAnimationFrame(() => {
    isDue = false;
    drawAll();
  });
}

function drawAll() {
  drawLink();
  if (!status) return;
  drawStatus();
  const now = serverNow();
  const isConnected = lostAt === null;
  features.draw(featurePage.name, isConnected);
  featurePage.draw(status.allowsControl, isConnected, now);

  // The page of jobs reports the troubles of all members, which include the hints of this one.
  const isOnJobsPage = (hint) => hint.kind.startsWith("job-") && features.hasTrouble("jobs");
  const own = status.hints.filter((hint) => !isOnJobsPage(hint));
  trouble.draw({ ...status, hints: [...status.hintsAboutOthers, ...own] }, now, features.hasTrouble());
  members.mark(causesOf(status));
  memberPage.draw(status, isConnected, now);
  if (find("overview-page").hidden) return;
  drawAlarms(counters, now);
  members.draw(now);
  timeline.draw(now);
  probes.draw(now);
  rates.draw(counters, now);
}

function drawLink() {
  const hasLeft = status?.hasLeft ?? false;
  const [state, word] = lostAt ? [hasLeft ? "left" : "lost", "disconnected"] : !status ? ["waiting", "connecting"] : ["live", "live"];
  find("link").dataset.state = state;
  write(find("link"), word);
  document.body.classList.toggle("stale", lostAt !== null);

  const notice = find("notice");
  const left = hasLeft ? "This member has left the cluster. " : "";
  const reason = hasLeft ? "" : `: ${lostBecause.replace(/\.$/, "")}`;
  const stale = status ? "The page shows what it knew before, and its controls are off. " : "";
  const lost = lostAt ? `Not connected since ${timeOfDay(lostAt)}${reason}. ${stale}It connects again by itself.` : "";
  write(notice, left + lost);
  notice.classList.toggle("calm", hasLeft);
  notice.hidden = notice.textContent === "";
}

function drawStatus() {
  const name = nameOf(status.endpoint);
  write(find("identity"), name);
  find("identity").href = linkTo(status.endpoint);
  document.title = `Swim ${printable(name)}`;
  const address = name === status.endpoint ? "the cluster as this member sees it" : status.endpoint;
  const bound = status.boundTo === status.endpoint ? "" : `, listening on ${status.boundTo}`;
  write(find("about"), address + bound);
  write(find("zone"), `Times in ${zoneAt(serverNow())}`);
}

const link = new Link(take, lose);
keepFocus();
follow(({ name, endpoint, page = null, text = "" }) => {
  featurePage.open(page, text);
  memberPage.open(name === "member" ? endpoint : null);
  if (name === "cluster") clusterPage.open();
  else clusterPage.close();
  request();
});
link.open();
followMissed((rows) => {
  members.putMissed(rows);
  request();
});

// Ages and plots move on when nothing happens, and fit when the window changes.
setInterval(request, 1_000);
addEventListener("resize", request);
find("kinds").closest("details").addEventListener("toggle", request);
