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

let private countBy (names: Transition -> string list) (tables: (string * Lazy<Transition list>) list) =
    tables
    |> Seq.collect (fun (_, table) -> table.Value)
    |> Seq.collect names
    |> Seq.countBy id
    |> Map.ofSeq

let private coverage (tables: (string * Lazy<Transition list>) list) =
    long testCase "the tables have steps of every operator and every rule of the model"
    <| fun () ->
        let operators = tables |> countBy (fun step -> [ step.Operator ])
        let rules = tables |> countBy Coverage.rulesOf
        let sizes = Map.ofList [ for name, table in tables -> name, table.Value.Length ]
        print "Steps compared" (List.map fst tables) sizes
        print "by operator" Coverage.operators operators
        print "by rule" Coverage.rules rules
        Expect.containsAll (List.ofSeq operators.Keys) Coverage.operators "each operator"
        Expect.isEmpty (List.except Coverage.operators (List.ofSeq operators.Keys)) "no other operator"
        Expect.containsAll (List.ofSeq rules.Keys) Coverage.rules "each rule"

        Expect.isGreaterThanOrEqual
            (tables |> List.sumBy (fun (_, table) -> table.Value.Length))
            10_000
            "steps in all"

let tests tables =
    testList "Transitions" [ yield! List.map replayOf tables; replayOfConfirmed; coverage tables ]
