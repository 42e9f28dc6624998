// Tests of the generated mistakes: `node --test tla/engine/mistakes.test.cjs`. They need no TLC.

"use strict";

const assert = require("node:assert");
const { spawnSync } = require("node:child_process");
const path = require("node:path");
const { test } = require("node:test");
const { CannotRun } = require("./cannot-run.cjs");
const { verdictOf } = require("./judge.cjs");
const { mistakesOf, shuffled } = require("./mistakes.cjs");
const { includes, parseSubjects, readSubjects, readSurvivors } = require("./subjects.cjs");

const changesIn = (body) => mistakesOf("M", `A(x) == ${body}\n`, ["A"]).map((each) => each.apply().slice(8, -1));
const mutants = (...args) => spawnSync(process.execPath, [path.join(__dirname, "..", "mutants"), ...args], { encoding: "utf8" });

test("each mistake changes one token", () => {
  assert.deepStrictEqual(changesIn("x > 0 \\/ ~x.up"), ["x >= 0 \\/ ~x.up", "x > 1 \\/ ~x.up", "x > 0 /\\ ~x.up", "x > 0 \\/  x.up"]);
});

test("assignments, bound names, comments and strings are no places for mistakes", () => {
  assert.deepStrictEqual(changesIn('[x EXCEPT !.mem[x.a].st = "a = 1"] (* x = 1 *)'), []);
  assert.deepStrictEqual(changesIn("x' = {y \\in x : y.a \\in x}"), ["x' = {y \\in x : y.a \\notin x}"]);
  assert.deepStrictEqual(changesIn("x <=> x"), []);
});

test("a junction stays where TLA+ would refuse the other one", () => {
  assert.deepStrictEqual(changesIn("x /\\ x /\\ (x \\/ x)"), ["x /\\ x /\\ (x /\\ x)"]);
  assert.deepStrictEqual(changesIn("/\\ x\n        /\\ x \\/ x"), ["/\\ x\n        /\\ x /\\ x"]);
});

const droppedIn = (body) => {
  const all = mistakesOf("M", `A(x) == ${body}\n`, ["A"], true);
  return all.slice(changesIn(body).length).map((each) => /«(.*)»/.exec(each.place)[1]);
};

test("each conjunct of a chain can be dropped, and ends where its expression does", () => {
  assert.deepStrictEqual(droppedIn("IF a /\\ F(b, c) /\\ (d \\/ e) THEN f ELSE g"), ["a", "F(b, c)", "(d \\/ e)"]);
  assert.deepStrictEqual(droppedIn("{y \\in x : a /\\ b} = [f |-> c /\\ d, g |-> e]"), ["a", "b", "c", "d"]);
  assert.deepStrictEqual(droppedIn("CASE a -> b /\\ c [] d /\\ e -> f"), ["b", "c", "d", "e"]);
  assert.deepStrictEqual(droppedIn("LET y == a /\\ b\n            z == c IN y /\\ z => d"), ["a", "b", "y", "z"]);
  assert.deepStrictEqual(droppedIn("a /\\ \\A y, z \\in x : b => c"), ["a", "\\A y, z \\in x : b => c"]);
  assert.deepStrictEqual(droppedIn("a /\\ b > F(c)\n====="), ["a", "b > F(c)"]);
});

test("each item of a list can be dropped, with all of its lines", () => {
  const list = ["/\\ a /\\ b", "/\\ c => d", "/\\ \\/ e", "   \\/ f /\\ g", "/\\ IF h THEN i ELSE j"].join("\n        ");
  assert.deepStrictEqual(droppedIn(list), ["a", "b", "c => d", "\\/ e \\/ f /\\ g", "f", "g", "IF h THEN i ELSE j"]);
});

test("a dropped condition becomes TRUE, and renames no other mistake", () => {
  const text = "A(x) == x.up /\\ x.n > 0\n";
  const named = (dropsConditions) => mistakesOf("M", text, ["A"], dropsConditions).map((each) => `${each.name} ${each.apply().slice(8, -1)}`);
  assert.deepStrictEqual(named(true), [...named(false), "M.A:4 TRUE /\\ x.n > 0", "M.A:5 x.up /\\ TRUE   "]);
});

test("only the chosen operators get mistakes", () => {
  const text = "A == 1\nB == 1\n-----\nC == 1\nD == 1\n=====\n";
  const names = mistakesOf("M", text, ["B .. C"]).map((each) => each.name);
  assert.deepStrictEqual(names, ["M.B:1", "M.C:1"]);
  assert.throws(() => mistakesOf("M", text, ["B .. E"]), /M.tla has no operators B .. E/);
});

test("a sample depends on its seed, and keeps its order when other mistakes go", () => {
  const all = readSubjects()[0].mistakes;
  const isKept = (mistake) => mistake.module === "Swim";
  assert.notDeepStrictEqual(shuffled(all, 1), shuffled(all, 2));
  assert.deepStrictEqual(shuffled(all.filter(isKept), 1), shuffled(all, 1).filter(isKept));
});

test("a changed number of states is no catch, and cannot be called equivalent", () => {
  const changed = { result: "changed", model: "MCSteps" };
  assert.strictEqual(verdictOf(changed, undefined).verdict, "uncaught");
  assert.match(verdictOf(changed, { kind: "equivalent" }).problem, /it is not equivalent/);
  assert.strictEqual(verdictOf(changed, { kind: "uncaught" }).problem, null);
});

test("a survivor needs an entry, and a caught mistake must have none", () => {
  assert.match(verdictOf({ result: "unchanged" }, undefined).problem, /explain it/);
  assert.match(verdictOf({ result: "caught" }, { kind: "unreached" }).problem, /remove it/);
  assert.strictEqual(verdictOf({ result: "caught" }, undefined).problem, null);
});

test("survivors.txt describes the present modules, and each mistake has a model", () => {
  const subjects = readSubjects();
  assert.ok(readSurvivors(subjects).size > 0);
  for (const { mistakes, models } of subjects) {
    for (const module of new Set(mistakes.map((each) => each.module))) {
      assert.ok(models.some((model) => includes(model.module, module)), module); // prettier-ignore
    }
  }
});

test("a damaged list of subjects is refused", () => {
  const whole = { sample: 30, operators: { M: ["A"] }, models: ["MC"] };
  const damaged = [{ ...whole, sample: "x" }, { ...whole, models: undefined }, { ...whole, operators: {} }, { ...whole, dropsConditions: "yes" }, null];
  assert.strictEqual(parseSubjects(JSON.stringify({ one: whole })).length, 1);
  for (const text of ["{", ...damaged.map((one) => JSON.stringify({ one }))]) assert.throws(() => parseSubjects(text), CannotRun);
});

test("a wrong choice of mistakes is refused with what to write", () => {
  const refused = mutants("--subject", "cache");
  assert.strictEqual(refused.status, 2);
  assert.match(refused.stderr, /write one of membership, crashes, admission, leases, caches, messaging/);
});
