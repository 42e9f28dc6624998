// Tests of what tla/check relies on: `node --test tla/engine/engine.test.cjs`.

"use strict";

const assert = require("node:assert");
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { test } = require("node:test");
const { CannotRun, ModelError } = require("./cannot-run.cjs");
const { keptConfigurations, readModels } = require("./configurations.cjs");
const { hostCanSend, withoutPadding } = require("./host-packets.cjs");
const { moduleFiles } = require("./modules.cjs");
const { readOutput } = require("./tlc-output.cjs");
const { globalsOf, uniqueNames } = require("./unique-names.cjs");

const live = { property: "NoStormLasts", invariants: [], properties: ["NoStormLasts"] };
const ran = (code, ...lines) => ({ code, output: `${lines.join("\n")}\n`, errors: "" });
const trace = ["State 1: <Initial predicate>", "State 2: <LiveNext line 120, col 8 to line 120, col 54>"];

test("the violated temporal property of a model is known although TLC 1.7.4 does not name it", () => {
  const got = readOutput(ran(13, "Error: Temporal properties were violated.", ...trace), live);
  assert.deepStrictEqual([got.result, got.property, got.trace], ["fail", "NoStormLasts", 2]);
});

test("a violated temporal property is read where TLC names it", () => {
  const got = readOutput(ran(13, "Error: Temporal property NoStormLasts was violated.", ...trace), live);
  assert.deepStrictEqual([got.result, got.property, got.trace], ["fail", "NoStormLasts", 2]);
});

test("of several violated temporal properties the one that the model must break counts", () => {
  const lines = ["Error: Temporal properties Converges, CleansOut, and NoStormLasts were violated.", ...trace];
  assert.strictEqual(readOutput(ran(13, ...lines), live).property, "NoStormLasts");
});

test("another violated temporal property is not taken for the expected one", () => {
  const got = readOutput(ran(13, "Error: Temporal property Converges was violated.", ...trace), live);
  assert.strictEqual(got.property, "Converges");
});

test("a violated temporal property without a name is not guessed among several", () => {
  const model = { invariants: [], properties: ["Converges", "CleansOut"] };
  const got = readOutput(ran(13, "Error: Temporal properties were violated.", ...trace), model);
  assert.strictEqual(got.property, "one of Converges, CleansOut");
});

test("a violated invariant is read with the length of its trace", () => {
  const model = { property: "Commutative", invariants: ["Commutative"], properties: [] };
  const initial = readOutput(ran(12, "Error: Invariant Commutative is violated by the initial state:"), model);
  assert.deepStrictEqual([initial.property, initial.trace], ["Commutative", 1]);
});

test("an invariant that is false whatever the state counts as violated", () => {
  assert.strictEqual(readOutput(ran(151, "Error: The invariant of IsEmpty is equal to FALSE"), live).property, "IsEmpty");
});

test("a step of a counterexample that has only the name of the next-state relation is reported", () => {
  const lines = ["Error: Invariant NoStormLasts is violated.", ...trace, "State 3: <NextProbe line 9, col 5 to line 9, col 20>"];
  assert.deepStrictEqual(readOutput(ran(12, ...lines), live).unnamed, ["LiveNext"]);
});

test("states and depth are read from a complete run", () => {
  const lines = [
    "30567 states generated, 7,207 distinct states found, 0 states left on queue.",
    "The depth of the complete state graph search is 15.",
  ];
  const got = readOutput(ran(0, ...lines), live);
  assert.deepStrictEqual([got.result, got.states, got.depth], ["pass", 7207, 15]);
});

test("a run that ends with an error and no violation proves nothing", () => {
  assert.throws(() => readOutput(ran(151, "Error: The configuration file is wrong."), live), CannotRun);
});

test("an endless recursion is an error of the model, and a killed or starved TLC is not", () => {
  const errorOf = (run) => { try { readOutput(run, live); } catch (error) { return error; } }; // prettier-ignore
  assert.ok(errorOf({ ...ran(null), errors: 'Exception in thread "Thread-0" java.lang.StackOverflowError' }) instanceof ModelError);
  assert.ok(!(errorOf(ran(null)) instanceof ModelError));
  assert.ok(!(errorOf(ran(1, "Error: Java ran out of memory.")) instanceof ModelError));
});

const walk = { invariants: ["LeftIsFinal"], properties: [], walks: { count: 100, depth: 80, seed: 1 } };

test("the states of random walks are read", () => {
  const got = readOutput(ran(0, "Progress: 512 states checked.", "The number of states generated: 9,120"), walk);
  assert.deepStrictEqual([got.result, got.states, got.depth], ["pass", 9120, null]);
});

test("random walks that took no step prove nothing", () => {
  assert.throws(() => readOutput(ran(0, "The number of states generated: 1"), walk), CannotRun);
  assert.throws(() => readOutput(ran(0, "Finished in 00s"), walk), CannotRun);
});

test("without TLC the random walks are reported as not run", () => {
  const env = { ...process.env, TLA2TOOLS_JAR: path.join(__dirname, "missing.jar") };
  const check = (option) => spawnSync(process.execPath, [path.join(__dirname, "..", "check"), option], { env });
  const walks = check("--walks");
  assert.strictEqual(walks.status, 2);
  assert.match(String(walks.stdout), /NOT RUN[^]*\n0 as expected, 0 different, [1-9]\d* not run/);
  assert.strictEqual(check("--find-tlc").status, 2);
});

test("a model has the rules of R13 unless it asks for foca's order", () => {
  const rules = (name) => readModels().find((each) => each.model === name).constants.Fix;
  const ofR13 = (name) => rules(name).filter((each) => each.startsWith("R13."));
  assert.strictEqual(ofR13("MCThreeJoin").length, 7);
  assert.deepStrictEqual(ofR13("MCJoining3"), []);
  assert.ok(rules("MCFailR12_1").includes("R12.11"));
});

