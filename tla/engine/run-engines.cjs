// Has an engine check a model, with the modules in a folder of their own.

"use strict";

const { spawn } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { CannotRun } = require("./cannot-run.cjs");
const { writeConfiguration } = require("./configurations.cjs");
const { moduleFiles } = require("./modules.cjs");
const { readOutput, statesIn } = require("./tlc-output.cjs");

const HOME = path.dirname(__dirname);
const PROGRESS_MS = 15_000;
const SHORT_RUN_SECONDS = 8;

/// Runs a program to its end. `watch` gets what it has printed so far, and says how far it is. The program is
/// stopped early if `isEnough` holds of that text.
function run(program, args, cwd, name, watch, isEnough = () => false) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { cwd });
    const begin = Date.now();
    let output = "";
    let errors = "";
    child.stdout.on("data", (data) => (output += data));
    child.stderr.on("data", (data) => {
      errors += data;
      // TLC 1.7.4 waits forever for a random walk whose thread has died, as in an endless recursion.
      if (/^Exception in thread .*\n/m.test(errors)) child.kill("SIGKILL");
    });
    const timer = setInterval(() => {
      const seconds = Math.round((Date.now() - begin) / 1000);
      process.stderr.write(`${name}: ${seconds} s${watch(output)}\n`);
      if (isEnough(output)) child.kill("SIGKILL");
    }, PROGRESS_MS);
    const end = () => clearInterval(timer);
    child.on("error", (error) => (end(), reject(error)));
    child.on("close", (code) => (end(), resolve({ code, output, errors, seconds: (Date.now() - begin) / 1000 })));
  });
}

/// A folder with copies of all modules, for as long as `action` runs.
async function withModules(action) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "swim-tla-"));
  try {
    for (const file of moduleFiles().values()) fs.copyFileSync(file, path.join(folder, path.basename(file)));
    return await action(folder);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/// The options with which TLC takes random walks instead of exploring every state.
function walkOptions({ walks }) {
  if (!walks) return [];
  return ["-simulate", `num=${walks.count}`, "-depth", String(walks.depth), "-seed", String(walks.seed)];
}

/// In a short run, Java's optimizing compiler and its parallel collector cost more time than they save.
const javaOptions = ({ seconds }) => (seconds <= SHORT_RUN_SECONDS ? ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"] : ["-XX:+UseParallelGC"]);

/// Has TLC check the model, whose modules and configuration are in `folder`. A search ends beyond the model's `maxStates`.
async function runTlc(jar, folder, model, cfg, name) {
  // TLC copies its standard modules into the temporary folder, where runs side by side would overwrite each other's.
  const args = [...javaOptions(model), `-Djava.io.tmpdir=${folder}`, "-cp", jar, "tlc2.TLC", "-workers", "1",
    "-metadir", path.join(folder, "states"), ...walkOptions(model), "-config", cfg, model.module]; // prettier-ignore
  const progress = (text) => `, ${statesIn(text)?.toLocaleString("en") ?? "-"} states`;
  const isTooLarge = (text) => statesIn(text) > model.maxStates;
  const ran = await run("java", args, folder, name, progress, isTooLarge);
  if (ran.code === null && isTooLarge(ran.output)) return { result: "unfinished", states: statesIn(ran.output) };
  return { ...readOutput(ran, model), seconds: ran.seconds, output: ran.output };
}

/// Has tla-checker check the model with each of the configurations, in one process.
async function runTlaChecker(folder, model, cfgs, name) {
  const worker = path.join(__dirname, "tla-checker.mjs");
  const written = model.asWritten ? ["--as-written"] : [];
  const args = [worker, ...written, folder, model.module, ...cfgs];
  const ran = await run(process.execPath, args, HOME, name, () => "");
  let answers;
  try {
    answers = ran.output.trimEnd().split("\n").map((line) => JSON.parse(line)); // prettier-ignore
  } catch {
    throw new CannotRun(`tla-checker gave no answer: ${(ran.errors || ran.output).split("\n")[0]}`);
  }
  return answers.map((answer) => {
    const broken = /^Invariant (\d+) violated/.exec(answer.error_message ?? "")?.[1];
    // The engine does not name a violated temporal property, so that must be the only one of the model.
    const isStuck = answer.error_message?.startsWith("Liveness property violated") && model.properties.length === 1;
    if (!answer.success && broken === undefined && !isStuck) throw new CannotRun(`tla-checker: ${answer.error_message}`);
    return {
      result: answer.success ? "pass" : "fail",
      property: answer.success ? null : isStuck ? model.properties[0] : model.invariants[Number(broken)],
      states: answer.states_explored,
      depth: null,
      trace: null,
      seconds: ran.seconds,
      output: (answer.trace ?? []).join("\n"),
    };
  });
}

/// Has the engine check the model, whose modules are in `folder`.
async function runModel({ engine, jar }, folder, model) {
  const cfg = writeConfiguration(folder, model);
  if (engine === "tlc") return runTlc(jar, folder, model, cfg, model.model);
  return (await runTlaChecker(folder, model, [cfg], model.model))[0];
}

module.exports = { runModel, runTlaChecker, runTlc, withModules };
