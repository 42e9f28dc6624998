// Compiles the libraries with each mutant behind a switch, and expects the named tests to fail with it. The mutants are in the files
// mutants.txt of the suites, beside those tests.
//
// Their form is that of mutants.txt in this folder. In place of a rule, each names the test that must fail, as CLASS.METHOD. For a
// new mutant you can name classes instead, with commas between them: this script then runs their quick tests and prints the method
// that failed. In a list outside of a suite, a prefix such as Partitioning/ chooses the suite. Many mutants run in one process,
// so choose a place that runs during the test, and not in the initializer of a static field.
//
// After a build of the solution:
//
//     dotnet fsi tests/Swim.Mutants/host.fsx [--list FILE] [--traces] [--workers N] [--recent N] [WORD...]
//
// With --traces it tries those of traces.txt, and expects a model to refuse the traces that the named test writes.
// With words, only the mutants whose first line contains one of them are tried, for example those of one file.
// With --recent it tries N mutants of the files that the latest commits have changed.
#load "HostBuild.fsx"

open System
open System.Collections.Concurrent
open System.Diagnostics
open System.IO
open System.Text.RegularExpressions
open System.Threading.Tasks
open Swim.Mutants.HostBuild
open Swim.Mutants.HostTrials

let isMethod (test: string) : bool = test.Contains '.'

type Outcome =
    | Passed
    | Failed of test: string * output: string
    /// The machine lacks something that the test needs, so the test says nothing about the mutant.
    | Skipped of output: string
    /// The process crashed or hung, or no test has the name.
    | Broken of output: string

/// A process of a suite that runs tests on request. See MutantWorker in Swim.TestKit.
type Worker(suite: string, deadlineSeconds: int) =
    let start = ProcessStartInfo("dotnet", [ $"{copyFolder suite}/{suite}.Tests.dll" ])

    let traces = $"{room}/traces/{Guid.NewGuid():N}"

    do
        if options.Traces then
            start.Environment["SWIM_TRACES"] <- traces

        start.RedirectStandardInput <- true
        start.RedirectStandardOutput <- true
        start.Environment["DOTNET_STARTUP_HOOKS"] <- "Swim.TestKit"
        start.Environment["SWIM_DEADLINE_SECONDS"] <- string deadlineSeconds

    let child = Process.Start start

    let rec readAnswer (lines: string list) : string =
        match child.StandardOutput.ReadLine() with
        | null -> String.Join('\n', List.rev lines)
        | line when line.StartsWith "[END]" -> String.Join('\n', List.rev (line :: lines))
        | line -> readAnswer (line :: lines)

    /// The folder into which the tests write their traces.
    member _.Traces: string = traces

    /// Runs tests with a mutant, or with none for 0. Of a class, the tests that are marked Long do not run.
    member _.Run(mutant: int, tests: string list) : Outcome =
        let filters =
            tests
            |> List.map (fun test -> if isMethod test then $"-method *.{test}" else $"-method *.{test}.*")

        let tier = if List.exists isMethod tests then "" else " -trait- Tier=Long"

        child.StandardInput.WriteLine
            $"""{mutant} -noColor -noLogo -stopOnFail {String.Join(' ', filters)}{tier}"""

        let reading =
            Task.Factory.StartNew((fun () -> readAnswer []), TaskCreationOptions.LongRunning)

        if not (reading.Wait(TimeSpan.FromMinutes 3.0)) then
            child.Kill true

        let output = reading.Result

        let failure =
            Regex.Match(output, @"^ +(?:\w+\.)+(\w+\.\w+).*\[FAIL\]", RegexOptions.Multiline)

        if not (output.Contains "[END]") then
            Broken output
        elif failure.Success then
            Failed(failure.Groups[1].Value, output)
        elif Regex.IsMatch(output, @"Total: ([1-9]\d*), .* Skipped: \1,") then
            Skipped output
        elif output.EndsWith "[END] 0" && not (output.Contains "Total: 0") then
            Passed
        else
            Broken output

    interface IDisposable with
        member _.Dispose() =
            child.Kill true
            child.Dispose()

type Verdict =
    | Caught of test: string
    | Survived
    | NotTried of reason: string
    | Unclear of reason: string

