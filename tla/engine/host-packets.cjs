// The packets that a host sends without a step of the core, so that no line of a trace has them among its output.

"use strict";

/** @typedef {[address: string, generation: number]} Identity */
/** @typedef {[address: string, generation: number, incarnation: number, status: string, accuser?: unknown]} Update */
/** @typedef {{ id: Identity, inc: number, left: boolean }} State */
/** @typedef {{ k: string, n?: number, src: Identity, si: number, dst: Identity, to?: unknown, ups: Update[] }} Packet */

// The Pings of a host have the numbers 0 to 2, and those of probes are random. A trace of foca's rules has no such numbers.
const MAX_HOST_PING = 2;

/** @type {(one: Identity | Update, other: Identity) => boolean} */
const isSame = (one, other) => one[0] === other[0] && one[1] === other[1];

/**
 * Whether all records of a packet say what its sender says of itself in this state.
 * @param {Packet} packet
 * @param {State} state
 * @returns {boolean}
 */
function hasOnlyOwnRecord({ ups }, { id, inc, left }) {
  /** @type {(record: Update) => boolean} */
  const isOwn = ([, , incarnation, status]) => (left ? status === "down" : status === "alive" && incarnation === inc);
  return ups.length > 0 && ups.every((record) => isSame(record, id) && isOwn(record));
}

/**
 * Whether the host of a member in this state can send the packet.
 * @param {State} state
 * @param {Packet} packet
 * @returns {boolean}
 */
function hostCanSend(state, packet) {
  if (!isSame(packet.src, state.id) || packet.si !== state.inc || packet.to) return false;
  switch (packet.k) {
    case "announce": // It greets a newcomer, checks a closed port (R16.10), or tells a seed of its leave (R17.8).
      return hasOnlyOwnRecord(packet, state);
    case "ping": // It tries one path to a member (R16.8, R16.11), or opens a watch or examines a member (R14.13).
      return (packet.n ?? 0) <= MAX_HOST_PING && hasOnlyOwnRecord(packet, state);
    case "gossip": // It tells a watcher of its leave (R14.13).
      return state.left && hasOnlyOwnRecord(packet, state);
    case "items": // It sends an event once more without its age (R17.11).
    case "syncreply": // It asks for the places that a sync by datagram has skipped (R17.7).
      return packet.ups.length === 0;
    case "turnundead": // After its leave, it tells a member that it holds it Down (R17.9).
      return state.left && packet.ups.length === 1 && isSame(packet.ups[0], packet.dst);
    default:
      return false;
  }
}

/**
 * The Ping that tries long packets repeats one record to reach its length (R16.11). A trace of foca's rules has one record for each
 * address, so this drops the repetitions there. They change nothing at the receiver.
 * @param {Packet} packet
 * @returns {Packet}
 */
function withoutPadding(packet) {
  if (packet.k !== "ping" || packet.n !== undefined || !Array.isArray(packet.ups)) return packet;
  const isOneRecord = new Set(packet.ups.map((record) => JSON.stringify(record))).size === 1;
  return isOneRecord ? { ...packet, ups: packet.ups.slice(0, 1) } : packet;
}

module.exports = { hostCanSend, withoutPadding };
