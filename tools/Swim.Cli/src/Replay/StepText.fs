namespace Swim.Cli.Replay

open System
open System.Globalization
open Swim
open Swim.Core

/// The inputs and effects of steps, in words.
[<RequireQualifiedAccess>]
module StepText =

    // A packet can carry hundreds of updates.
    [<Literal>]
    let private MostListed = 12

    let private listed (words: seq<string>) =
        let words = List.ofSeq words
        let shown = words |> List.truncate MostListed |> String.concat ", "
        let more = words.Length - MostListed
        if more > 0 then $"{shown} and {more} more" else shown

    /// A record of a member, as `10.0.0.1:7946#1 Alive 0`: identity, status and incarnation.
    let record (known: MemberRecord<NodeIdentity>) : string =
        if known.HasLeft then
            $"{known.Identity} left"
        elif known.Status = MemberStatus.Down && known.Incarnation = 0us then
            $"{known.Identity} Down"
        else
            $"{known.Identity} {known.Status} {known.Incarnation}"

    let private duration (value: TimeSpan) =
        value.TotalSeconds.ToString("0.######", CultureInfo.InvariantCulture) + " s"

    let private timer (timer: Timer<NodeIdentity>) =
        match timer with
        | ProbeRandomMember _ -> "ProbeRandomMember"
        | SendIndirectProbe(probed, _) -> $"SendIndirectProbe for {probed}"
        | ChangeSuspectToDown(suspect, incarnation, 0, _) ->
            $"ChangeSuspectToDown for {suspect} with incarnation {incarnation}"
        | ChangeSuspectToDown(suspect, incarnation, confirmations, _) ->
            $"ChangeSuspectToDown for {suspect} with incarnation {incarnation} if {confirmations} confirm"
        | PeriodicAnnounce _ -> "PeriodicAnnounce"
        | PeriodicAnnounceDown _ -> "PeriodicAnnounceDown"
        | PeriodicGossip _ -> "PeriodicGossip"
        | RemoveDown(identity, incarnation) -> $"RemoveDown of {identity} at incarnation {incarnation}"
        | RemoveTombstone sequence -> $"RemoveTombstone {sequence}"
        | ResetRenewals -> "ResetRenewals"
        | ResetReminders -> "ResetReminders"
        | SendNack(origin, number) -> $"SendNack {number} to {origin}"
        | AskDown sequence -> $"AskDown {sequence}"
        | SyncDue sequence -> $"SyncDue {sequence}"
        | ForgetEvent(owner, version) -> $"ForgetEvent {version} of {owner}"

    let private message (header: PacketHeader<NodeIdentity>) =
        let number = header.ProbeNumber

        match header.Kind with
        | MessageKind.PingReq -> $"PingReq {number} for {header.Named}"
        | MessageKind.IndirectPing -> $"IndirectPing {number} of {header.Named}"
        | MessageKind.IndirectAck -> $"IndirectAck {number} for {header.Named}"
        | MessageKind.ForwardedAck -> $"ForwardedAck {number} of {header.Named}"
        | kind when header.HasProbeNumber -> $"{kind} {number}"
        | kind -> string kind

    // What a packet carries besides its message.
    let private cargo (packet: Packet<NodeIdentity>) =
        [
            if packet.Channel = PacketChannel.Stream then
                "over a stream"
            if packet.Updates.Count > 0 then
                $"with {listed (Seq.map record packet.Updates)}"
            if packet.Items.Count > 0 then
                $"with {listed (Seq.map string packet.Items)}"
            if packet.Broadcasts.Count > 0 then
                $"with broadcasts of {listed (Seq.map (fun (one: Payload) -> string one.Length) packet.Broadcasts)} bytes"
        ]
        |> List.map (fun part -> ", " + part)
        |> String.concat ""

    /// The input of a step.
    let event (event: Event<NodeIdentity>) : string =
        match event with
        | PacketReceived packet ->
            let header = packet.Header

            $"received {message header} from {header.Source} with incarnation {header.SourceIncarnation}{cargo packet}"
        | TimerFired fired -> $"timer {timer fired}"
        | AnnounceTo destination -> $"asked to announce to {destination}"
        | GossipNow -> "asked to gossip"
        | BroadcastNow -> "asked to broadcast"
        | LeaveCluster -> "asked to leave"
        | ChangeIdentity identity -> $"asked to change its identity to {identity}"
        | ReuseDownIdentity -> "asked to reuse its identity"
        | ApplyMany(updates, disseminate) ->
            let purpose = if disseminate then " and disseminate them" else ""
            $"asked to apply {listed (Seq.map record updates)}{purpose}"
        | HealthObserved isHealthy -> if isHealthy then "its host keeps up again" else "its host runs late"
        | StreamFailed peer -> $"no stream leads to {peer}"
        | PortReportedClosed peer -> $"the port of {peer} is closed"
        | Share(kind, name, content) -> $"asked to share {kind} '{name}' of {content.Length} bytes"
        | ChangeState(StateChange.Fetch, item) -> $"asked to fetch the shared state of {item.Owner}"
        | ChangeState((StateChange.SayAt | StateChange.SayPastLimit | StateChange.SayEvent), item) ->
            $"asked to share {item.Kind} '{item.Key}' of {item.Length} bytes"
        | ChangeState(StateChange.RestateEvent, item) -> $"asked to pass on the event '{item.Key}'"
        | ChangeState(StateChange.RestateMetadata, item) -> $"asked to take the metadata of {item.Owner}"
        | ChangeState(StateChange.Restate, state) ->
            $"asked to take over the key '{state.Key}', or to count its lifetime"
        | ChangeState(_, state) -> $"asked to remove the key '{state.Key}', or to count its lifetime"
        | AnswerEvent(asked, content) -> $"asked to answer {asked} with {content.Length} bytes"
        | BroadcastAccepted(_, payload) -> $"its handler accepted a broadcast of {payload.Length} bytes"
        | BroadcastsHandled -> "its handler answered for all broadcasts"

    let private change (event: SwimEvent<NodeIdentity>) =
        let text hasRecord known = if hasRecord then record known else "unknown"
        let before = text event.HasBefore event.Before
        let after = if event.HasAfter then record event.After else "forgotten"
        $"{event.Kind} ({event.Cause}): {before} -> {after}"

    /// An effect of a step.
    let effect (effect: Effect<NodeIdentity>) : string =
        match effect with
        | Send packet -> $"sends {message packet.Header} to {packet.Header.Destination}{cargo packet}"
        | Schedule(scheduled, after) -> $"schedules {timer scheduled} after {duration after}"
        | Notify raised -> $"raises {change raised}"
        | OfferBroadcast(sender, payload) ->
            $"offers its handler a broadcast of {payload.Length} bytes from {sender}"
        | Deliver item -> $"delivers {item}"
        | Report error -> $"reports {error}"
