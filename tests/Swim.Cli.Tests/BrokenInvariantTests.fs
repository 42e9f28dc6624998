/// A recording whose state breaks an invariant.
module Swim.Cli.Tests.BrokenInvariantTests

open System.IO
open System.Text.Json
open Expecto
open Swim.Cli.Tests.ForgedRecording

let private summaryOf (path: string) : JsonElement =
    JsonDocument.Parse((Tool.run $"replay {path} --until 1 --json").Output).RootElement

/// Changes the first byte of the checkpoint that leads to a state that breaks an invariant.
let private breakCheckpoint (path: string) =
    let whole = File.ReadAllBytes path

    let breaks at =
        File.WriteAllBytes(path, whole)

        forge path (fun entries ->
            List.updateAt 1 (Array.updateAt at (entries[1][at] + 1uy) entries[1]) entries)

        let summary = summaryOf path

        isNull (summary.GetProperty("damage").GetString())
        && summary.GetProperty("broken").GetArrayLength() > 0

    Seq.initInfinite id |> Seq.find breaks |> ignore

let tests =
    Tool.testInFolder
        "a broken invariant is printed with its rule and the records, and JSON has only its name"
    <| fun folder ->
        let path = folder.File "broken.swimrec"
        File.Copy(RecordedCaseTests.fileOf "live-under-loss.swimrec", path)
        breakCheckpoint path
        let first = ((summaryOf path).GetProperty "broken").[0].GetString() |> string
        Expect.isMatch first @"^entry 1, member 0: \w+$" "the entry, the member and the name"

        for arguments in [ ""; " --member 0" ] do
            let printed = Tool.run $"replay {path} --until 1{arguments}"
            Expect.equal printed.Code 1 "a failure"
            Expect.isMatch printed.Output @"\w \w+\.\s+\(R\d+\.\d+\)" "a sentence and the rule's number"
            Expect.stringContains printed.Output "records: " "the records"
