// Compiles the libraries with each mistake of host.txt behind a switch, and expects the named tests to fail with it.
// After a build of the solution:
//
//     dotnet fsi tests/Swim.Mutants/host.fsx [--list FILE] [--traces] [--workers N] [WORD...]
//
// With --traces it tries those of traces.txt, and expects a model to refuse the traces that the named test writes.
// With words, only the mistakes whose first line contains one of them are tried, for example those of one file.
#load "Mutants.fs"

open System
open System.Collections.Concurrent
open System.Diagnostics
open System.IO
open System.Text.RegularExpressions
open System.Threading.Tasks
open Swim.Mutants.Mutants

type Options = { List: string; Traces: bool; Workers: int; Words: string list }

let rec parseOptions (arguments: string list) : Options =
    match arguments with
    | [] ->
        {
            List = $"{__SOURCE_DIRECTORY__}/host.txt"
            Traces = false
            // Many tests wait for a timer or a deadline, so there are more workers than cores.
            Workers = Environment.ProcessorCount + 1
            Words = []
        }
    | "--list" :: file :: rest -> { parseOptions rest with List = file }
    | "--traces" :: rest ->
        { parseOptions rest with
            List = $"{__SOURCE_DIRECTORY__}/traces.txt"
            Traces = true
        }
    | "--workers" :: count :: rest -> { parseOptions rest with Workers = int count }
    | word :: _ when word.StartsWith "--" ->
        failwith $"{word} is no option. Write [--list FILE] [--traces] [--workers N] [WORD...]"
    | word :: rest ->
        let options = parseOptions rest
        { options with Words = word :: options.Words }

let options: Options = parseOptions (List.tail (List.ofArray fsi.CommandLineArgs))
let root: string = Path.GetFullPath $"{__SOURCE_DIRECTORY__}/../.."

// The copies are inside the repository, because some tests look for its files above their own folder.
let room: string = $"{root}/artifacts/mutants"

let libraries: string list =
    [
        "Swim.Core"
        "Swim.Host"
        "Swim.Partitioning"
        "Swim.ServiceDiscovery"
        "Swim.AspNetCore"
        "Swim.Caching"
        "Swim.Caching.FusionCache"
        "Swim.Caching.OutputCache"
        "Swim.Web"
        "Swim.Yarp"
    ]

/// A mistake with the number of its switch, the library whose suite must catch it, and the classes or methods to run.
type Trial = { Number: int; Mutant: Mutant; Suite: string; Tests: string list }

let toTrial (index: int) (mutant: Mutant) : Trial =
    let suite, tests =
        match mutant.Rule.Split '/' with
        | [| package; tests |] -> $"Swim.{package}", tests
        | _ -> "Swim.Host", mutant.Rule

    {
        Number = index + 1
        Mutant = mutant
        Suite = suite
        Tests = List.ofArray (tests.Split ',')
    }

let allTrials: Trial list = readList options.List |> List.mapi toTrial

let isChosen (trial: Trial) : bool =
    let head = $"{trial.Mutant.Rule} {trial.Mutant.File}: {trial.Mutant.Name}"
    options.Words.IsEmpty || options.Words |> List.exists (fun word -> head.Contains word)

let projectFolder (library: string) : string =
    if library = "Swim.Core" || library = "Swim.Host" then
        $"{root}/{library}"
    else
        $"{root}/extensions/{library}"

/// The files that can have a mistake. Of the core these are the leases, because mutants.txt has the mistakes of membership.
let sourceFiles (library: string) : string[] =
    if library = "Swim.Core" then
        Directory.GetFiles($"{projectFolder library}/src/Leases", "*.fs")
    else
        Directory.GetFiles($"{projectFolder library}/src", "*.cs", SearchOption.AllDirectories)

let projectName (library: string) : string = if library = "Swim.Core" then $"{library}.fsproj" else $"{library}.csproj"

let trials: Trial list = allTrials |> List.filter isChosen |> List.sortBy _.Suite

/// The libraries that have a chosen mistake, each with a suite that uses it. Only these suites must have been built.
let mutatedLibraries: Map<string, string> =
    Map
        [
            for library in libraries do
                let names = sourceFiles library |> Array.map Path.GetFileNameWithoutExtension

                // The last suite wins. Another one may bring newer packages, which the suite of the host could not load.
                for trial in trials |> List.sortBy (fun trial -> trial.Suite = "Swim.Host") do
                    if Array.contains trial.Mutant.File names then
                        library, trial.Suite
        ]

let builtFolder (library: string) : string = $"{root}/tests/{library}.Tests/bin/Debug/net10.0"
let copyFolder (library: string) : string = $"{room}/{library}.Tests/Debug/net10.0"

/// Leaves a file alone if it has this text already, so that the next run need not compile it again.
let write (path: string) (text: string) : unit =
    if not (File.Exists path && File.ReadAllText path = text) then
        Directory.CreateDirectory(Path.GetDirectoryName path) |> ignore
        File.WriteAllText(path, text)

