/// Every transition of every table, taken in the core; and what they are about.
module Swim.Conformance.TableTests

open Expecto

let private shown = 5

let private replayed (compare: 'Step -> string list) (steps: 'Step list) =
    [
        for step in steps do
            match compare step with
            | [] -> ()
            | differences -> step, differences
    ]

let private report (lineOf: 'Step -> string) (failures: ('Step * string list) list) =
    [
        for step, differences in List.truncate shown failures do
            yield! differences
            $"in {lineOf step}"
    ]
    |> String.concat "\n"

let private replay name compare lineOf (steps: Lazy<'Step list>) =
    testCase $"the core takes every step of {name} as the model does"
    <| fun () ->
        let failures = replayed compare steps.Value
        Expect.isNonEmpty steps.Value "the table has transitions"

        if not failures.IsEmpty then
            failtest
                $"{failures.Length} of {steps.Value.Length} steps differ, such as\n{report lineOf failures}"

let private replayOf (name: string, table: Lazy<Transition list>) = replay name Replay.compare _.Line table

let private replayOfConfirmed =
    replay Tables.confirmed ConfirmedReplay.compare _.Line (lazy ConfirmedTable.read ())

let private print (title: string) (all: string list) (counts: Map<string, int>) =
    let entries =
        [ for name in all -> $"{name} {counts |> Map.tryFind name |> Option.defaultValue 0}" ]

    printfn "%s: %s" title (String.concat ", " entries)

let private countBy (names: Transition -> string list) (steps: Transition list) =
    steps |> Seq.collect names |> Seq.countBy id |> Map.ofSeq

let private stepsOf (downIsFinal: bool) (tables: (string * Lazy<Transition list>) list) =
    tables
    |> List.collect (fun (_, table) -> table.Value)
    |> List.filter (fun step -> step.DownIsFinal = downIsFinal)

let private coverage (order: string) (downIsFinal: bool) tables =
    long testCase $"the tables have steps of every operator and every rule in {order}"
    <| fun () ->
        let steps = stepsOf downIsFinal tables
        let operators = steps |> countBy (fun step -> [ step.Operator ])
        let rules = steps |> countBy Coverage.rulesOf
        print $"%d{steps.Length} steps in {order}, by operator" Coverage.operators operators
        print "by rule" (Coverage.rules downIsFinal) rules
        Expect.containsAll (List.ofSeq operators.Keys) Coverage.operators "each operator"
        Expect.isEmpty (List.except Coverage.operators (List.ofSeq operators.Keys)) "no other operator"
        Expect.containsAll (List.ofSeq rules.Keys) (Coverage.rules downIsFinal) "each rule"
        Expect.isGreaterThanOrEqual steps.Length 40_000 "steps in all"

let private parity tables =
    long testCase "every situation of the tables of foca's order is also in those of the shipped order"
    <| fun () ->
        let situations downIsFinal = stepsOf downIsFinal tables |> Seq.collect Coverage.situationsOf |> Set
        let missing = situations true - situations false
        Expect.equal (List.ofSeq missing) [] "situations that the shipped order lacks"

let tests tables =
    testList
        "Transitions"
        [
            yield! List.map replayOf tables
            replayOfConfirmed
            replay CrashReplay.table CrashReplay.compare _.Line (lazy CrashReplay.read ())
            coverage "the shipped order" false tables
            coverage "foca's order" true tables
            parity tables
        ]
