// What an operator can do on the page of a member: make the serving member leave, or remove a member that is down.

import { askAgain } from "./polling.js";
import { NoAnswer, control, jsonOf, reasonOf } from "./server.js";
import { find, write } from "./words.js";

/**
 * @typedef {{ identity: string, endpoint: string, name: string | null, status: string, isSelf: boolean }} Member
 * @typedef {"leave" | "remove"} Action
 */

/** @param {string} id */
const part = (id) => /** @type {HTMLButtonElement} */ (find(id));

/** @param {Member} member */
const nameOf = (member) => member.name || member.endpoint;

export class MemberActions {
  /** @type {Member | undefined} */
  #member;

  /** @type {{ action: Action, member: Member, text: string } | null} An action that has failed. A success shows in the member's status. */
  #failure = null;

  #status = { allowsControl: false, hasLeft: false };
  #changed;

  /** @param {() => void} changed Is called when there is something new to draw. */
  constructor(changed) {
    this.#changed = changed;
    this.#prepare("leave", () => "leave");

    // The identity names the process that the reader has confirmed, and never a later process at its address.
    this.#prepare("remove", ({ identity }) => `remove?member=${encodeURIComponent(identity)}`);
  }

  /**
   * @param {Member | undefined} member The member whose page is shown.
   * @param {{ allowsControl: boolean, hasLeft: boolean }} status The member that serves the page.
   * @param {boolean} isConnected
   */
  draw(member, status, isConnected) {
    const { allowsControl, hasLeft } = status;
    this.#member = member;
    this.#status = status;
    const isLost = member?.status === "down" && !member.isSelf;
    part("leave").hidden = !member?.isSelf || !allowsControl || hasLeft;
    part("lost").hidden = !isLost;
    part("remove").hidden = !allowsControl;
    for (const id of ["leave", "leave-yes", "remove", "remove-yes"]) part(id).disabled = !isConnected;
    write(part("remove-command"), `swim remove ${member?.endpoint}`);

    const failed = this.#failure?.member;
    if (failed?.identity !== member?.identity || failed?.status !== member?.status) this.#failure = null;
    for (const action of ["leave", "remove"]) write(part(`${action}-failure`), this.#failure?.action === action ? this.#failure.text : "");
  }

  /**
   * Makes the button of an action ask for a confirmation, and then send the action.
   * @param {Action} action
   * @param {(member: Member) => string} pathOf
   */
  #prepare(action, pathOf) {
    const dialog = /** @type {HTMLDialogElement} */ (find(`${action}-dialog`));

    part(action).addEventListener("click", () => {
      const member = this.#member;
      if (!member) return;
      write(part(`${action}-who`), nameOf(member));
      part(`${action}-yes`).onclick = () => {
        dialog.close();
        this.#send(action, member, pathOf(member));
      };
      dialog.showModal();
    });
    part(`${action}-no`).addEventListener("click", () => dialog.close());
  }

  /**
   * @param {Action} action
   * @param {Member} member
   * @param {string} path
   */
  async #send(action, member, path) {
    this.#failure = null;

    try {
      await jsonOf(await control(path));

      // An agent exits when it has left, so its stream may end before it reports that.
      if (action === "leave") this.#status.hasLeft = true;
      else askAgain();
    } catch (error) {
      const [done, refused] = action === "leave" ? ["has left", "could not leave"] : ["was removed", "could not be removed"];
      const outcome = error instanceof NoAnswer ? `It is not known whether ${nameOf(member)} ${done}` : `${nameOf(member)} ${refused}`;
      const text = `${outcome}: ${reasonOf(error)}`;
      this.#failure = { action, member, text };
    }

    this.#changed();
  }
}
