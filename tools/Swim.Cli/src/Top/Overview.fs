namespace Swim.Cli.Top

open System
open System.Globalization
open Swim.Cli

/// Something that should stay at zero.
type Alarm =
    {
        /// As in JSON.
        Name: string
        /// Follows the number.
        Words: string
        /// Since the agent started.
        Count: int64
        /// In the last minute.
        Recent: int64
    }

/// What an agent says of itself: its health, its traffic, and its alarms.
[<RequireQualifiedAccess>]
module Overview =

    /// How many members have that status.
    let count (status: string) (view: ClusterView) : int =
        view.Members.Values |> Seq.filter (fun row -> row.Status = status) |> Seq.length

    /// The sum of the dashboard's counters whose names begin so, a minute ago or when it began to count.
    let private earlier (view: ClusterView) (prefix: string) : int64 =
        match view.Counters with
        | [] -> 0L
        | oldest :: _ ->
            oldest.Alarms
            |> Seq.filter _.Key.StartsWith(prefix, StringComparison.Ordinal)
            |> Seq.sumBy _.Value

    /// All alarms, also those that are zero.
    let alarms (view: ClusterView) : Alarm list =
        let figures = view.Own.Statistics
        let counter (prefix: string) (total: int64) = total, max 0L (total - earlier view prefix)

        let events (kind: string) =
            let recent = view.RecentEvents |> List.filter (fun (_, each) -> each = kind)
            int64 (ClusterView.countOf kind view), int64 recent.Length

        [
            "probesFailed", "failed probes", counter "probes-failed" figures.ProbesFailed
            "probeCyclesIncomplete",
            "probes cut short",
            counter "probe-cycles-incomplete" figures.ProbeCyclesIncomplete
            "ownRefutations", "suspicions of this member", events "self-refuted"
            "linksImpaired", "impaired links", events "link-impaired"
            "addressConflicts", "address conflicts", events "address-conflict"
            "packetsRefused", "refused packets", counter "refused-" (Seq.sum figures.PacketsRefused.Values)
            "receiveQueueDrops", "dropped packets", counter "receive-queue-drops" figures.ReceiveQueueDrops
            "sendFailures", "failed sends", counter "send-failures" figures.SendFailures
            "receiveFailures", "failed receives", counter "receive-failures" figures.ReceiveFailures
        ]
        |> List.map (fun (name, words, (total, recent)) ->
            { Name = name; Words = words; Count = total; Recent = recent })

    /// What the agent says is wrong with other members and with itself.
    let hints (view: ClusterView) : string list =
        [ for hint in Seq.append view.Own.HintsAboutOthers view.Own.Hints -> hint.Text ]

    let private rate (value: float) = value.ToString("0.0", CultureInfo.InvariantCulture)

    /// One direction of the traffic: the sum, and the kinds with the most packets.
    let private traffic label packets (bytes: Traffic -> float) (rates: (string * Traffic) list) =
        let kinds =
            rates
            |> List.map (fun (kind, traffic) -> kind, packets traffic)
            |> List.filter (fun (_, value) -> value >= 0.05)
            |> List.sortByDescending snd
            |> List.map (fun (kind, value) -> $"{kind} {rate value}")
            |> String.concat ", "

        let sum read = rates |> List.sumBy (snd >> read)
        let detail = if kinds = "" then "" else $": {kinds}"
        $"{label} {rate (sum packets)} packets/s, {sum bytes:F0} B/s{detail}"

    /// The lines above the table, the most important first, as a low terminal has room for only some.
    let lines (view: ClusterView) : string list =
        let own = view.Own
        let endPoint = own.EndPoint

        let name =
            match Map.tryFind endPoint view.Members with
            | Some row when row.Name <> "" -> $"{row.Name} "
            | _ -> ""

        let late = if own.IsImpaired then ", runs late" else ""

        let counts =
            [ "alive"; "suspect"; "down"; "left" ]
            |> List.map (fun status -> $"{count status view} {status}")
            |> String.concat ", "

        let raised =
            match alarms view |> List.filter (fun alarm -> alarm.Recent > 0L) with
            | [] -> "none"
            | raised ->
                raised |> List.map (fun alarm -> $"{alarm.Recent} {alarm.Words}") |> String.concat ", "

        let rates = ClusterView.rates view

        let names = [ for row in view.Members.Values -> row.EndPoint, row.Name ]

        [
            $"{Timestamp.text view.Time}  {name}{endPoint}  {own.Connection}"
            for hint in hints view do
                $"hint      {MemberNames.insert true names hint}"
            $"members   {counts}"
            $"health    local health {own.LocalHealth} (0 is good){late}"
            $"alarms    {raised} in the last minute"
            traffic "sent     " _.PacketsSent _.BytesSent rates
            traffic "received " _.PacketsReceived _.BytesReceived rates
        ]
        |> List.map Printable.text

    /// The same lines, wrapped between words for a terminal of that width.
    let linesIn (width: int option) (view: ClusterView) : string list =
        lines view |> List.collect (Prose.wrapIn width "members   ".Length)
