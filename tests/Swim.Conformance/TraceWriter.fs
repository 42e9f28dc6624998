namespace Swim.Conformance

open System
open System.Collections.Generic
open System.IO
open System.Text.Json
open Swim
open Swim.Core

/// Writes the steps of members as JSON Lines, and remembers which timers are pending.
[<Sealed>]
type TraceWriter<'Id when 'Id: equality>(output: Stream, name: 'Id -> ModelId) =

    let json = new Utf8JsonWriter(output)
    // The number of pending timers for each suspicion and each removal of each member.
    let suspicions = Dictionary<int, Dictionary<int * int * int, int>>()
    let removals = Dictionary<int, Dictionary<int * int * int, int>>()
    // The state in the last line of each default member. Members whose Down is final have no entry.
    let defaults = Dictionary<int, ModelState * ExtraState>()
    let mutable lines = 0

    let count (table: Dictionary<'Key, int>) (change: int) (key: 'Key) =
        let now =
            match table.TryGetValue key with
            | true, count -> count + change
            | _ -> change

        if now > 0 then table[key] <- now else table.Remove key |> ignore

    let writeId (id: ModelId) =
        json.WriteStartArray()
        json.WriteStringValue(string id.Address)
        json.WriteNumberValue id.Generation
        json.WriteEndArray()

    let writeTimer (address: int) (rest: int list) =
        json.WriteStartArray()
        json.WriteStringValue(string address)
        List.iter (fun (number: int) -> json.WriteNumberValue number) rest
        json.WriteEndArray()

    let writeArray (property: string) (items: 'T seq) (write: 'T -> unit) =
        json.WriteStartArray property
        Seq.iter write items
        json.WriteEndArray()

    let writeRecords (property: string) (records: ModelRecords) =
        json.WriteStartObject property

        for KeyValue(address, record) in records do
            json.WriteStartArray(string address)
            json.WriteNumberValue record.Generation
            json.WriteNumberValue record.Incarnation
            json.WriteStringValue record.Status
            json.WriteEndArray()

        json.WriteEndObject()

    let writePacket (isDefault: bool) (packet: Packet<'Id>) =
        let model = Abstraction.packetOf name packet
        json.WriteStartObject()

        if isDefault then
            json.WriteString("k", TraceExtras.messageOf packet.Header.Kind)
            json.WriteNumber("n", packet.Header.ProbeNumber)
        else
            json.WriteString("k", model.Kind)

        json.WritePropertyName "src"
        writeId model.Source
        json.WriteNumber("si", model.SourceIncarnation)
        json.WritePropertyName "dst"
        writeId model.Destination
        json.WritePropertyName "to"

        match model.Named with
        | Some named -> writeId named
        | None -> json.WriteNullValue()

        // In the order of the wire: what comes later may find that what came first changed something.
        writeArray "ups" packet.Updates (fun record ->
            let id = name record.Identity
            let model = Abstraction.recordOf name record
            json.WriteStartArray()
            json.WriteStringValue(string id.Address)
            json.WriteNumberValue id.Generation
            json.WriteNumberValue model.Incarnation
            json.WriteStringValue model.Status

            if isDefault then
                match record.Accuser with
                | null -> json.WriteNullValue()
                | accuser -> writeId (name accuser.Identity)

            json.WriteEndArray())

        json.WriteEndObject()

    let writeExtra (extra: ExtraState) : unit =
        writeArray "alone" extra.Alone writeId

        writeArray "suspicions" extra.Suspicions (fun each ->
            writeTimer
                each.Suspect.Address
                [ each.Suspect.Generation; each.Votes; each.Wanted; each.Pending ])

        json.WriteNumber("round", extra.Round)
        json.WriteBoolean("contact", extra.HasContact)
        writeArray "poor" extra.Poor (fun address -> json.WriteStringValue(string address))
        writeArray "proven" extra.Proven writeId

    let writeChange (kind: string, id: ModelId, incarnation: int) : unit =
        json.WriteStartArray()
        json.WriteStringValue kind
        json.WriteStringValue(string id.Address)
        json.WriteNumberValue id.Generation
        json.WriteNumberValue incarnation
        json.WriteEndArray()

    let writeState (state: ModelState) (extra: ExtraState option) =
        json.WriteStartObject "after"
        json.WritePropertyName "id"
        writeId state.Id
        json.WriteNumber("inc", state.Inc)
        json.WriteString("conn", state.Conn)
        json.WriteBoolean("left", state.Left)
        json.WriteBoolean("await", state.Await)
        writeRecords "mem" state.Mem
        json.WriteStartObject "tomb"

        for KeyValue(address, (generation, incarnation)) in state.Tomb do
            json.WriteStartArray(string address)
            json.WriteNumberValue(generation: int)
            json.WriteNumberValue(incarnation: int)
            json.WriteEndArray()

        json.WriteEndObject()
        writeRecords "up" state.Up

        writeArray "susp" state.Susp (fun (address, generation, incarnation) ->
            writeTimer address [ generation; incarnation ])

        writeArray "rem" state.Rem (fun (address, generation, incarnation) ->
            writeTimer address [ generation; incarnation ])

        Option.iter writeExtra extra
        json.WriteEndObject()

    let writeAddresses (addresses: int list) =
        json.WriteStartArray()
        List.iter (fun (address: int) -> json.WriteStringValue(string address)) addresses
        json.WriteEndArray()

    let writeReport (peer: ModelId) (hasLinkFault: bool) (helpers: int list option) : unit =
        json.WriteStartObject()
        json.WritePropertyName "peer"
        writeId peer
        json.WriteBoolean("hasLinkFault", hasLinkFault)

        for addresses in Option.toList helpers do
            json.WritePropertyName "helpers"
            writeAddresses addresses

        json.WriteEndObject()

    let writeArgument (isDefault: bool) (step: TraceStep) (event: Event<'Id>) =
        json.WritePropertyName "argument"

        match step, event with
        | TraceStep.Receive, PacketReceived packet -> writePacket isDefault packet
        | TraceStep.ProbePeriod(silent, target, number), _ ->
            json.WriteStartObject()
            json.WritePropertyName "silent"
            writeAddresses silent
            json.WriteString("target", target |> Option.map string |> Option.toObj)
            json.WriteNumber("n", number)
            json.WriteEndObject()
        | TraceStep.Nack(origin, number), _ ->
            json.WriteStartObject()
            json.WritePropertyName "origin"
            writeId origin
            json.WriteNumber("n", number)
            json.WriteEndObject()
        | TraceStep.Health isHealthy, _ -> json.WriteBooleanValue isHealthy
        | TraceStep.PortClosed(peer, hasLinkFault), _ -> writeReport peer hasLinkFault None
        | TraceStep.SuspectCrash(peer, hasLinkFault, helpers), _ ->
            writeReport peer hasLinkFault (Some helpers)
        | TraceStep.Probe(failed, target), _ ->
            json.WriteStartObject()
            json.WritePropertyName "failed"

            match failed with
            | Some(address, generation, incarnation) -> writeTimer address [ generation; incarnation ]
            | None -> json.WriteNullValue()

            json.WriteString("target", string target)
            json.WriteEndObject()
        | TraceStep.SendIndirectProbe(target, helpers), _ ->
            json.WriteStartObject()
            json.WriteString("target", string target)
            json.WritePropertyName "helpers"
            writeAddresses helpers
            json.WriteEndObject()
        | TraceStep.Expire(address, generation, incarnation), _
        | TraceStep.Forget(address, generation, incarnation), _ ->
            writeTimer address [ generation; incarnation ]
        | TraceStep.Unbury address, _ -> json.WriteStringValue(string address)
        | TraceStep.AnnounceTo addresses, _
        | TraceStep.AnnounceDown addresses, _
        | TraceStep.PassOn addresses, _
        | TraceStep.Gossip addresses, _ -> writeAddresses addresses
        | TraceStep.Announce id, _
        | TraceStep.Assume id, _ -> writeId id
        | TraceStep.Apply(address, record), _ ->
            json.WriteStartArray()
            json.WriteStringValue(string address)
            json.WriteNumberValue record.Generation
            json.WriteNumberValue record.Incarnation
            json.WriteStringValue record.Status
            json.WriteEndArray()
        | _ -> json.WriteNullValue()

    let nameOf (step: TraceStep) =
        match step with
        | TraceStep.Receive -> "Receive"
        | TraceStep.Probe _
        | TraceStep.ProbePeriod _ -> "Probe"
        | TraceStep.Nack _ -> "Nack"
        | TraceStep.Health _ -> "Health"
        | TraceStep.PortClosed _ -> "PortClosed"
        | TraceStep.SuspectCrash _ -> "SuspectCrash"
        | TraceStep.PassOn _ -> "PassOn"
        | TraceStep.Sync -> "Sync"
        | TraceStep.Share -> "Share"
        | TraceStep.SendIndirectProbe _ -> "SendIndirectProbe"
        | TraceStep.Expire _ -> "Expire"
        | TraceStep.Forget _ -> "Forget"
        | TraceStep.Unbury _ -> "Unbury"
        | TraceStep.Announce _ -> "Announce"
        | TraceStep.AnnounceTo _ -> "AnnounceTo"
        | TraceStep.AnnounceDown _ -> "AnnounceDown"
        | TraceStep.Gossip _ -> "Gossip"
        | TraceStep.Leave -> "Leave"
        | TraceStep.Reuse -> "Reuse"
        | TraceStep.Assume _ -> "Assume"
        | TraceStep.Apply _ -> "Apply"
        | TraceStep.Nothing -> "Nothing"

    let stateOf (address: int) (state: State<'Id>) =
        Abstraction.stateOf name (set suspicions[address].Keys) (set removals[address].Keys) state

    let line (op: string) (address: int) (writeArgument: unit -> unit) after extra (rest: unit -> unit) =
        extra |> Option.iter (fun extra -> defaults[address] <- (after, extra))
        json.Reset()
        json.WriteStartObject()
        json.WriteString("op", op)
        json.WriteString("at", string address)
        writeArgument ()
        writeState after extra
        rest ()
        json.WriteEndObject()
        json.Flush()
        output.WriteByte(byte '\n')
        lines <- lines + 1

    /// Most timers of a default member find nothing to do. Such a step gets no line, because the model would only
    /// confirm that nothing changed.
    let isIdle (step: TraceStep) (effects: Effects<'Id>) : bool =
        match step with
        | TraceStep.Nothing
        | TraceStep.Gossip _
        | TraceStep.PassOn _
        | TraceStep.AnnounceDown _
        | TraceStep.Sync
        | TraceStep.Share -> effects |> Seq.forall (fun effect -> not (effect.IsSend || effect.IsNotify))
        | _ -> false

    /// How many lines were written.
    member _.Lines = lines

    /// A process starts.
    member _.Started(state: State<'Id>, config: SwimConfig, isRenewable: bool) : unit =
        let address = (name state.Identity).Address
        let settings = TraceExtras.settingsOf config
        defaults.Remove address |> ignore
        suspicions[address] <- Dictionary()
        removals[address] <- Dictionary()

        let argument () =
            json.WriteStartObject "argument"
            json.WriteBoolean("renewable", isRenewable)

            for settings in Option.toList settings do
                json.WriteNumber("fanout", settings.Fanout)
                json.WriteNumber("confirmations", settings.Confirmations)
                json.WriteNumber("rounds", settings.Rounds)
                json.WriteNumber("patience", settings.Patience)

            json.WriteEndObject()

        let nothing () =
            writeArray "out" Seq.empty ignore
            writeArray "notes" Seq.empty ignore

            if settings.IsSome then
                writeArray "changes" Seq.empty ignore

        let extra = settings |> Option.map (fun _ -> TraceExtras.stateOf name state)
        line "Start" address argument (stateOf address state) extra nothing

    /// A member took a step.
    member _.Stepped(rules, before: State<'Id>, event: Event<'Id>, effects: Effects<'Id>, after) : unit =
        let address = (name before.Identity).Address
        let ofSuspicion = Abstraction.suspicionOf name
        let ofRemoval = Abstraction.removalOf name

        let take change timer =
            timer |> ofSuspicion |> Option.iter (count suspicions[address] change)
            timer |> ofRemoval |> Option.iter (count removals[address] change)

        match event with
        | TimerFired timer -> take -1 timer
        | _ -> ()

        for effect in effects do
            match effect with
            | Schedule(timer, _) -> take 1 timer
            | _ -> ()

        let isDefault = defaults.ContainsKey address

        let step =
            if isDefault then
                TraceStep.ofDefaultStep name rules before event effects after
            else
                TraceStep.ofStep name rules before event effects

        let rest () =
            let packets =
                effects
                |> Seq.choose (function
                    | Send packet -> Some packet
                    | _ -> None)

            writeArray "out" packets (writePacket isDefault)

            writeArray "notes" (Abstraction.notesOf name effects) (fun (kind, address, generation) ->
                json.WriteStartArray()
                json.WriteStringValue kind
                json.WriteStringValue(string address)
                json.WriteNumberValue generation
                json.WriteEndArray())

            if isDefault then
                writeArray "changes" (TraceExtras.changesOf name effects) writeChange

        let state = stateOf address after
        let extra = if isDefault then Some(TraceExtras.stateOf name after) else None

        if not (isDefault && isIdle step effects && defaults[address] = (state, extra.Value)) then
            line (nameOf step) address (fun () -> writeArgument isDefault step event) state extra rest
