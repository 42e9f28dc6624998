/// Recordings of members that had earlier rules.
module Swim.Cli.Tests.RuleChangeTests

open System.IO
open System.Text.Json
open Expecto
open Swim.Cli
open Swim.Cli.Replay
open Swim.Cli.Tests.ForgedRecording

let private changes: RuleChange list =
    [
        { Rule = "R7.3"; LastRelease = "1.2.0"; Change = "More helpers are asked." }
        { Rule = "R8.2"; LastRelease = "1.1.9"; Change = "Gossip is rarer." }
    ]

/// Runs `swim replay` as a version would in which these rules changed.
let private replayWith (changes: RuleChange list) (input: string) (words: string list) : Tool.Printed =
    Tool.capture input (fun () ->
        try
            match CommandLine.read ("replay" :: words) with
            | RunReplay arguments -> ReplayCommand.run changes arguments
            | _ -> ExitCode.misused
        with error ->
            Fail.report error)

let private replay: string list -> Tool.Printed = replayWith changes ""

let private flip (payload: byte[]) =
    let at = digestAt payload
    payload |> Array.mapi (fun index one -> if index = at then one ^^^ 1uy else one)

/// What a forged recording has: steps as today's rules take them, then some that are of another rule, then a checkpoint and
/// steps as today's rules take them.
type private Forged =
    {
        Path: string
        /// The number of its entries, without the header.
        Entries: int
        /// How many steps are of another rule, or follow one.
        Earlier: int
        /// The number of the first of them.
        First: int
    }

let private forged (folder: Tool.Folder) (version: string) : Forged =
    let path = folder.File "old.swimrec"
    File.Copy(RecordedCaseTests.fileOf "live-under-loss.swimrec", path)
    let mutable made = { Path = path; Entries = 0; Earlier = 0; First = 0 }

    forge path (fun entries ->
        let first = entries.Length / 2
        let early, late = List.splitAt first entries
        // Only the first differs. What follows could come out as recorded by chance.
        let late = flip late.Head :: late.Tail
        let whole = withVersion version early.Head :: early.Tail @ late @ again entries
        let earlier = late |> List.filter isStep |> List.length
        made <- { made with Entries = whole.Length - 1; Earlier = earlier; First = first }
        whole)

    made

let private json (printed: Tool.Printed) = JsonDocument.Parse(printed.Output).RootElement

let private number (name: string) (element: JsonElement) = element.GetProperty(name).GetInt32()

let private testForged name version test =
    Tool.testInFolder name <| fun folder -> test folder (forged folder version)

let private summaryTests =
    [
        testForged
            "steps that differ by a rule that changed since are passed over up to the next checkpoint, and that is no failure"
            "1.2.0"
        <| fun _ forged ->
            let printed = replay [ forged.Path ]
            Expect.equal (printed.Code, printed.Error) (0, "") "no failure"

            printed.Shows "\nrules that changed since version 1.2.0: 1\n  R7.3: More helpers are asked.\n"

            Expect.stringContains printed.Output $"by the earlier rules: {forged.Earlier}\n" "how many steps"
            Expect.stringContains printed.Output "\nevery other step is as recorded\n" "the others"

            let summary = replay [ forged.Path; "--json" ] |> json
            Expect.isTrue (summary.GetProperty("ok").GetBoolean()) "ok"
            Expect.equal (number "entries" summary) forged.Entries "it is read to its end"
            Expect.equal (number "steps_passed_over" summary) forged.Earlier "only up to the checkpoint"

            Expect.equal
                (number "steps_passed_over" (summary.GetProperty "members").[0])
                forged.Earlier
                "whose"

            Expect.equal ((summary.GetProperty "differences").GetArrayLength()) 0 "no difference"
            Expect.equal ((summary.GetProperty "broken").GetArrayLength()) 0 "nothing broken"
            let rule = (summary.GetProperty "rules_changed").[0]
            Expect.equal (rule.GetProperty("rule").GetString()) "R7.3" "the rule"
            Expect.equal (rule.GetProperty("last_release").GetString()) "1.2.0" "until when"
            Expect.equal (rule.GetProperty("change").GetString()) "More helpers are asked." "what changed"

        testForged "the comparison continues at the checkpoint behind steps that were passed over" "1.2.0"
        <| fun _ forged ->
            forge forged.Path (fun entries ->
                let last = List.findIndexBack isStep entries
                entries |> List.mapi (fun index entry -> if index = last then flip entry else entry))

            let summary = replay [ forged.Path; "--json" ] |> json
            Expect.equal (number "steps_passed_over" summary) (forged.Earlier + 1) "the last step, too"

        for version in [ "1.2.1-alpha.0.1"; "1.10.0"; "unknown" ] do
            testForged $"a step that differs in a recording of version {version} is a difference" version
            <| fun _ forged ->
                let printed = replay [ forged.Path; "--json" ]
                Expect.equal printed.Code 1 "a failure"
                let summary = json printed
                Expect.equal (number "steps_passed_over" summary) 0 "nothing is passed over"
                Expect.equal ((summary.GetProperty "rules_changed").GetArrayLength()) 0 "no rule"
                let first = (summary.GetProperty "differences").[0].GetString() |> string
                Expect.stringStarts first $"entry {forged.First}, member 0, " "which"
    ]

