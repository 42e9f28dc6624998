namespace Swim.Core

open Swim

/// Describes broken checks in lines of text. The property tests, the simulators, the fuzzer and `swim replay` all print these lines.
[<RequireQualifiedAccess>]
module internal CheckReport =

    /// The rule of a check of `Checks.all` as a sentence, followed by the rule's number.
    let rule<'Id when 'Id: equality> (name: string) : string =
        let check = Checks.all<'Id> |> List.find (fun check -> check.Name = name)
        let _, sentence = CheckSentences.all () |> List.find (fun (other, _) -> other = name)
        sentence + " (" + check.Rule + ")"

    let private listed (words: seq<string>) : string =
        if Seq.isEmpty words then "none" else StepText.listed words

    /// A long list is cut short, so the records that differ from those of `other` come first.
    let private stateLines
        (title: string)
        (rules: Rules<'Id>)
        (state: State<'Id>)
        (other: State<'Id>)
        : string list =
        let isUnchanged (record: MemberRecord<'Id>) : bool =
            MemberTable.tryFind rules.Identities record.Identity other.Members = ValueSome record

        let unchanged, changed = State.allMembers state |> List.ofSeq |> List.partition isUnchanged

        let queued (struct (record: MemberRecord<'Id>, transmissions: int)) : string =
            StepText.record record + " (" + string transmissions + " to send)"

        [
            title
            + ": "
            + string state.Identity
            + " is "
            + string state.Connection
            + " with incarnation "
            + string state.Incarnation
            "  records: " + listed (Seq.map StepText.record (changed @ unchanged))
            "  backlog: " + listed (Seq.map queued (State.updatesBacklog state))
        ]

    /// The records of a state that no step has led to, such as a checkpoint.
    let state (rules: Rules<'Id>) (state: State<'Id>) : string list = stateLines "state" rules state state

    /// The event of a step, the records before and after it, and its effects.
    let step (seen: Observation<'Id>) : string list =
        [
            "event: " + StepText.event seen.Event
            yield! stateLines "before" seen.Rules seen.Before seen.After
            yield! stateLines "after" seen.Rules seen.After seen.Before

            for effect in seen.Effects do
                "effect: " + StepText.effect effect
        ]

    /// The whole report of a step, or an empty string if the step breaks no check.
    let text (seen: Observation<'Id>) : string =
        match Checks.broken seen with
        | [] -> ""
        | names ->
            let rules = names |> List.map (fun name -> "Broken: " + name + ": " + rule<'Id> name)
            String.concat "\n" (rules @ List.map (fun line -> "  " + line) (step seen))
