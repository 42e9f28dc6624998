/// The inputs that every corpus begins with: a packet of each kind and shape, at a state where it matters.
[<RequireQualifiedAccess>]
module internal Swim.Fuzz.InitialInputs

open System
open Swim
open Swim.Core

let private indexOf state = WarmStates.all () |> Array.findIndex (fun warm -> warm.Name = state)

let private input state (fields: Fields) : byte[] = Array.append [| byte (indexOf state) |] (fields.ToArray())

let private header kind source (destination: NodeIdentity) =
    let fields = Fields()
    fields.Byte kind
    fields.Number16 1
    fields.Identity source
    fields.Identity destination
    fields

let private ofKind kind source named state =
    let warm = (WarmStates.all ())[indexOf state]
    let fields = header kind source warm.State.Identity

    if kind >= 2 && kind <= 5 then
        fields.Identity named

    if kind <= 5 || kind = 11 then
        fields.Number32 warm.State.Probe.Number

    if kind = 1 then
        fields.Number64 1UL

    fields

let private withUpdates (records: (NodeIdentity * int * int) list) (fields: Fields) =
    fields.Number16 records.Length

    for identity, incarnation, status in records do
        fields.Identity identity
        fields.Number16 incarnation
        fields.Byte status

    fields

/// One Suspect record with its accuser.
let private withAccusation (suspect: NodeIdentity) incarnation (accuser: NodeIdentity) (fields: Fields) =
    fields.Number16 1
    fields.Identity suspect
    fields.Number16 incarnation
    fields.Byte 3
    fields.Identity accuser
    fields

/// The sums of a SyncDigest: of so many ranges, of a member that knows nothing.
let private withSums bits (fields: Fields) =
    fields.Byte bits

    for _ in 1 .. 1 <<< bits do
        fields.Number64 0UL

    fields

/// The part of a SyncRecords or SyncReply: four ranges, and the places that are covered.
let private withRanges (differing: int) first last (fields: Fields) =
    fields.Byte 2
    fields.Byte differing
    fields.Number32 first
    fields.Number32 last
    fields

let private withItems (items: SharedItem<NodeIdentity> list) (fields: Fields) =
    fields.Number16 items.Length
    List.iter fields.Shared items
    fields

let private item kind key number version (content: string) =
    let bytes = Text.Encoding.UTF8.GetBytes content
    SharedItem(kind, key, FuzzIdentity.peer number, version, bytes.Length, ReadOnlyMemory bytes)

let private event number version = item SharedItemKind.Event "event" number version "happened"

/// The part that the kinds of a sync have, or items.
let private withPart kind (fields: Fields) =
    match LanguagePrimitives.EnumOfValue(byte kind) with
    | MessageKind.SyncDigest -> withSums 2 fields
    | MessageKind.SyncRecords
    | MessageKind.SyncReply -> withRanges 0b1111 0u UInt32.MaxValue fields
    | MessageKind.Items
    | MessageKind.ItemRequest -> withItems [ event 3 1UL ] fields
    | _ -> fields

let private withCount count (fields: Fields) =
    fields.Number16 count
    fields

let private withBroadcasts (payloads: string list) (fields: Fields) =
    for payload in payloads do
        fields.Number16 payload.Length
        fields.Bytes(Text.Encoding.ASCII.GetBytes payload)

    fields

let private kinds =
    [
        for name in Enum.GetNames<MessageKind>() -> Text.Json.JsonNamingPolicy.KebabCaseLower.ConvertName name
    ]

let private peer = FuzzIdentity.peer

/// A bare packet of each kind, from IPv4 and from IPv6, at a state where it is answered.
let private bare () =
    [
        for kind, name in List.indexed kinds do
            $"{name}-ipv4",
            input "helpers were asked" (ofKind kind (peer 2) (peer 3) "helpers were asked" |> withPart kind)

            $"{name}-ipv6",
            input
                "five active members"
                (ofKind kind (peer 5) (peer 10) "five active members" |> withPart kind)
    ]

let private answerToProbe kind state =
    let warm = (WarmStates.all ())[indexOf state]
    let target = warm.State.Probe.Target.Value.Identity

    let source =
        match warm.State.Probe.Helpers with
        | helper :: _ when kind = 5 -> helper
        | _ -> target

    input state (ofKind kind source target state)