/// Puts each mistake beside the code that it replaces. It works from the end, so that the earlier positions stay valid.
let mutateSource (isFSharp: bool) (source: string) (trials: Trial list) : string =
    let locate (trial: Trial) : int * string * Trial =
        let parts = trial.Mutant.Place.Split('«', '»')
        let place = String.Concat parts

        if source.Split(place).Length <> 2 then
            failwith $"{trial.Mutant.File}.cs has not exactly one place for '{trial.Mutant.Name}': {place}"

        source.IndexOf(place, StringComparison.Ordinal) + parts[0].Length, parts[1], trial

    let replace (start: int, original: string, trial: Trial) (text: string) : string =
        let isOn = $"global::Swim.TestKit.MutantWorker.IsOn({trial.Number})"

        if text.Substring(start, original.Length) <> original then
            failwith $"The place of '{trial.Mutant.Name}' overlaps another in {trial.Mutant.File}.cs"

        let both =
            if isFSharp then
                $"(if Swim.TestKit.MutantWorker.IsOn {trial.Number} then ({trial.Mutant.By}) else ({original}))"
            elif original.EndsWith ';' then
                $"if ({isOn}) {{ {trial.Mutant.By} }} else {{ {original} }}"
            else
                $"({isOn} ? ({trial.Mutant.By}) : ({original}))"

        text.Remove(start, original.Length).Insert(start, both)

    List.foldBack replace (trials |> List.map locate |> List.sortBy (fun (start, _, _) -> start)) source

/// Writes the sources of a library with their mistakes, and returns the names of the files.
let writeSources (library: string) : string list =
    [
        for file in sourceFiles library do
            let here = allTrials |> List.filter (fun trial -> trial.Mutant.File = Path.GetFileNameWithoutExtension file)
            let source = File.ReadAllText(file).ReplaceLineEndings "\n"
            write $"{room}/{library}/{Path.GetFileName file}" (mutateSource (file.EndsWith ".fs") source here)
            Path.GetFileName file
    ]

/// Writes a project that compiles the core in the order of its own project, with the mutated leases.
let writeCoreProject (library: string) (suite: string) : unit =
    let folder = projectFolder library
    let mutated = writeSources library

    let sources =
        [
            for item in Regex.Matches(File.ReadAllText $"{folder}/{projectName library}", "<Compile Include=\"(.+?)\"") do
                let name = Path.GetFileName item.Groups[1].Value
                if List.contains name mutated then name else $"{folder}/{item.Groups[1].Value}"
        ]

    write
        $"{room}/{library}/{projectName library}"
        $"""<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <GenerateAssemblyInfo>false</GenerateAssemblyInfo>
    <DisableImplicitFSharpCoreReference>true</DisableImplicitFSharpCoreReference>
    <Optimize>true</Optimize>
    <Tailcalls>false</Tailcalls>
  </PropertyGroup>
  <ItemGroup>
    <Compile Include="{folder}/obj/Debug/net10.0/{library}.AssemblyInfo.fs" />
    <Compile Include="{String.Join(';', sources)}" />
    <Reference Include="{builtFolder suite}/FSharp.Core.dll;{builtFolder suite}/Swim.TestKit.dll" Private="false" />
  </ItemGroup>
</Project>"""

/// Writes a project that compiles the mutated sources of a library against the assemblies of a suite.
let writeProject (library: string) (suite: string) : unit =
    let built = builtFolder suite
    let folder = projectFolder library
    let sources = writeSources library

    write
        $"{room}/{library}/{library}.csproj"
        $"""<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <Nullable>annotations</Nullable>
    <GenerateAssemblyInfo>false</GenerateAssemblyInfo>
    <EnableDefaultItems>false</EnableDefaultItems>
    <RunAnalyzers>false</RunAnalyzers>
    <Optimize>true</Optimize>
    <AllowUnsafeBlocks>true</AllowUnsafeBlocks>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Compile Include="{String.Join(';', sources)}" />
    <Compile Include="{folder}/obj/Debug/net10.0/Swim.*.cs" />
    <EmbeddedResource Include="{folder}/page/*" LogicalName="%%(Filename)%%(Extension)" />
    <Reference Include="{built}/*.dll" Exclude="{built}/{library}.dll;{built}/*Test*.dll" Private="false" />
    <Reference Include="{built}/Swim.TestKit.dll" Private="false" />
  </ItemGroup>
</Project>"""

let build () : unit =
    // These empty files keep the settings of the repository away, under which the unreachable code would be an error.
    for name in [ "Build.props"; "Build.targets"; "Packages.props" ] do
        write $"{room}/Directory.{name}" "<Project />"

    for KeyValue(library, suite) in mutatedLibraries do
        if library = "Swim.Core" then writeCoreProject library suite else writeProject library suite

    let projects =
        List.ofSeq mutatedLibraries.Keys
        |> List.map (fun library -> $"""<Project Path="{library}/{projectName library}" />""")

    write $"{room}/Mutants.slnx" $"<Solution>{String.Concat projects}</Solution>"

    let flags = [ "--nodeReuse:false"; "-m:1"; "-v:q"; "-clp:ErrorsOnly" ]
    use child = Process.Start("dotnet", [ "build"; $"{room}/Mutants.slnx" ] @ flags)
    child.WaitForExit()

    if child.ExitCode <> 0 then
        failwith "The libraries do not compile with the mistakes."

