// Prints the slowest classes, the failures and the sum of the results in a folder. It adds the arguments of .ci/run that repeat the
// failures to a file, one in each line.
//
//     dotnet fsi tests/Results/print.fsx FOLDER FILE
#load "Report.fsx"

open System.IO
open Swim.Results

match fsi.CommandLineArgs with
| [| _; folder; file |] ->
    let list = File.ReadAllLines $"{__SOURCE_DIRECTORY__}/../../.ci/skipped-tests.txt"
    let allowed = Report.readAllowedSkips (List.ofArray list)
    let results = Report.read folder
    Report.lines allowed results |> List.iter (printfn "%s")
    File.AppendAllLines(file, Report.repetition allowed results)
| _ ->
    eprintfn "usage: dotnet fsi tests/Results/print.fsx FOLDER FILE"
    exit 2