/// A mutant is caught if a test passes without it, and fails with it right afterwards in the same process. The first of
/// these runs shows that neither a busy machine nor what an earlier mutant left behind is the cause.
let judge (worker: Worker) (trial: Trial) : Verdict =
    let tryTest (test: string) : Verdict =
        match worker.Run(0, [ test ]) with
        | Failed(_, output)
        | Broken output -> Unclear $"{test} does not pass without the mutant:\n{output}"
        | Skipped output -> NotTried output
        | Passed ->
            match worker.Run(trial.Number, [ test ]) with
            | Failed _ -> Caught test
            | Passed -> Survived
            | Skipped output -> NotTried output
            | Broken output -> Unclear $"{test} did not run to its end:\n{output}"

    match trial.Tests with
    | [ test ] when isMethod test -> tryTest test
    | tests ->
        match worker.Run(trial.Number, tests) with
        | Failed(test, _) -> tryTest test
        | Passed -> Survived
        | Skipped output -> NotTried output
        | Broken output -> Unclear $"The tests did not run to their end:\n{output}"

/// A mutant is caught if the model refuses a trace that was written with it. Whether the test passes plays no part.
/// `.ci/run` has shown before that the traces without a mutant are followed.
let judgeByModel (worker: Worker) (trial: Trial) : Verdict =
    worker.Run(trial.Number, trial.Tests) |> ignore
    let arguments = [ $"{root}/tla/check"; "--traces"; worker.Traces; "--engine"; "tla-checker" ]
    use check = Process.Start(ProcessStartInfo("node", arguments, RedirectStandardOutput = true))

    let rec firstRefusal () : Verdict =
        match check.StandardOutput.ReadLine() with
        | null ->
            check.WaitForExit()

            if check.ExitCode = 0 then
                Survived
            else
                Unclear "The traces could not be followed."
        | line when line.StartsWith "refused: " -> Caught line
        | _ -> firstRefusal ()

    let verdict = firstRefusal ()
    check.Kill true
    check.WaitForExit()

    if Directory.Exists worker.Traces then
        Directory.Delete(worker.Traces, true)

    verdict

let report (trial: Trial) (verdict: Verdict) (time: TimeSpan) : unit =
    let word, detail =
        match verdict with
        | Caught test -> "caught", if trial.Tests = [ test ] then "" else $" (by {test})"
        | Survived -> "SURVIVED", ""
        | NotTried reason ->
            "SKIPPED",
            $"\nIts test has skipped itself. '.ci/install mutants' installs what the tests need.\n{reason}"
        | Unclear reason -> "UNCLEAR", $"\n{reason}"

    Console.WriteLine
        $"%-8s{word} %5.1f{time.TotalSeconds} s  {trial.Mutant.File}: {trial.Mutant.Name}{detail}"

/// Takes trials from the queue until it is empty, and returns the number of mutants that were not caught.
let work (queue: ConcurrentQueue<Trial>) : int =
    let workers = Collections.Generic.Dictionary<string, Worker>()
    let judge = if options.Traces then judgeByModel else judge
    let mutable missed = 0
    let mutable trial = Unchecked.defaultof<Trial>

    try
        while queue.TryDequeue &trial do
            let watch = Stopwatch.StartNew()

            if not (workers.ContainsKey trial.Suite) then
                workers[trial.Suite] <- new Worker(trial.Suite, deadlineSeconds = 4)

            let verdict =
                match judge workers[trial.Suite] trial with
                | Survived
                | Unclear _ ->
                    // The second attempt has a new process and the usual deadline.
                    (workers[trial.Suite] :> IDisposable).Dispose()
                    workers.Remove trial.Suite |> ignore
                    use fresh = new Worker(trial.Suite, deadlineSeconds = 30)
                    judge fresh trial
                | final -> final

            report trial verdict watch.Elapsed
            missed <- missed + (if verdict.IsCaught then 0 else 1)

        missed
    finally
        for worker in workers.Values do
            (worker :> IDisposable).Dispose()

if trials.IsEmpty then
    failwith $"No mutant contains one of these words: {String.Join(' ', options.Words)}"

build ()
trials |> List.map _.Suite |> List.distinct |> List.iter copySuite

let missed: int =
    let queue = ConcurrentQueue trials

    Array.init options.Workers (fun _ ->
        Task.Factory.StartNew((fun () -> work queue), TaskCreationOptions.LongRunning))
    |> Array.sumBy _.Result

printfn $"{trials.Length - missed} caught, {missed} not caught"
exit (min 1 missed)
