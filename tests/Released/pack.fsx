// Packs the libraries of the previous release from its commit into a cache outside the checkout, unless they are in that cache already.
// The script prints the folder of the packages, and its progress on the standard error. Directory.Packages.props names the release.
//
//     dotnet fsi tests/Released/pack.fsx
open System
open System.Diagnostics
open System.IO
open System.Text.Json

type Release = { Version: string; Commit: string }

exception PackingException of reason: string

let root: string = Path.GetFullPath $"{__SOURCE_DIRECTORY__}/../.."

/// Runs a program, and returns its exit code and all that it printed.
let tryRun (folder: string) (program: string) (arguments: string list) : int * string =
    let start = ProcessStartInfo(program, arguments, WorkingDirectory = folder)
    start.RedirectStandardOutput <- true
    start.RedirectStandardError <- true
    start.Environment["CI"] <- "true"
    start.Environment["MSBUILDDISABLENODEREUSE"] <- "1"
    use child = Process.Start start
    let errors = child.StandardError.ReadToEndAsync()
    let output = child.StandardOutput.ReadToEnd()
    child.WaitForExit()
    child.ExitCode, (output + errors.Result).Trim()

let run (folder: string) (program: string) (arguments: string list) : string =
    match tryRun folder program arguments with
    | 0, output -> output
    | _, output -> raise (PackingException $"{output}\n'{program} {String.Join(' ', arguments)}' failed.")

/// Git makes its objects read-only, and Windows deletes no such file.
let delete (folder: string) : unit =
    for file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories) do
        File.SetAttributes(file, FileAttributes.Normal)

    Directory.Delete(folder, true)

/// A release gets its version from the history, so a shallow clone would give it another one.
let requireHistory (release: Release) : unit =
    let shallow = tryRun root "git" [ "rev-parse"; "--is-shallow-repository" ]
    let found, _ = tryRun root "git" [ "cat-file"; "-e"; release.Commit ]

    if shallow <> (0, "false") || found <> 0 then
        let advice = "Use 'git clone', or 'git fetch --unshallow' in a shallow clone."
        raise (PackingException $"{release.Version} needs commit {release.Commit} and its history. {advice}")

/// The folder of a release appears only when it is complete, so an interrupted run or a second one at the same time does no harm.
let pack (release: Release) (folder: string) : unit =
    requireHistory release
    eprintfn $"Packing {release.Version} from commit {release.Commit[..7]}, which takes a few minutes."

    let rooms =
        Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName folder, "unfinished"))

    // A run that was interrupted has left its checkout behind.
    for earlier in rooms.GetDirectories() do
        if earlier.LastWriteTimeUtc < DateTime.UtcNow.AddDays -1.0 then
            delete earlier.FullName

    let room = rooms.CreateSubdirectory($"{Guid.NewGuid():N}").FullName
    let checkout, packages = Path.Combine(room, "checkout"), Path.Combine(room, "packages")

    // The release has passed its checks. A later SDK can have more warnings, and they must not stop it now.
    let withoutChecks =
        [ "RunAnalyzers"; "EnablePackageValidation"; "TreatWarningsAsErrors"; "IncludeSymbols" ]
        |> List.map (fun property -> $"-p:{property}=false")

    try
        run room "git" [ "clone"; "--quiet"; "--shared"; "--no-checkout"; root; checkout ]
        |> ignore

        run checkout "git" [ "checkout"; "--quiet"; release.Commit ] |> ignore

        run checkout "dotnet" ([ "pack"; "deploy/Libraries.slnf"; "-o"; packages ] @ withoutChecks)
        |> ignore

        if not (File.Exists $"{packages}/Swim.Host.{release.Version}.nupkg") then
            raise (PackingException $"Commit {release.Commit} does not have the version {release.Version}.")

        try
            Directory.Move(packages, folder)
        with :? IOException when Directory.Exists folder ->
            ()
    finally
        delete room

try
    let query = "-getProperty:ReleasedVersion,ReleasedCommit,ReleasedPackages"
    let answer = run root "dotnet" [ "msbuild"; "Directory.Packages.props"; query ]
    let properties = JsonElement.Parse(answer).GetProperty "Properties"

    let property (name: string) : string = properties.GetProperty(name).GetString()

    let folder = Path.GetFullPath(property "ReleasedPackages")

    if not (Directory.Exists folder) then
        let release = { Version = property "ReleasedVersion"; Commit = property "ReleasedCommit" }

        pack release folder

    printfn $"{folder}"
with PackingException reason ->
    eprintfn $"{reason}"
    exit 1
