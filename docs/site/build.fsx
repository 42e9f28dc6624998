// The steps of docs/build. docfx does not read the repository itself, but a prepared copy in artifacts/site-input, so that
// the pages need nothing that only docfx understands. The paths in docfx.json are relative to that copy.
#load "Files.fsx" "Pages.fsx" "Reference.fsx" "Output.fsx"

open System.Diagnostics
open System.IO
open Files

let stopAt (faults: string list) =
    if not faults.IsEmpty then
        faults |> List.distinct |> List.iter (eprintfn "docs/build: %s")
        exit 1

let docfx (command: string) =
    printfn $"Running docfx {command}"

    let arguments =
        [ "docfx"; command; $"{work}/docfx.json"; "--warningsAsErrors"; "--logLevel"; "warning" ]

    if Process.Run(ProcessStartInfo("dotnet", arguments, WorkingDirectory = root)).ExitCode <> 0 then
        stopAt
            [
                $"docfx {command} failed. Its messages name the copies of the pages in {relative root work}/pages."
            ]

for folder in [ work; site ] do
    if Directory.Exists folder then
        Directory.Delete(folder, recursive = true)

for file in [ "docfx.json"; "filter.yml"; "template/public/main.css"; "template/public/main.js" ] do
    copy $"{__SOURCE_DIRECTORY__}/{file}" $"{work}/{file}"

stopAt (Pages.prepare () @ Reference.prepare ())
docfx "metadata"
Reference.arrange ()
docfx "build"
Output.complete ()
stopAt (Output.check ())
printfn $"The site is in {relative root site}."
