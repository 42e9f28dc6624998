// Which part of the page is shown. It is in the address of the page, so that it can be kept and sent to others.

import { find } from "./words.js";

const memberPrefix = "#member/";

/** The link to the page of the member at that address. */
export const linkTo = (endpoint) => memberPrefix + encodeURIComponent(endpoint).replaceAll("%3A", ":");

/** The link to the page of a feature, with the text of its search field. */
export const linkToPage = (page, text = "") => `#page/${page}${text && `/${encodeURIComponent(text)}`}`;

/** The part that the address of the page names: its name, and the address of a member if it is about one. */
function read() {
  if (location.hash === "#cluster") return { name: "cluster" };
  const [, page, text = ""] = /^#page\/([a-z0-9-]+)(?:\/(.*))?$/.exec(location.hash) ?? [];
  if (!page && !location.hash.startsWith(memberPrefix)) return { name: "overview" };

  try {
    if (page) return { name: "feature", page, text: decodeURIComponent(text) };
    return { name: "member", endpoint: decodeURIComponent(location.hash.slice(memberPrefix.length)) };
  } catch {
    return { name: "overview" };
  }
}

/** Shows the part that the address names, now and whenever it changes; tells `shown` of it. */
export function follow(shown) {
  const show = (isMove) => {
    const route = read();
    const wasInPage = document.activeElement.closest("main, aside") !== null;

    for (const part of document.querySelectorAll("main")) part.hidden = part.id !== `${route.name}-page`;

    // The page of a member belongs to the list of members.
    for (const link of document.querySelectorAll(".views > a")) {
      if (link.dataset.part === route.name) link.ariaCurrent = "page";
      else link.ariaCurrent = route.name === "member" && link.dataset.part === "overview" ? "true" : null;
    }

    shown(route);

    // A reader who cannot see that the page changed hears its heading.
    if (isMove && route.name !== "overview") {
      scrollTo(0, 0);
      find(`${route.name}-title`).focus({ preventScroll: true });
    } else if (isMove && (wasInPage || location.hash === "#members")) {
      // The browser follows the skip link before this event comes, so the next key may have moved the focus on already.
      if (!find("members").contains(document.activeElement)) find("members").focus({ preventScroll: true });
    }
  };

  addEventListener("hashchange", () => show(true));
  show(false);
}
