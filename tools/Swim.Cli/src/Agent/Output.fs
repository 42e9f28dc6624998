namespace Swim.Cli.Agent

open System
open System.Globalization
open System.Net
open System.Text
open System.Text.Json
open Swim
open Swim.AspNetCore
open Swim.Cli
open Swim.Host

/// Where an agent's dashboard is served.
type DashboardPlace =
    {
        Url: string
        /// What opens it in a browser. It has the token only where that may be printed.
        Link: string
        /// The file with the token that the agent has made; None if its user has chosen the token, or it cannot be stored.
        TokenFile: string option
    }

/// What the agent prints on stdout, each as one line.
type IOutput =
    /// The member listens.
    abstract Listening: endPoint: IPEndPoint * snapshot: SwimSnapshot<NodeIdentity> -> string
    /// The dashboard is served.
    abstract Dashboard: place: DashboardPlace * snapshot: SwimSnapshot<NodeIdentity> -> string
    /// The node raised an event.
    abstract Event: event: NodeEvent -> string

    /// That many lines could not be printed.
    abstract Lost: lines: int64 * snapshot: SwimSnapshot<NodeIdentity> -> string

    /// A member told all members that something happened.
    abstract Published: published: ClusterEvent * snapshot: SwimSnapshot<NodeIdentity> -> string

    /// What the member has done so far; `event` names the occasion.
    abstract Statistics:
        event: string * snapshot: SwimSnapshot<NodeIdentity> * figures: SwimNodeStatistics -> string

