namespace Swim.Conformance

open Swim
open Swim.Core

/// The sizes that `tla/membership/TraceMapping.tla` takes from the configuration of a default member.
type TraceSettings =
    {
        Fanout: int
        Confirmations: int
        /// The number of probe periods that the shortest suspicion lasts. A roll call, which tells whether this member is cut off, lasts as long (R14.7).
        Rounds: int
        /// The most rounds that a roll call can need (R14.10, R14.11), which is the number of probe periods of the longest suspicion.
        Patience: int
    }

/// The progress of a suspicion (R14.2).
type TracedSuspicion = { Suspect: ModelId; Votes: int; Wanted: int; Pending: int }

/// What the line of a default member shows of its state, in addition to a `ModelState`.
type ExtraState =
    {
        /// The members that are Down in our view alone (R14.2).
        Alone: ModelId list
        Suspicions: TracedSuspicion list
        /// The round of the roll call, or 0 (R14.7).
        Round: int
        HasContact: bool
        /// The addresses that are in poor health, which may include ours (R14.3).
        Poor: int list
        /// The members that have answered a probe (R18.4).
        Proven: ModelId list
    }

/// Reads from the core what only the traces of default members have. Nothing here judges a step, because that is the job
/// of `tla/membership/TraceMapping.tla`.
[<RequireQualifiedAccess>]
module TraceExtras =

    /// The settings of a default member, or none if Down is final.
    let settingsOf (config: SwimConfig) : TraceSettings option =
        let needed =
            [
                "MaxLocalHealth", config.MaxLocalHealth > 0
                "SuspicionConfirmations", config.SuspicionConfirmations > 0
                "AccountableAccusers", config.AccountableAccusers
                "NotifyDownMembers", config.NotifyDownMembers
                "NotifySuspects", config.NotifySuspects
                "Syncs", config.Syncs
                "PeriodicAnnounceToDown", config.PeriodicAnnounceToDown.HasValue
                "PeriodicGossip", config.PeriodicGossip.HasValue
            ]

        match needed |> List.tryFind (snd >> not) with
        | _ when config.DownIsFinal -> None
        | Some(name, _) ->
            failwith $"The model cannot follow a member with {name} off. Use the preset Lan, Wan or Local."
        | None ->
            Some
                {
                    Fanout = config.IndirectProbes
                    Confirmations = config.SuspicionConfirmations
                    Rounds = int (ceil (config.SuspectToDownAfter / config.ProbePeriod))
                    Patience =
                        int (
                            ceil (
                                config.SuspectToDownAfter * float config.MaxSuspicionFactor
                                / config.ProbePeriod
                            )
                        )
                }

    /// The lists are sorted, so that a line does not depend on the order of the table.
    let stateOf (name: 'Id -> ModelId) (state: State<'Id>) : ExtraState =
        let rows =
            List.init state.Members.Count (fun position -> state.Members.Rows[position])
            |> List.sortBy (fun row -> name row.Identity)

        let those (isChosen: Row<'Id> -> bool) : ModelId list =
            rows |> List.filter isChosen |> List.map (fun row -> name row.Identity)

        {
            Alone = those _.Remarks.IsOurViewAlone
            Suspicions =
                [
                    for row in rows do
                        if not (isNull row.Suspicion) then
                            {
                                Suspect = name row.Identity
                                Votes = row.Suspicion.Confirmations
                                Wanted = row.Suspicion.Wanted
                                Pending = row.Suspicion.Pending
                            }
                ]
            Round = state.RollCall.Round
            HasContact = state.RollCall.Contact.IsSome
            Poor =
                [
                    if state.Health.Score >= LocalHealth.PoorScore then
                        (name state.Identity).Address
                    for other in those (fun row -> int row.Health >= LocalHealth.PoorScore) do
                        other.Address
                ]
            Proven = those _.Remarks.HasAnswered
        }

    /// The message of a packet. The model treats a request for shared items like the items themselves.
    let messageOf (kind: MessageKind) : string =
        match kind with
        | MessageKind.ItemRequest -> "items"
        | other -> other.ToString().ToLowerInvariant()

    /// The events about records and incarnations that are not among the notes of `tla/membership/Swim.tla`.
    let changesOf (name: 'Id -> ModelId) (effects: Effect<'Id> seq) : (string * ModelId * int) list =
        let changeOf (event: SwimEvent<'Id>) : (string * MemberRecord<'Id>) option =
            match event.Kind with
            | SwimEventKind.MemberSuspected -> Some("suspected", event.After)
            | SwimEventKind.MemberRefuted -> Some("refuted", event.After)
            | SwimEventKind.MemberUpdated -> Some("updated", event.After)
            | SwimEventKind.MemberForgotten -> Some("forgotten", event.Before)
            | SwimEventKind.SelfRefuted -> Some("selfrefuted", event.After)
            | _ -> None

        effects
        |> Seq.choose (function
            | Notify event -> changeOf event
            | _ -> None)
        |> Seq.map (fun (kind, record) -> kind, name record.Identity, int record.Incarnation)
        |> List.ofSeq
