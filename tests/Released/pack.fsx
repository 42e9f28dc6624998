// Packs the libraries of releases from their commits, into a cache outside the checkout. A release that is in the cache is not packed
// again. The script prints the folder of each release, and its progress on the standard error.
//
//     dotnet fsi tests/Released/pack.fsx               the oldest and the newest release
//     dotnet fsi tests/Released/pack.fsx all
//     dotnet fsi tests/Released/pack.fsx VERSION...
open System
open System.Diagnostics
open System.IO
open System.Text.Json
open System.Text.RegularExpressions
open System.Xml.Linq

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

/// All releases, the oldest first. Numbers are padded to one length, and the final tilde sorts 1.0.0 after 1.0.0-alpha.
let releases: Release list =
    [
        for folder in Directory.GetDirectories __SOURCE_DIRECTORY__ do
            for project in Directory.GetFiles(folder, "*.csproj") do
                {
                    Version = Path.GetFileName folder
                    Commit = (XElement.Load(project).Descendants "ReleasedCommit" |> Seq.exactlyOne).Value
                }
    ]
    |> List.sortBy (fun release -> Regex.Replace(release.Version, "[0-9]+", _.Value.PadLeft(9, '0')) + "~")

let choose (word: string) : Release list =
    match releases |> List.filter (fun release -> word = "all" || word = release.Version) with
    | [] ->
        let versions = String.Join(", ", releases |> List.map _.Version)
        raise (PackingException $"There is no release '{word}'. Write all, or some of these: {versions}.")
    | found -> found

/// Writes a solution filter with those of today's libraries that a checkout has. Early releases had them in other folders.
let writeFilter (checkout: string) : string =
    let today = JsonElement.Parse(File.ReadAllText $"{root}/deploy/Libraries.slnf")

    let projects =
        [
            for project in today.GetProperty("solution").GetProperty("projects").EnumerateArray() do
                let name = project.GetString().Split '\\' |> Array.last

                for path in Directory.GetFiles(checkout, name, SearchOption.AllDirectories) do
                    Path.GetRelativePath(checkout, path)
        ]

    let filter = Path.Combine(checkout, "Released.slnf")
    let solution = {| path = "Swim.sln"; projects = projects |}
    File.WriteAllText(filter, JsonSerializer.Serialize {| solution = solution |})
    filter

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

        run checkout "dotnet" ([ "pack"; writeFilter checkout; "-o"; packages ] @ withoutChecks)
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
    let chosen =
        match List.ofArray fsi.CommandLineArgs[1..] with
        | [] -> [ releases.Head; List.last releases ]
        | words -> List.collect choose words

    let cache =
        run root "dotnet" [ "msbuild"; "Directory.Packages.props"; "-getProperty:ReleaseCache" ]

    for release in chosen do
        let folder = Path.GetFullPath(Path.Combine(cache, release.Version))

        if not (Directory.Exists folder) then
            pack release folder

        printfn $"{folder}"
with PackingException reason ->
    eprintfn $"{reason}"
    exit 1
