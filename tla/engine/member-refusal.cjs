// Says in the words of the trace where SwimTrace has refused the lines of members, and why.

"use strict";

const { CannotRun } = require("./cannot-run.cjs");
const { lastValue } = require("./tla-value.cjs");
const { packetPart, PACKET_FIELDS } = require("./trace-lines.cjs");

const NOT_SENT = "no such packet was sent"; // as SwimTrace has it

// ---- the numbers of the model, back in the words of the trace

function words(names, value) {
  if (!Array.isArray(value)) return JSON.stringify(value);
  const [first, second, ...rest] = value;
  const isIdentity = typeof first === "number" && typeof second === "number";
  if (isIdentity && first === 0) return "null";
  const more = rest.map((each) => (Array.isArray(each) ? words(names, each) : each)); // an accuser is an identity
  if (isIdentity) return `[${[names.address(first), names.generation(first, second), ...more].join(" ")}]`;
  if (typeof first === "string" && typeof second === "number") {
    return `[${[first, names.address(second), names.generation(second, rest[0]), ...rest.slice(1)].join(" ")}]`; // an event
  }
  return `[${value.map((each) => words(names, each)).join(", ")}]`;
}

/// One part in which a line and the spec differ: of sets only the elements that one of them lacks, of one packet for
/// another only the fields that differ.
function describe(names, [part, spec, trace, fields]) {
  if (trace === undefined) return { part, why: spec };
  const has = (one, other) => `the spec has ${words(names, one)}, the trace ${words(names, other)}`;
  if (!fields?.length) return { part, why: has(spec, trace) };
  const parts = PACKET_FIELDS.filter((field) => fields.includes(field));
  const only = ([packet]) => packet.filter((_, index) => parts.includes(PACKET_FIELDS[index]));
  const values = ([packet]) => (parts.length === 1 ? only([packet])[0] : only([packet]));
  return { part: parts.map((field) => `${part}.${field}`).join(", "), why: has(values(spec), values(trace)) };
}

/// A packet that was never sent, beside the most similar one that was.
function unsent(data, { place, value: { argument } }) {
  let nearest = PACKET_FIELDS;
  for (const packet of data.linesOf.flat().flatMap(({ value }) => value.out)) {
    const differing = PACKET_FIELDS.filter((field) => packetPart(packet, field) !== packetPart(argument, field));
    if (differing.length < nearest.length) nearest = differing;
  }
  if (nearest.length === 0) return { place, part: "argument", why: "this packet was not sent before" };
  const like = nearest.length < 3 ? `; one that was differs in ${nearest.join(", ")}` : "";
  return { place, part: "argument", why: `no such packet was sent${like}` };
}

/// The line that ended the run, and why. A broken invariant is one of the line followed last.
function refusal(data, got) {
  const [last, pos, wrong] = ["last", "pos", "wrong"].map((variable) => lastValue(got.output, variable));
  if (last === undefined) throw new CannotRun("the engine printed no state");
  const positions = Array.isArray(pos) ? pos : Object.values(pos);
  const lines = data.linesOf[last - 1] ?? [];
  if (wrong.length === 0) {
    const line = lines[positions[last - 1] - 2];
    return { place: line?.place, part: got.property, why: "the step of this line breaks this property of Swim" };
  }
  const line = lines[positions[last - 1] - 1];
  if (wrong[0][1] === NOT_SENT) return unsent(data, line);
  const parts = wrong.map((each) => describe(data.names, each));
  return {
    place: line.place,
    part: parts.map(({ part }) => part).join(", "),
    why: parts.map(({ part, why }) => (parts.length > 1 ? `${part}: ${why}` : why)).join("; "),
  };
}

module.exports = { refusal };
