// Compiles the host, ownership, jobs and discovery with each mistake of host.txt behind a switch, and expects the tests to
// fail with each. After a build: dotnet fsi tests/Swim.Mutants/host.fsx [another list]
#load "Mutants.fs"

open System
open System.Diagnostics
open System.IO
open System.Linq
open Swim.Mutants.Mutants

let root = Path.GetFullPath $"{__SOURCE_DIRECTORY__}/../.."
let built = $"{root}/tests/Swim.Host.Tests/bin/Debug/net10.0"
let room = Directory.CreateTempSubdirectory().FullName

let list =
    fsi.CommandLineArgs
    |> Array.tryItem 1
    |> Option.defaultValue $"{__SOURCE_DIRECTORY__}/host.txt"

let mutants = readList list |> List.mapi (fun index mutant -> index + 1, mutant)

/// The exit code and the output of `dotnet`, with this mutant switched on.
let dotnet (mutant: int) (arguments: string list) : int * string =
    let start = ProcessStartInfo("dotnet", arguments, RedirectStandardOutput = true)
    start.Environment["SWIM_MUTANT"] <- string mutant
    use child = Process.Start start
    let output = child.StandardOutput.ReadToEndAsync()

    if not (child.WaitForExit(TimeSpan.FromMinutes 5.0)) then
        child.Kill true
        child.WaitForExit()

    child.ExitCode, output.Result

let require (code: int, output: string) : unit =
    if code <> 0 then
        failwith output

let apply (switch: string) (text: string) (number: int, mutant: Mutant) : string =
    let parts = mutant.Place.Split('«', '»')
    let place = String.Concat parts

    if text.Split(place).Length <> 2 then
        failwith $"{mutant.File}.cs has not exactly one place for '{mutant.Name}': {place}"

    let both =
        if parts[1].EndsWith ';' then
            $"if ({switch}.On == {number}) {{ {mutant.By} }} else {{ {parts[1]} }}"
        else
            $"({switch}.On == {number} ? ({mutant.By}) : ({parts[1]}))"

    text.Replace(place, parts[0] + both + parts[2])

/// Builds a mutated copy of a library, and puts it in the place of the original beside a copy of the tests.
let mutate (library: string) : unit =
    let folder = Directory.CreateDirectory($"{room}/{library}").FullName
    let switch = library.Replace(".", "") + "Mutant"

    for file in Directory.GetFiles($"{root}/{library}/src", "*.cs", SearchOption.AllDirectories) do
        let name = Path.GetFileNameWithoutExtension file
        let here = mutants |> List.filter (fun (_, mutant) -> mutant.File = name)
        File.WriteAllText($"{folder}/{name}.cs", List.fold (apply switch) (File.ReadAllText file) here)

    File.WriteAllText(
        $"{folder}/Mutant.cs",
        $"""static class {switch} {{ public static readonly int On = int.Parse(Environment.GetEnvironmentVariable("SWIM_MUTANT")); }}"""
    )

    File.WriteAllText(
        $"{folder}/{library}.csproj",
        $"""<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <Nullable>annotations</Nullable>
    <GenerateAssemblyInfo>false</GenerateAssemblyInfo>
    <RunAnalyzers>false</RunAnalyzers>
    <AllowUnsafeBlocks>true</AllowUnsafeBlocks>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Compile Include="{root}/{library}/obj/Debug/net10.0/Swim.*.cs" />
    <Reference Include="{built}/*.dll" Exclude="{built}/{library}.dll;{built}/*Test*.dll" Private="false" />
  </ItemGroup>
</Project>"""
    )

    require (dotnet 0 [ "build"; folder; "--nodeReuse:false" ])
    File.Copy($"{folder}/bin/Debug/net10.0/{library}.dll", $"{room}/{library}.dll", true)

let test (mutant: int) (classes: string list) : int * string =
    let chosen = classes |> List.collect (fun name -> [ "-class"; $"*.{name}" ])
    dotnet mutant ([ $"{room}/Swim.Host.Tests.dll"; "-noColor"; "-stopOnFail" ] @ chosen)

let survives (number: int, mutant: Mutant) : bool =
    let _, output = test number [ mutant.Rule ]
    let isCaught = output.Contains "[FAIL]"
    let verdict = if isCaught then "caught" else "SURVIVED"
    Console.WriteLine $"%-8s{verdict} %-22s{mutant.File} {mutant.Name}"
    not isCaught

let survivors =
    try
        for file in Directory.GetFiles built do
            File.Copy(file, $"{room}/{Path.GetFileName file}")

        List.iter mutate [ "Swim.Host"; "Swim.Partitioning"; "Swim.ServiceDiscovery" ]

        // A failure proves nothing unless the copy passes without a mistake.
        require (test 0 (mutants |> List.map (fun (_, mutant) -> mutant.Rule) |> List.distinct))
        mutants.AsParallel().Where(survives).ToArray()
    finally
        Directory.Delete(room, true)

printfn $"{mutants.Length - survivors.Length} caught, {survivors.Length} survived"
exit (min 1 survivors.Length)
