namespace Swim.Cli.Why

open System
open System.Collections.Generic
open System.Net
open System.Threading
open System.Threading.Tasks
open Swim
open Swim.AspNetCore
open Swim.Cli
open Swim.Cli.Replay
open Swim.Host

/// What members noticed, from running agents and from recordings.
[<RequireQualifiedAccess>]
module Evidence =

    /// The answer of an agent about that member, with the evidence and the hints in it; the reason if it cannot be asked.
    let internal ofAgentAsync
        (url: string)
        (member': IPEndPoint)
        (stop: CancellationToken)
        : Task<Result<WhyView * SwimEvidence list * SwimHint list, string>> =
        let read (view: WhyView) =
            view, List.ofSeq (Why.EvidenceOf view), List.ofSeq (Why.HintsOf(view, member'))

        AgentInquiry.askAsync url $"why/{member'}" read stop

    /// What the members of a recording noticed, by taking each of their steps again.
    let ofRecording (path: string) : SwimEvidence list =
        use replay = new CheckedReplay(path, None)

        let started =
            match replay.Header with
            | Some header -> DateTimeOffset.UnixEpoch.AddMicroseconds(float header.StartedAt)
            | None -> DateTimeOffset.UnixEpoch

        let ofEntry (replayed: ReplayedEntry) =
            match replayed.Step with
            | Some step ->
                let event = step.Entry.Event
                let time = started.AddMicroseconds(float replayed.Entry.Microseconds)

                Swim.Core.Evidence.ofStep step.Rules step.Before &event step.After step.Effects
                |> List.map (fun found -> SwimEvidence.Of(time, step.After.Identity, found))
            | None -> []

        let found =
            List.unfold (fun () -> replay.Next() |> Option.map (fun next -> ofEntry next, ())) ()
            |> List.concat

        match replay.Damage with
        | Some damage when replay.Header.IsNone && replay.Entries = 0L ->
            Fail.usage $"{damage}; type --recording with a file that swim agent --record wrote"
        | Some damage -> Prose.printError $"{damage}; what came before is taken"
        | None -> ()

        found

    /// How far apart the clocks of a running member and of its own recording may be.
    let private tolerance = TimeSpan.FromSeconds 1.0

    /// Evidence of several sources in order of time. Two of them may know the same, such as a member and its own
    /// recording: each piece counts once.
    let join (evidence: SwimEvidence list) : SwimEvidence list =
        let last = Dictionary()

        evidence
        |> List.sortBy _.Time
        |> List.filter (fun piece ->
            let key =
                struct (piece.Observer,
                        piece.Kind,
                        piece.Member,
                        piece.Previous,
                        piece.Incarnation,
                        piece.ProbeNumber,
                        Seq.tryHead piece.Witnesses)

            let isKnown =
                match last.TryGetValue key with
                | true, (time: DateTimeOffset) -> piece.Time - time < tolerance
                | _ -> false

            last[key] <- piece.Time
            not isKnown)