/// Changes the first byte of the checkpoint that leads to a state that breaks an invariant.
let private breakCheckpoint (path: string) =
    let whole = File.ReadAllBytes path

    let breaks at =
        File.WriteAllBytes(path, whole)

        forge path (fun entries ->
            List.updateAt 1 (Array.updateAt at (entries[1][at] + 1uy) entries[1]) entries)

        let summary = replayWith [] "" [ path; "--until"; "1"; "--json" ] |> json

        isNull (summary.GetProperty("damage").GetString())
        && summary.GetProperty("broken").GetArrayLength() > 0

    Seq.initInfinite id |> Seq.find breaks |> ignore

let private checkpointTests =
    [
        testForged
            "a broken invariant is printed with its rule and the records, and JSON has only its name"
            "1.2.0"
        <| fun _ forged ->
            breakCheckpoint forged.Path
            let run (arguments: string list) = replayWith [] "" (forged.Path :: "--until" :: "1" :: arguments)
            let first = ((json (run [ "--json" ])).GetProperty "broken").[0].GetString() |> string
            Expect.isMatch first @"^entry 1, member 0: \w+$" "as in earlier releases"

            for arguments in [ []; [ "--member"; "0" ] ] do
                let printed = (run arguments).Output
                Expect.isMatch printed @"\w \w+\.\s+\(R\d+\.\d+\)" "a sentence and the rule's number"
                Expect.stringContains printed "records: " "the records"

        testForged
            "a checkpoint to which today's rules never lead is passed over, if a rule changed since"
            "1.2.0"
        <| fun _ forged ->
            breakCheckpoint forged.Path
            Expect.equal (replayWith [] "" [ forged.Path ]).Code 1 "a failure if no rule changed"
            let printed = replay [ forged.Path; "--json" ]
            Expect.equal (printed.Code, printed.Error) (0, "") "no failure"
            let summary = json printed
            Expect.equal ((summary.GetProperty "broken").GetArrayLength()) 0 "nothing broken"
            // The checkpoint itself is no step.
            let steps = forged.First - 2 + forged.Earlier
            Expect.equal (number "steps_passed_over" summary) steps "all up to the next checkpoint"
    ]

let private timelineTests =
    [
        testForged "the timeline shows what was passed over, and why" "1.2.0"
        <| fun _ forged ->
            let entries =
                (replay [ forged.Path; "--member"; "0"; "--json" ]).Lines
                |> List.map (fun line -> JsonDocument.Parse(line).RootElement)

            let reasons =
                entries
                |> List.choose (fun entry -> Option.ofObj (entry.GetProperty("passed_over").GetString()))

            Expect.equal entries.Length forged.Entries "every entry"
            Expect.stringStarts reasons.Head $"entry {forged.First}, member 0, " "the first that differs"
            Expect.stringEnds reasons[1] $" since entry {forged.First}" "the others follow from it"

            let stepped = replayWith changes $"{forged.First}\nq\n" [ forged.Path; "--step" ]
            Expect.equal stepped.Code 0 "no failure"

            stepped.Shows $"    ~ passed over, as a rule changed since: entry {forged.First}, "

        testForged "a case for the suite leaves out what was passed over" "1.2.0"
        <| fun folder forged ->
            let case = folder.File "case.swimrec"
            Expect.equal (replay [ forged.Path; "--to-test"; case ]).Code 0 "written"
            let summary = Tool.succeed $"replay {case} --json" |> json
            Expect.isLessThan (number "entries" summary) forged.Entries "without them"
            Expect.equal (number "steps_passed_over" summary) 0 "all of it is compared"

        testForged "swim why says that steps which were passed over tell nothing" "1.2.0"
        <| fun _ forged ->
            let printed =
                Tool.capture "" (fun () ->
                    Why.Evidence.ofRecording changes forged.Path |> ignore
                    ExitCode.success)

            Expect.stringStarts printed.Error $"old.swimrec has {forged.Earlier} steps by rules" "how many"
    ]

let private versionTests =
    [
        testCase "versions have the order of SemVer, without their build metadata"
        <| fun () ->
            let ordered =
                [
                    "0.1.0-alpha.0.297"
                    "0.1.0-alpha.0.1000"
                    "0.1.0-alpha.1"
                    "0.1.0-alpha.beta"
                    "0.1.0-beta"
                    "0.1.0-beta.2"
                    "0.1.0"
                    "0.2.0"
                    "0.10.0-rc.1"
                    "0.10.0"
                    "1.0.0"
                ]

            for left, version in List.indexed ordered do
                for right, last in List.indexed ordered do
                    Expect.equal
                        (ReleaseVersion.isUpTo last $"{version}+build.9")
                        (left <= right)
                        $"{version} and {last}"

        testCase "every change of a rule names a release"
        <| fun () ->
            for change in RuleChanges.all do
                Expect.isTrue
                    (ReleaseVersion.isValid change.LastRelease)
                    $"{change.Rule}: {change.LastRelease}"
    ]

let tests =
    testList "replay, rules that changed" (summaryTests @ checkpointTests @ timelineTests @ versionTests)
