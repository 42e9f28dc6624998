namespace Swim.Cli.Top

open System
open System.Text.Json
open Swim.AspNetCore

/// A member, as an agent sees it.
type MemberRow =
    {
        EndPoint: string
        /// Empty if it has no name.
        Name: string
        /// As in `disk=ssd,zone=eu-1`.
        Tags: string
        /// alive, suspect, down or left.
        Status: string
        /// Whether its status is left because an operator has removed it.
        IsRemoved: bool
        /// Since when it has this status, by the clock of the agent.
        Since: DateTimeOffset
        /// How long the latest probe of it took, in milliseconds; none if nothing answered, or if none is known.
        RoundTrip: float option
        IsSelf: bool
    }

/// Packets and bytes of one kind of message: counted since the start of the agent, or per second.
type Traffic =
    {
        PacketsSent: float
        BytesSent: float
        PacketsReceived: float
        BytesReceived: float
    }

/// What an agent sees of its cluster at some time, put together from the messages of its dashboard.
type ClusterView =
    internal
        {
            /// By the clock of the agent.
            Time: DateTimeOffset
            /// The agent's own member, as the dashboard writes it.
            Own: StatusView
            /// By endpoint.
            Members: Map<string, MemberRow>
            /// How often an event of that kind happened to the member at that endpoint, of those that the agent remembers.
            Events: Map<string * string, int>
            LastEvent: int64
            /// The times and kinds of the events of the last minute.
            RecentEvents: (DateTimeOffset * string) list
            /// The agent's counters of the last minute and the one before them, the latest last.
            Counters: CounterView list
            /// What was counted in the last seconds, by kind of message, the latest first.
            Counted: (DateTimeOffset * Map<string, Traffic>) list
        }

[<RequireQualifiedAccess>]
module ClusterView =

    /// Rates are those of this time: a member with the configuration for a LAN probes five times in it.
    let private averagedOver = TimeSpan.FromSeconds 5.0

    /// How long an alarm is shown after its counter last moved. The dashboard has the same time.
    let private alarmTime = TimeSpan.FromMinutes 1.0

    let private tags (view: MemberView) : string =
        [ for tag in view.Tags -> $"{tag.Key}={tag.Value}" ] |> List.sort |> String.concat ","

    /// The row, which changes also when the status stays as it is.
    let private row (known: Map<string, MemberRow>) (view: MemberView) : MemberRow =
        let before = Map.tryFind view.EndPoint known

        {
            EndPoint = view.EndPoint
            Name = string view.Name
            Tags = tags view
            Status = view.Status
            IsRemoved = view.IsRemoved
            Since =
                match before with
                | Some before when before.Status = view.Status -> before.Since
                | _ -> DateTimeOffset view.ChangedAt
            RoundTrip = before |> Option.bind _.RoundTrip
            IsSelf = view.IsSelf
        }

    /// The rows after a probe of one of them.
    let private probe (rows: Map<string, MemberRow>) (view: ProbeView) : Map<string, MemberRow> =
        let endPoint = view.Target.Split('#')[0]
        let roundTrip = Option.ofNullable view.RoundTripMilliseconds
        Map.change endPoint (Option.map (fun row -> { row with RoundTrip = roundTrip })) rows

    let private traffic (view: MessageView) : Traffic =
        {
            PacketsSent = float view.PacketsSent
            BytesSent = float view.BytesSent
            PacketsReceived = float view.PacketsReceived
            BytesReceived = float view.BytesReceived
        }

    /// A view that knows nothing yet.
    let private empty (own: StatusView) : ClusterView =
        {
            Time = DateTimeOffset.MinValue
            Own = own
            Members = Map.empty
            Events = Map.empty
            LastEvent = 0L
            RecentEvents = []
            Counters = []
            Counted = []
        }

    /// Counts the event, unless an earlier message had it.
    let private count (view: ClusterView) (event: EventView) : ClusterView =
        if event.Number <= view.LastEvent then
            view
        else
            let key = event.Kind, event.Identity.Split('#')[0]
            let before = Map.tryFind key view.Events |> Option.defaultValue 0

            { view with
                Events = Map.add key (before + 1) view.Events
                LastEvent = event.Number
                RecentEvents = (DateTimeOffset event.Time, event.Kind) :: view.RecentEvents
            }

    /// Drops the events and counters that are too old for an alarm.
    let private expire (view: ClusterView) : ClusterView =
        let isOld (time: DateTimeOffset) = view.Time - time >= alarmTime

        let baseline =
            view.Counters
            |> List.tryFindIndexBack (fun counters -> isOld (DateTimeOffset counters.Time))

        { view with
            RecentEvents = view.RecentEvents |> List.filter (fst >> isOld >> not)
            Counters = List.skip (defaultArg baseline 0) view.Counters
        }

    /// The view after a message of the stream: `snapshot`, which has all members, or `update`, which has those that
    /// changed.
    let apply (name: string) (json: JsonElement) (before: ClusterView option) : ClusterView =
        let message = DashboardJson.ReadMessage(name, json)
        let before = Option.defaultValue (empty message.Status) before
        let now = DateTimeOffset message.Time

        let kept =
            if name = "snapshot" then
                Map.empty
            else
                Seq.foldBack Map.remove message.Forgotten before.Members

        let members =
            message.Members
            |> Seq.map (row before.Members)
            |> Seq.fold (fun members row -> Map.add row.EndPoint row members) kept

        let counted = Map [ for kind in message.Messages -> kind.Kind, traffic kind ]

        let view =
            { before with
                Time = now
                Own = message.Status
                Counters = (if name = "snapshot" then [] else before.Counters) @ List.ofSeq message.Counters
                Members = message.Probes |> Seq.fold probe members
                Counted =
                    (now, counted)
                    :: List.takeWhile (fun (time, _) -> now - time <= averagedOver) before.Counted
            }

        message.Events |> Seq.fold count view |> expire

    /// The time over which the rates are averages; zero after the first message.
    let span (view: ClusterView) : TimeSpan =
        match view.Counted with
        | [] -> TimeSpan.Zero
        | (last, _) :: _ -> last - fst (List.last view.Counted)

    /// What is sent and received per second, by kind of message; empty after the first message of the stream.
    let rates (view: ClusterView) : (string * Traffic) list =
        let seconds = (span view).TotalSeconds

        if seconds <= 0.0 then
            []
        else
            let first = snd (List.last view.Counted)

            [
                for KeyValue(kind, last) in snd (List.head view.Counted) do
                    let perSecond (read: Traffic -> float) =
                        let before = Map.tryFind kind first |> Option.map read |> Option.defaultValue 0.0
                        (read last - before) / seconds

                    kind,
                    {
                        PacketsSent = perSecond _.PacketsSent
                        BytesSent = perSecond _.BytesSent
                        PacketsReceived = perSecond _.PacketsReceived
                        BytesReceived = perSecond _.BytesReceived
                    }
            ]

    /// How often the member was suspected, as far as the agent remembers.
    let suspicions (view: ClusterView) (row: MemberRow) : int =
        Map.tryFind ("member-suspected", row.EndPoint) view.Events |> Option.defaultValue 0

    /// How often an event of that kind happened to any member, as far as the agent remembers.
    let countOf (kind: string) (view: ClusterView) : int =
        view.Events |> Seq.sumBy (fun entry -> if fst entry.Key = kind then entry.Value else 0)