let private gossip state records = input state (ofKind 8 (peer 2) (peer 2) state |> withUpdates records)

let private shapes () =
    [
        "ack-of-the-probe", answerToProbe 1 "a ping is pending"
        "forwarded-ack-of-a-helper", answerToProbe 5 "helpers were asked"
        "updates-of-every-status",
        gossip "five active members" [ peer 7, 1, 0; peer 3, 3, 1; peer 4, 0, 2; peer 10, 65535, 0 ]
        "a-new-life", gossip "active and Down members" [ FuzzIdentity.inLife 11UL (peer 4), 0, 0 ]
        "an-old-life", gossip "active and Down members" [ FuzzIdentity.inLife 9UL (peer 2), 0, 0 ]
        "we-are-suspected", gossip "five active members" [ FuzzIdentity.us, 0, 1 ]
        "we-are-suspected-at-the-highest", gossip "the highest incarnation" [ FuzzIdentity.us, 65534, 1 ]
        "we-are-down", gossip "updates and broadcasts wait" [ FuzzIdentity.us, 0, 2 ]
        "we-are-down-twice",
        gossip
            "five active members"
            [ FuzzIdentity.us, 0, 2; FuzzIdentity.inLife 1001UL FuzzIdentity.us, 0, 2 ]
        "our-next-life-is-down-already",
        gossip
            "five active members"
            [ FuzzIdentity.inLife 1001UL FuzzIdentity.us, 0, 2; FuzzIdentity.us, 0, 2 ]
        // What found that TransmissionsAreBounded took too narrow a view.
        "lives-of-ours",
        gossip
            "helpers were asked"
            [
                FuzzIdentity.inLife 1001UL FuzzIdentity.us, 0, 0
                FuzzIdentity.us, 0, 1
                FuzzIdentity.us, 65535, 1
                FuzzIdentity.inLife 1001UL FuzzIdentity.us, 0, 2
                FuzzIdentity.inLife 1001UL FuzzIdentity.us, 0, 0
            ]
        "a-former-life-of-ours", gossip "awaiting active" [ FuzzIdentity.inLife 999UL FuzzIdentity.us, 5, 0 ]
        "updates-about-the-forgotten",
        gossip "tombstones" [ peer 4, 7, 0; peer 5, 0, 2; FuzzIdentity.inLife 11UL (peer 4), 0, 0 ]
        "from-a-down-member",
        input "active and Down members" (ofKind 0 (peer 4) (peer 4) "active and Down members")
        "undead-from-a-down-member",
        input "idle with Down members" (ofKind 10 (peer 2) (peer 2) "idle with Down members")
        "undead-to-the-defunct", input "defunct" (ofKind 10 (peer 3) (peer 3) "defunct")
        "asks-who-left", input "left" (ofKind 0 (peer 2) (peer 2) "left")
        "announce-to-an-address", input "idle" (header 6 (peer 2) (FuzzIdentity.inLife 0UL FuzzIdentity.us))
        "from-ourselves", input "idle" (header 8 FuzzIdentity.us FuzzIdentity.us)
        "to-another-member", input "idle" (header 8 (peer 2) (peer 3))
        "names-ourselves",
        input "five active members" (ofKind 2 (peer 2) FuzzIdentity.us "five active members")
        "broadcasts-alone",
        input
            "five active members"
            (ofKind 9 (peer 2) (peer 2) "five active members"
             |> withBroadcasts [ "fresh"; "stale"; "x" ])
        "broadcasts-behind-no-updates",
        input
            "updates and broadcasts wait"
            (ofKind 0 (peer 2) (peer 2) "updates and broadcasts wait"
             |> withUpdates []
             |> withBroadcasts [ "fresh" ])
        "both",
        input
            "an answer waits for the broadcast handler"
            (ofKind 7 (peer 3) (peer 3) "an answer waits for the broadcast handler"
             |> withUpdates [ peer 8, 0, 0 ]
             |> withBroadcasts [ "fresh"; "dull" ])
        "small-packets", input "the smallest packets" (ofKind 3 (peer 3) (peer 6) "the smallest packets")
        "a-feed-of-all",
        input "two hundred active members" (ofKind 6 (peer 300) (peer 2) "two hundred active members")
        "large-packets", input "the largest packets" (ofKind 6 (peer 300) (peer 2) "the largest packets")
        "a-full-packet",
        gossip "suspects, one of them probed" [ for number in 2..74 -> peer number, number % 4, number % 2 ]
        "nothing", [| 0uy |]
        "a-count-that-is-too-high", input "idle" (ofKind 8 (peer 2) (peer 2) "idle" |> withCount 65535)
    ]