test("each definition gets names of its own, fields and strings stay", () => {
  const text = 'A(x) == [x |-> x, y |-> "x"].x\nB(x) == {y \\in A(x) : y.x = x}\n';
  const unique = 'A(x_1) == [x |-> x_1, y |-> "x"].x\nB(x_2) == {y_2 \\in A(x_2) : y_2.x = x_2}\n';
  assert.strictEqual(uniqueNames(text, globalsOf(text)), unique);
});

test("operators of one LET do not share the names of their parameters", () => {
  const text = "A(x) ==\n    LET F(y) == y\n        G(y) == F(y)\n    IN G(x)\n";
  const unique = "A(x_1) ==\n    LET F_1(y_2) == y_2\n        G_1(y_3) == F_1(y_3)\n    IN G_1(x_1)\n";
  assert.strictEqual(uniqueNames(text, globalsOf(text)), unique);
});

test("the bullets of a list stay in their column", () => {
  const text = "A(x) == /\\ x = 1\n        /\\ \\/ x = 2\n           \\/ x = 3\n";
  const unique = "A(x_1) ==\u0020\n        /\\ x_1 = 1\n        /\\ \\/ x_1 = 2\n           \\/ x_1 = 3\n";
  assert.strictEqual(uniqueNames(text, globalsOf(text)), unique);
});

test("a model without a rule has the constants of its twin but for that rule", () => {
  const model = (name) => readModels().find((each) => each.model === name).constants;
  const { Fix, ...rest } = model("MCFailR12_1");
  const { Fix: all, ...others } = model("MCTwinR12_1");
  assert.deepStrictEqual(rest, others);
  assert.deepStrictEqual(all.filter((each) => !Fix.includes(each)), ["R12.1"]);
});

test("the configurations beside the modules are those of their models; tla/check --update-configurations mends them", () => {
  const folders = new Set([...moduleFiles().values()].map((file) => path.dirname(file)));
  const files = [...folders].flatMap((folder) => fs.readdirSync(folder).map((name) => path.join(folder, name)));
  const textOf = (file) => fs.readFileSync(file, "utf8").replaceAll("\r", "");
  const found = new Map(files.filter((file) => file.endsWith(".cfg")).map((file) => [file, textOf(file)]));
  assert.deepStrictEqual(found, keptConfigurations());
});

test("each module that can be explored completely has a configuration, and what it extends is in its folder", () => {
  const files = moduleFiles();
  const explored = readModels().filter((model) => model.expect === "pass" && !model.walks && model.kind !== "engines");
  const requireBeside = (module) => {
    const extended = /^EXTENDS (.*)$/m.exec(fs.readFileSync(files.get(module), "utf8"))[1].trim().split(", ");
    for (const name of extended.filter((each) => files.has(each))) {
      assert.strictEqual(path.dirname(files.get(name)), path.dirname(files.get(module)), `${module} extends ${name}`);
      requireBeside(name);
    }
  };
  for (const module of new Set(explored.map((model) => model.module))) {
    assert.ok(fs.existsSync(files.get(module).replace(/tla$/, "cfg")), `${module} has no configuration`);
    requireBeside(module);
  }
});

test("a host sends a Ping or an Announce without a step only if it has nothing but its own record", () => {
  const state = { id: ["a", 1], inc: 2, left: false };
  const own = ["a", 1, 2, "alive", null];
  const ping = { k: "ping", n: 0, src: ["a", 1], si: 2, dst: ["b", 1], ups: [own] };
  const leave = { ...ping, k: "announce", ups: [["a", 1, 65_535, "down", null]] };
  assert.ok(hostCanSend(state, ping));
  assert.ok(hostCanSend(state, { ...ping, k: "announce" }));
  assert.ok(hostCanSend({ ...state, left: true }, leave));
  assert.ok(!hostCanSend(state, leave));
  assert.ok(!hostCanSend(state, { ...ping, n: 77 }));
  assert.ok(!hostCanSend(state, { ...ping, to: ["c", 1] }));
  assert.ok(!hostCanSend(state, { ...ping, ups: [own, ["c", 1, 0, "alive", null]] }));
  assert.ok(!hostCanSend({ ...state, inc: 1 }, ping));
});

test("a host opens a watch without a step, and gossips without one only that it has left", () => {
  const state = { id: ["a", 1], inc: 2, left: false };
  const watch = { k: "ping", n: 2, src: ["a", 1], si: 2, dst: ["b", 1], ups: [["a", 1, 2, "alive", null]] };
  const gossip = { ...watch, k: "gossip", n: 0 };
  assert.ok(hostCanSend(state, watch));
  assert.ok(hostCanSend({ ...state, left: true }, { ...gossip, ups: [["a", 1, 65_535, "down", null]] }));
  assert.ok(!hostCanSend(state, gossip));
  assert.ok(!hostCanSend({ ...state, left: true }, { ...gossip, ups: [["c", 1, 0, "down", null]] }));
});

test("the long Ping of a host can be followed in a trace of foca's rules", () => {
  const own = ["a", 1, 0, "down"];
  const ping = { k: "ping", src: ["a", 1], si: 0, dst: ["b", 1], ups: [own, own, own] };
  const mixed = { ...ping, ups: [own, ["a", 1, 0, "alive"]] };
  assert.deepStrictEqual(withoutPadding(ping), { ...ping, ups: [own] });
  assert.deepStrictEqual(withoutPadding(mixed), mixed);
  assert.ok(hostCanSend({ id: ["a", 1], inc: 0, left: true }, withoutPadding(ping)));
});