/// Copies a built suite, and replaces its libraries with the mutated ones.
let copySuite (suite: string) : unit =
    let folder = Directory.CreateDirectory(copyFolder suite).FullName

    for file in Directory.GetFiles(builtFolder suite) do
        let name = Path.GetFileName file
        let library = Path.GetFileNameWithoutExtension file
        let mutated = $"{room}/{library}/bin/Debug/net10.0/{name}"
        let isMutated = mutatedLibraries.ContainsKey library && name.EndsWith ".dll"
        File.Copy((if isMutated then mutated else file), $"{folder}/{name}", true)

    // Native libraries, such as that of SQLite.
    for runtimes in Directory.GetDirectories(builtFolder suite, "runtimes") do
        for file in Directory.GetFiles(runtimes, "*", SearchOption.AllDirectories) do
            let copy = Path.Combine(folder, Path.GetRelativePath(builtFolder suite, file))
            Directory.CreateDirectory(Path.GetDirectoryName copy) |> ignore
            File.Copy(file, copy, true)

let isMethod (test: string) : bool = test.Contains '.'

type Outcome =
    | Passed
    | Failed of test: string * output: string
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

    /// Runs tests with a mistake, or with none for 0. Of a class, only the quick tests run.
    member _.Run(mistake: int, tests: string list) : Outcome =
        let filters =
            tests
            |> List.map (fun test -> if isMethod test then $"-method *.{test}" else $"-method *.{test}.*")

        let tier = if List.exists isMethod tests then "" else " -trait- Tier=Long"

        child.StandardInput.WriteLine
            $"""{mistake} -noColor -noLogo -stopOnFail {String.Join(' ', filters)}{tier}"""

        let reading =
            Task.Factory.StartNew((fun () -> readAnswer []), TaskCreationOptions.LongRunning)

        if not (reading.Wait(TimeSpan.FromMinutes 3.0)) then
            child.Kill true

        let output = reading.Result

        let failure =
            Regex.Match(output, @"^ +(?:\w+\.)+(\w+\.\w+).*\[FAIL\]", RegexOptions.Multiline)

        if not (output.Contains "[END]") then Broken output
        elif failure.Success then Failed(failure.Groups[1].Value, output)
        elif output.EndsWith "[END] 0" && not (output.Contains "Total: 0") then Passed
        else Broken output

    interface IDisposable with
        member _.Dispose() =
            child.Kill true
            child.Dispose()

type Verdict =
    | Caught of test: string
    | Survived
    | Unclear of reason: string

/// A mistake is caught if a test passes without it, and fails with it right afterwards in the same process. The first of
/// these runs shows that neither a busy machine nor what an earlier mistake left behind is the cause.
let judge (worker: Worker) (trial: Trial) : Verdict =
    let tryTest (test: string) : Verdict =
        match worker.Run(0, [ test ]) with
        | Failed(_, output)
        | Broken output -> Unclear $"{test} does not pass without the mistake:\n{output}"
        | Passed ->
            match worker.Run(trial.Number, [ test ]) with
            | Failed _ -> Caught test
            | Passed -> Survived
            | Broken output -> Unclear $"{test} did not run to its end:\n{output}"

    match trial.Tests with
    | [ test ] when isMethod test -> tryTest test
    | tests ->
        match worker.Run(trial.Number, tests) with
        | Failed(test, _) -> tryTest test
        | Passed -> Survived
        | Broken output -> Unclear $"The tests did not run to their end:\n{output}"

/// A mistake is caught if the model refuses a trace that was written with it. Whether the test passes plays no part.
/// `.ci/run` has shown before that the traces without a mistake are followed.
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
        | Unclear reason -> "UNCLEAR", $"\n{reason}"

    Console.WriteLine
        $"%-8s{word} %5.1f{time.TotalSeconds} s  {trial.Mutant.File}: {trial.Mutant.Name}{detail}"

/// Takes trials from the queue until it is empty, and returns the number of mistakes that were not caught.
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
                | caught -> caught

            report trial verdict watch.Elapsed
            missed <- missed + (if verdict.IsCaught then 0 else 1)

        missed
    finally
        for worker in workers.Values do
            (worker :> IDisposable).Dispose()

if trials.IsEmpty then
    failwith $"No mistake of {options.List} contains one of these words: {String.Join(' ', options.Words)}"

build ()
trials |> List.map _.Suite |> List.distinct |> List.iter copySuite

let missed: int =
    let queue = ConcurrentQueue trials

    Array.init options.Workers (fun _ ->
        Task.Factory.StartNew((fun () -> work queue), TaskCreationOptions.LongRunning))
    |> Array.sumBy _.Result

printfn $"{trials.Length - missed} caught, {missed} not caught"
exit (min 1 missed)