/// What R13 and R14 added.
let private additions () =
    [
        // R13.5: the fourth identity that claims our address within a minute.
        "our-address-is-claimed",
        gossip "an address that others claim" [ FuzzIdentity.inLife 2000UL FuzzIdentity.us, 0, 0 ]
        "a-suspicion-is-confirmed",
        input
            "suspicions that others confirm"
            (ofKind 8 (peer 2) (peer 2) "suspicions that others confirm"
             |> withAccusation (peer 2) 2 (peer 5))
        "we-are-down-for-good",
        gossip "no renewal is left" [ FuzzIdentity.inLife UInt64.MaxValue FuzzIdentity.us, 65535, 2 ]
        "an-indirect-answer-ends", answerToProbe 5 "a link that is impaired next"
        "a-direct-answer-ends", answerToProbe 1 "a link that is restored next"
    ]

/// The same input, whose packet comes over a stream.
let private overStream (input: byte[]) : byte[] =
    Array.updateAt 0 (input[0] + byte (WarmStates.all().Length)) input

/// What R16 added.
let private syncs () =
    let from kind source state = ofKind kind source source state
    let inProgress = "a sync is in progress"

    [
        "ping-over-a-stream", overStream (input inProgress (from 0 (peer 2) inProgress))
        "ack-over-a-stream", overStream (answerToProbe 1 "helpers were asked")
        "sums-of-256-ranges-over-a-stream",
        overStream (
            input "two hundred active members" (from 12 (peer 3) "two hundred active members" |> withSums 8)
        )
        "records-that-are-waited-for",
        overStream (
            input
                inProgress
                (from 13 (peer 2) inProgress
                 |> withRanges 0b1010 0u UInt32.MaxValue
                 |> withUpdates [ peer 7, 0, 0; peer 3, 0, 2 ])
        )
        "records-up-to-a-place",
        input inProgress (from 13 (peer 2) inProgress |> withRanges 0b1111 0u 0x40000000u)
        "a-reply-that-asks-for-the-rest",
        input
            "two hundred active members"
            (from 14 (peer 3) "two hundred active members" |> withRanges 0b1111 0u 0x40000000u)
        "a-reply-about-the-forgotten",
        input
            "a digest differed"
            (from 14 (peer 3) "a digest differed"
             |> withRanges 0b1111 0u UInt32.MaxValue
             |> withUpdates [ peer 7, 0, 0 ])
    ]

/// What R17 added.
let private items () =
    let shared = "metadata, states and events are known"
    let from kind = ofKind kind (peer 2) (peer 2)
    let state key version = item SharedItemKind.State key 2 version "value"

    [
        "items-of-every-kind",
        input
            shared
            (from 15 shared
             |> withItems
                 [
                     item SharedItemKind.Metadata "" 2 9UL "me"
                     state "key" 9UL
                     event 2 9UL
                     item SharedItemKind.Answer "event" 2 9UL ""
                 ])
        "items-that-are-known",
        input shared (from 15 shared |> withItems [ event 3 3UL; state "key" 1UL; event 3 3UL ])
        "notices",
        input shared (from 15 shared |> withItems [ (event 2 9UL).Notice; (state "key" 9UL).Notice ])
        "a-request-for-what-is-known",
        overStream (input shared (from 16 shared |> withItems [ (state "key" 0UL).Notice; event 3 3UL ]))
        "the-last-version", input shared (from 15 shared |> withItems [ event 2 UInt64.MaxValue ])
        "records-and-items",
        overStream (
            input
                "a sync is in progress"
                (let fields = from 13 "a sync is in progress"
                 fields.Byte 0x82
                 fields.Byte 0b1111
                 fields.Number32 0u
                 fields.Number32 UInt32.MaxValue
                 fields |> withItems [ event 2 1UL; state "key" 2UL ] |> withUpdates [ peer 7, 0, 0 ])
        )
    ]

/// All of them, by name.
let all () : (string * byte[]) list = bare () @ shapes () @ additions () @ syncs () @ items ()