/// Output as lines of text, and as lines of JSON.
[<RequireQualifiedAccess>]
module Output =

    let private now () = Timestamp.text DateTimeOffset.UtcNow

    let private lower (value: 'T) = (string value).ToLowerInvariant()

    /// The payload as text, or in Base64 if it is none.
    let private payload (published: ClusterEvent) =
        if Unicode.Utf8.IsValid published.Payload.Span then
            Encoding.UTF8.GetString published.Payload.Span
        else
            Convert.ToBase64String published.Payload.Span

    let private refusedInText (figures: SwimNodeStatistics) =
        if figures.PacketsRefused.Count = 0 then
            "0"
        else
            figures.PacketsRefused
            |> Seq.map (fun entry -> $"{entry.Key}:{entry.Value}")
            |> String.concat ","

    /// `2026-01-31T12:00:00.000Z member-up 127.0.0.1:7947#1767225600000000`, and so on.
    let text: IOutput =
        { new IOutput with
            member _.Listening(endPoint, snapshot) = $"{now ()} listening {snapshot.Identity} on {endPoint}"

            member _.Dashboard(place, _) =
                match place.TokenFile with
                | Some file when place.Link = place.Url ->
                    $"{now ()} dashboard {place.Url} token in {Printable.text file}"
                | _ -> $"{now ()} dashboard {place.Link}"


            member _.Event event =
                match event.Previous with
                | Some previous ->
                    $"{now ()} {EnumNames.Hyphenated event.Kind} {event.Identity} previous {previous}"
                | None when event.Kind = SwimEventKind.MemberDown && event.Cause = Some ChangeCause.Leave ->
                    $"{now ()} {EnumNames.Hyphenated event.Kind} {event.Identity} (left the cluster)"
                | None when event.Kind = SwimEventKind.MemberDown && event.Cause = Some ChangeCause.ClosedPort ->
                    $"{now ()} {EnumNames.Hyphenated event.Kind} {event.Identity} (its port is closed)"
                | None -> $"{now ()} {EnumNames.Hyphenated event.Kind} {event.Identity}"

            member _.Lost(lines, _) =
                $"{now ()} lines-lost {lines} (stdout was not read, or its disk was full)"

            member _.Published(published, _) =
                let text = Printable.text $"{published.Name} from {published.Publisher}: {payload published}"
                $"{now ()} event {text}"

            member _.Statistics(event, snapshot, figures) =
                $"{now ()} {event} {snapshot.Identity} members={snapshot.Members.Count} "
                + $"connection={lower snapshot.ConnectionState} local_health={snapshot.LocalHealth} "
                + $"received={figures.PacketsReceived} "
                + $"received_bytes={figures.BytesReceived} sent={figures.PacketsSent} "
                + $"sent_bytes={figures.BytesSent} refused={refusedInText figures} "
                + $"receive_queue_drops={figures.ReceiveQueueDrops} "
                + $"send_failures={figures.SendFailures} receive_failures={figures.ReceiveFailures} "
                + $"probe_cycles_incomplete={figures.ProbeCyclesIncomplete}"
        }

    /// The text for a terminal of that width: members have their names, and lines wrap between words.
    let forTerminal (width: int) (snapshot: unit -> SwimSnapshot<NodeIdentity>) : IOutput =
        let fit (line: string) =
            KnownNames(snapshot ()).InsertInto line
            |> Prose.wrapIn (Some width) 4
            |> String.concat "\n"

        { new IOutput with
            member _.Listening(endPoint, known) = fit (text.Listening(endPoint, known))
            member _.Dashboard(place, known) = fit (text.Dashboard(place, known))
            member _.Event event = fit (text.Event event)
            member _.Lost(lines, known) = fit (text.Lost(lines, known))
            member _.Published(published, known) = fit (text.Published(published, known))
            member _.Statistics(event, known, figures) = fit (text.Statistics(event, known, figures))
        }

    /// One object in one line. Every object has the time, the event, the member, and what held right after.
    let private objectOf
        event
        (identity: NodeIdentity)
        (members: int)
        (connection: ConnectionState)
        (more: Utf8JsonWriter -> unit)
        =
        JsonText.ofObject (fun writer ->
            writer.WriteString("time", now ())
            writer.WriteString("event", (event: string))
            writer.WriteString("identity", string identity)
            writer.WriteString("endpoint", string identity.EndPoint)
            writer.WriteNumber("generation", identity.Generation)
            more writer
            writer.WriteNumber("members", members)
            writer.WriteString("connection", lower connection))

    let private ofSelf
        (event: string)
        (snapshot: SwimSnapshot<NodeIdentity>)
        (more: Utf8JsonWriter -> unit)
        : string =
        objectOf event snapshot.Identity snapshot.Members.Count snapshot.ConnectionState more

    /// The same in JSON.
    let json: IOutput =
        { new IOutput with
            member _.Listening(endPoint, snapshot) =
                ofSelf "listening" snapshot (fun writer -> writer.WriteString("bound", string endPoint))

            member _.Dashboard(place, snapshot) =
                ofSelf "dashboard" snapshot (fun writer ->
                    writer.WriteString("url", place.Url)
                    writer.WriteString("link", place.Link)
                    writer.WriteString("token_file", Option.toObj place.TokenFile))

            member _.Event event =
                objectOf
                    (EnumNames.Hyphenated event.Kind)
                    event.Identity
                    event.Active.Count
                    event.Connection
                    (fun writer ->
                        match event.Previous with
                        | Some previous -> writer.WriteString("previous", string previous)
                        | None -> ()

                        match event.Cause with
                        | Some cause -> writer.WriteString("cause", EnumNames.Hyphenated cause)
                        | None -> ())

            member _.Lost(lines, snapshot) =
                ofSelf "lines-lost" snapshot (fun writer -> writer.WriteNumber("lines", lines))

            member _.Published(published, snapshot) =
                objectOf
                    "event"
                    published.Publisher
                    snapshot.Members.Count
                    snapshot.ConnectionState
                    (fun writer ->
                        writer.WriteString("name", published.Name)
                        writer.WriteString("payload", payload published))

            member _.Statistics(event, snapshot, figures) =
                ofSelf event snapshot (fun writer ->
                    writer.WriteNumber("local_health", snapshot.LocalHealth)
                    writer.WriteNumber("packets_received", figures.PacketsReceived)
                    writer.WriteNumber("bytes_received", figures.BytesReceived)
                    writer.WriteNumber("packets_sent", figures.PacketsSent)
                    writer.WriteNumber("bytes_sent", figures.BytesSent)
                    writer.WriteStartObject "packets_refused"

                    for entry in figures.PacketsRefused do
                        writer.WriteNumber(string entry.Key, entry.Value)

                    writer.WriteEndObject()
                    writer.WriteNumber("receive_queue_drops", figures.ReceiveQueueDrops)
                    writer.WriteNumber("send_failures", figures.SendFailures)
                    writer.WriteNumber("receive_failures", figures.ReceiveFailures)
                    writer.WriteNumber("probe_cycles_incomplete", figures.ProbeCyclesIncomplete))
        }
