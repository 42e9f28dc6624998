/// Compiles the libraries with each mutant behind a switch, and puts them into copies of the suites.
module Swim.Mutants.HostBuild

#load "HostTrials.fsx"

open System
open System.Diagnostics
open System.IO
open System.Text.RegularExpressions
open Swim.Mutants.HostTrials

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

let projectFolder (library: string) : string =
    if library = "Swim.Core" || library = "Swim.Host" then
        $"{root}/{library}"
    else
        $"{root}/extensions/{library}"

/// The files that can have a mutant. Of the core these are the leases, because mutants.txt has the mutants of membership.
let sourceFiles (library: string) : string[] =
    if library = "Swim.Core" then
        Directory.GetFiles($"{projectFolder library}/src/Leases", "*.fs")
    else
        Directory.GetFiles($"{projectFolder library}/src", "*.cs", SearchOption.AllDirectories)

let projectName (library: string) : string =
    if library = "Swim.Core" then $"{library}.fsproj" else $"{library}.csproj"

let builtFolder (library: string) : string = $"{root}/tests/{library}.Tests/bin/Debug/net11.0"

/// A built suite that has the library and the oldest packages. Other suites may bring newer packages, and a library that is compiled
/// against those does not load in the remaining suites.
let tryFindPlainSuite (library: string) : string option =
    [ "Swim.Host"; "Swim.Features" ]
    |> List.tryFind (fun suite -> File.Exists $"{builtFolder suite}/{library}.dll")

/// The libraries that have a chosen mutant, each with the suite against which it is compiled.
let mutatedLibraries: Map<string, string> =
    Map
        [
            for library in libraries do
                let names = sourceFiles library |> Array.map Path.GetFileNameWithoutExtension

                // The last entry wins, so the library's own suite is preferred.
                for trial in trials |> List.sortBy (fun trial -> trial.Suite = library) do
                    if Array.contains trial.Mutant.File names then
                        library, defaultArg (tryFindPlainSuite library) trial.Suite
        ]

let copyFolder (library: string) : string = $"{room}/{library}.Tests/Debug/net11.0"

/// Leaves a file alone if it has this text already, so that the next run need not compile it again.
let write (path: string) (text: string) : unit =
    if not (File.Exists path && File.ReadAllText path = text) then
        Directory.CreateDirectory(Path.GetDirectoryName path) |> ignore
        File.WriteAllText(path, text)

/// Puts each mutant beside the code that it replaces. It works from the end, so that the earlier positions stay valid.
let mutateSource (isFSharp: bool) (source: string) (trials: Trial list) : string =
    let locate (trial: Trial) : int * string * Trial =
        let parts = trial.Mutant.Place.Split('«', '»')
        let place = String.Concat parts

        if source.Split(place).Length <> 2 then
            failwith $"{trial.Mutant.File} has not exactly one place for '{trial.Mutant.Name}': {place}"

        source.IndexOf(place, StringComparison.Ordinal) + parts[0].Length, parts[1], trial

    let replace (start: int, original: string, trial: Trial) (text: string) : string =
        let isOn = $"global::Swim.TestKit.MutantWorker.IsOn({trial.Number})"

        if text.Substring(start, original.Length) <> original then
            failwith $"The place of '{trial.Mutant.Name}' overlaps another in {trial.Mutant.File}"

        let both =
            if isFSharp then
                $"(if Swim.TestKit.MutantWorker.IsOn {trial.Number} then ({trial.Mutant.By}) else ({original}))"
            elif original.EndsWith ';' then
                $"if ({isOn}) {{ {trial.Mutant.By} }} else {{ {original} }}"
            else
                $"({isOn} ? ({trial.Mutant.By}) : ({original}))"

        text.Remove(start, original.Length).Insert(start, both)

    List.foldBack replace (trials |> List.map locate |> List.sortBy (fun (start, _, _) -> start)) source

/// Writes the sources of a library with their mutants, and returns the names of the files.
let writeSources (library: string) : string list =
    [
        for file in sourceFiles library do
            let here =
                allTrials
                |> List.filter (fun trial -> trial.Mutant.File = Path.GetFileNameWithoutExtension file)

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
            for item in
                Regex.Matches(
                    File.ReadAllText $"{folder}/{projectName library}",
                    "<Compile Include=\"(.+?)\""
                ) do
                let name = Path.GetFileName item.Groups[1].Value
                if List.contains name mutated then name else $"{folder}/{item.Groups[1].Value}"
        ]

    write
        $"{room}/{library}/{projectName library}"
        $"""<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <GenerateAssemblyInfo>false</GenerateAssemblyInfo>
    <DisableImplicitFSharpCoreReference>true</DisableImplicitFSharpCoreReference>
    <Optimize>true</Optimize>
    <Tailcalls>false</Tailcalls>
  </PropertyGroup>
  <ItemGroup>
    <Compile Include="{folder}/obj/Debug/net11.0/{library}.AssemblyInfo.fs" />
    <Compile Include="{String.Join(';', sources)}" />
    <Reference Include="{builtFolder suite}/FSharp.Core.dll;{builtFolder suite}/Swim.TestKit.dll" Private="false" />
  </ItemGroup>
</Project>"""

/// Writes a project that compiles the mutated sources of a library against the assemblies of a suite.
let writeProject (library: string) (suite: string) : unit =
    let built = builtFolder suite
    let folder = projectFolder library

    // A file that the project takes from another library is compiled without mutants.
    let linked =
        [
            for item in
                Regex.Matches(File.ReadAllText $"{folder}/{library}.csproj", "<Compile Include=\"(.+?)\"") do
                $"{folder}/{item.Groups[1].Value}"
        ]

    let sources = writeSources library @ linked

    write
        $"{room}/{library}/{library}.csproj"
        $"""<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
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
    <Compile Include="{folder}/obj/Debug/net11.0/Swim.*.cs" />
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
        if library = "Swim.Core" then
            writeCoreProject library suite
        else
            writeProject library suite

    let projects =
        List.ofSeq mutatedLibraries.Keys
        |> List.map (fun library -> $"""<Project Path="{library}/{projectName library}" />""")

    write $"{room}/Mutants.slnx" $"<Solution>{String.Concat projects}</Solution>"

    let flags = [ "--nodeReuse:false"; "-m:1"; "-v:q"; "-clp:ErrorsOnly" ]

    if Process.Run("dotnet", [ "build"; $"{room}/Mutants.slnx" ] @ flags).ExitCode <> 0 then
        failwith "The libraries do not compile with the mutants."

/// Copies a built suite, and replaces its libraries with the mutated ones.
let copySuite (suite: string) : unit =
    let folder = Directory.CreateDirectory(copyFolder suite).FullName

    for file in Directory.GetFiles(builtFolder suite) do
        let name = Path.GetFileName file
        let library = Path.GetFileNameWithoutExtension file
        let mutated = $"{room}/{library}/bin/Debug/net11.0/{name}"
        let isMutated = mutatedLibraries.ContainsKey library && name.EndsWith ".dll"
        File.Copy((if isMutated then mutated else file), $"{folder}/{name}", true)

    // Native libraries, such as that of SQLite.
    for runtimes in Directory.GetDirectories(builtFolder suite, "runtimes") do
        for file in Directory.GetFiles(runtimes, "*", SearchOption.AllDirectories) do
            let copy = Path.Combine(folder, Path.GetRelativePath(builtFolder suite, file))
            Directory.CreateDirectory(Path.GetDirectoryName copy) |> ignore
            File.Copy(file, copy, true)
