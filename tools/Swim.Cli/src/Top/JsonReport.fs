namespace Swim.Cli.Top

open System
open System.Text.Json
open Swim.Cli

/// The same as the table, as one JSON object in one line.
[<RequireQualifiedAccess>]
module JsonReport =

    let private writeTraffic (writer: Utf8JsonWriter) (kind: string, traffic: Traffic) =
        let number (name: string) (value: float) = writer.WriteNumber(name, Math.Round(value, 2))
        writer.WriteStartObject()
        writer.WriteString("kind", kind)
        number "packetsSent" traffic.PacketsSent
        number "bytesSent" traffic.BytesSent
        number "packetsReceived" traffic.PacketsReceived
        number "bytesReceived" traffic.BytesReceived
        writer.WriteEndObject()

    let private writeMember (writer: Utf8JsonWriter) view (row: MemberRow) =
        writer.WriteStartObject()
        writer.WriteString("name", row.Name)
        writer.WriteString("endpoint", row.EndPoint)
        writer.WriteString("status", row.Status)
        writer.WriteNumber("seconds", Math.Round(max 0.0 (view.Time - row.Since).TotalSeconds, 1))

        match row.RoundTrip with
        | Some time -> writer.WriteNumber("roundTripMilliseconds", Math.Round(time, 3))
        | None -> writer.WriteNull "roundTripMilliseconds"

        writer.WriteNumber("suspected", ClusterView.suspicions view row)
        writer.WriteString("tags", row.Tags)
        writer.WriteBoolean("isSelf", row.IsSelf)
        writer.WriteEndObject()

    /// Writes the view with these members.
    let write (view: ClusterView) (rows: MemberRow list) : string =
        JsonText.ofObject (fun writer ->
            writer.WriteString("time", view.Time)
            writer.WriteString("identity", view.Own.Identity)
            writer.WriteString("connection", view.Own.Connection)
            writer.WriteNumber("localHealth", view.Own.LocalHealth)
            writer.WriteBoolean("isImpaired", view.Own.IsImpaired)

            for status in [ "alive"; "suspect"; "down"; "left" ] do
                writer.WriteNumber(status, Overview.count status view)

            writer.WriteStartArray "hints"

            for hint in Overview.hints view do
                writer.WriteStringValue hint

            writer.WriteEndArray()
            writer.WriteStartObject "alarms"

            for alarm in Overview.alarms view do
                writer.WriteNumber(alarm.Name, alarm.Count)

            writer.WriteEndObject()
            writer.WriteStartObject "recentAlarms"

            for alarm in Overview.alarms view do
                writer.WriteNumber(alarm.Name, alarm.Recent)

            writer.WriteEndObject()
            writer.WriteStartArray "messagesPerSecond"
            ClusterView.rates view |> List.iter (writeTraffic writer)
            writer.WriteEndArray()
            writer.WriteStartArray "members"
            rows |> List.iter (writeMember writer view)
            writer.WriteEndArray())
