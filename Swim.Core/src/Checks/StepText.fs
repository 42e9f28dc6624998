namespace Swim.Core

open System
open System.Globalization
open Swim

/// The inputs and effects of steps, in words. It concatenates, because F# formats an interpolated string by reflection.
[<RequireQualifiedAccess>]
module internal StepText =

    // A packet can carry hundreds of updates.
    [<Literal>]
    let private MostListed = 12

    let listed (words: seq<string>) =
        let words = List.ofSeq words
        let shown = words |> List.truncate MostListed |> String.concat ", "
        let more = words.Length - MostListed
        if more > 0 then shown + " and " + string more + " more" else shown

    /// A record of a member, as `10.0.0.1:7946#1 Alive 0`: identity, status and incarnation.
    let record (known: MemberRecord<'Id>) : string =
        if known.HasLeft then
            string known.Identity + " left"
        elif known.Status = MemberStatus.Down && known.Incarnation = 0us then
            string known.Identity + " Down"
        else
            string known.Identity + " " + string known.Status + " " + string known.Incarnation

    let private duration (value: TimeSpan) =
        value.TotalSeconds.ToString("0.######", CultureInfo.InvariantCulture) + " s"

    let private timer (timer: Timer<'Id>) =
        match timer with
        | ProbeRandomMember _ -> "ProbeRandomMember"
        | SendIndirectProbe(probed, _) -> "SendIndirectProbe for " + string probed
        | ChangeSuspectToDown(suspect, incarnation, 0, _) ->
            "ChangeSuspectToDown for " + string suspect + " with incarnation " + string incarnation
        | ChangeSuspectToDown(suspect, incarnation, confirmations, _) ->
            "ChangeSuspectToDown for "
            + string suspect
            + " with incarnation "
            + string incarnation
            + " if "
            + string confirmations
            + " confirm"
        | PeriodicAnnounce _ -> "PeriodicAnnounce"
        | PeriodicAnnounceDown _ -> "PeriodicAnnounceDown"
        | PeriodicGossip _ -> "PeriodicGossip"
        | RemoveDown(identity, incarnation) ->
            "RemoveDown of " + string identity + " at incarnation " + string incarnation
        | RemoveTombstone sequence -> "RemoveTombstone " + string sequence
        | ResetRenewals -> "ResetRenewals"
        | ResetReminders -> "ResetReminders"
        | SendNack(origin, number) -> "SendNack " + string number + " to " + string origin
        | AskDown sequence -> "AskDown " + string sequence
        | SyncDue sequence -> "SyncDue " + string sequence
        | ForgetEvent(owner, version) -> "ForgetEvent " + string version + " of " + string owner

    let private message (header: PacketHeader<'Id>) =
        let number = header.ProbeNumber

        match header.Kind with
        | MessageKind.PingReq -> "PingReq " + string number + " for " + string header.Named
        | MessageKind.IndirectPing -> "IndirectPing " + string number + " of " + string header.Named
        | MessageKind.IndirectAck -> "IndirectAck " + string number + " for " + string header.Named
        | MessageKind.ForwardedAck -> "ForwardedAck " + string number + " of " + string header.Named
        | kind when header.HasProbeNumber -> string kind + " " + string number
        | kind -> string kind

    // What a packet carries besides its message.
    let private cargo (packet: Packet<'Id>) =
        [
            if packet.Channel = PacketChannel.Stream then
                "over a stream"
            if packet.Updates.Count > 0 then
                "with " + listed (Seq.map record packet.Updates)
            if packet.Items.Count > 0 then
                "with " + listed (Seq.map string packet.Items)
            if packet.Broadcasts.Count > 0 then
                "with broadcasts of "
                + listed (Seq.map (fun (one: Payload) -> string one.Length) packet.Broadcasts)
                + " bytes"
        ]
        |> List.map (fun part -> ", " + part)
        |> String.concat ""

    /// The input of a step.
    let event (event: Event<'Id>) : string =
        match event with
        | PacketReceived packet ->
            let header = packet.Header

            "received "
            + message header
            + " from "
            + string header.Source
            + " with incarnation "
            + string header.SourceIncarnation
            + cargo packet
        | TimerFired fired -> "timer " + timer fired
        | AnnounceTo destination -> "asked to announce to " + string destination
        | GossipNow -> "asked to gossip"
        | BroadcastNow -> "asked to broadcast"
        | LeaveCluster -> "asked to leave"
        | ChangeIdentity identity -> "asked to change its identity to " + string identity
        | ReuseDownIdentity -> "asked to reuse its identity"
        | ApplyMany(updates, disseminate) ->
            let purpose = if disseminate then " and disseminate them" else ""
            "asked to apply " + listed (Seq.map record updates) + purpose
        | HealthObserved isHealthy -> if isHealthy then "its host keeps up again" else "its host runs late"
        | StreamFailed peer -> "no stream leads to " + string peer
        | PortReportedClosed peer -> "the port of " + string peer + " is closed"
        | CrashSuspected peer -> "the connection to " + string peer + " has ended, and its ports are closed"
        | PassOnNews -> "asked to pass on its news"
        | Share(kind, name, content) ->
            "asked to share " + string kind + " '" + name + "' of " + string content.Length + " bytes"
        | ChangeState(StateChange.Fetch, item) -> "asked to fetch the shared state of " + string item.Owner
        | ChangeState((StateChange.SayAt | StateChange.SayPastLimit | StateChange.SayEvent), item) ->
            "asked to share "
            + string item.Kind
            + " '"
            + item.Key
            + "' of "
            + string item.Length
            + " bytes"
        | ChangeState(StateChange.RestateEvent, item) -> "asked to pass on the event '" + item.Key + "'"
        | ChangeState(StateChange.RestateMetadata, item) ->
            "asked to take the metadata of " + string item.Owner
        | ChangeState(StateChange.Restate, state) ->
            "asked to take over the key '" + state.Key + "', or to count its lifetime"
        | ChangeState(_, state) -> "asked to remove the key '" + state.Key + "', or to count its lifetime"
        | AnswerEvent(asked, content) ->
            "asked to answer " + string asked + " with " + string content.Length + " bytes"
        | BroadcastAccepted(_, payload) ->
            "its handler accepted a broadcast of " + string payload.Length + " bytes"
        | BroadcastsHandled -> "its handler answered for all broadcasts"

    let private change (event: SwimEvent<'Id>) =
        let text hasRecord known = if hasRecord then record known else "unknown"
        let before = text event.HasBefore event.Before
        let after = if event.HasAfter then record event.After else "forgotten"
        string event.Kind + " (" + string event.Cause + "): " + before + " -> " + after

    /// An effect of a step.
    let effect (effect: Effect<'Id>) : string =
        match effect with
        | Send packet ->
            "sends "
            + message packet.Header
            + " to "
            + string packet.Header.Destination
            + cargo packet
        | Schedule(scheduled, after) -> "schedules " + timer scheduled + " after " + duration after
        | Notify raised -> "raises " + change raised
        | OfferBroadcast(sender, payload) ->
            "offers its handler a broadcast of "
            + string payload.Length
            + " bytes from "
            + string sender
        | Deliver item -> "delivers " + string item
        | Report error -> "reports " + string error
