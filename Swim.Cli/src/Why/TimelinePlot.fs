namespace Swim.Cli.Why

open System
open System.Globalization
open System.IO
open System.Net
open Swim
open Swim.Host

/// Draws an explanation: a lane for each member that noticed something, and a mark for each step.
[<RequireQualifiedAccess>]
module TimelinePlot =

    let private width = 960.0
    let private laneHeight = 34.0
    let private left = 190.0
    let private top = 70.0

    // Readable on white, and distinct for colour-blind readers.
    let private colour kind =
        match kind with
        | EvidenceKind.Expired
        | EvidenceKind.OwnIsolation
        | EvidenceKind.ToldDown -> "#D55E00"
        | EvidenceKind.Suspected
        | EvidenceKind.Confirmed
        | EvidenceKind.ProbeFailed
        | EvidenceKind.ProbedThroughHelpers -> "#E69F00"
        | EvidenceKind.Joined
        | EvidenceKind.OwnContact
        | EvidenceKind.Refuted
        | EvidenceKind.OwnRefutation
        | EvidenceKind.OwnRecovery -> "#009E73"
        | _ -> "#0072B2"

    let private number (value: float) = value.ToString("0.#", CultureInfo.InvariantCulture)
    let private escape (text: string) = WebUtility.HtmlEncode text |> string

    let private words (x: float) (y: float) (size: int) (text: string) =
        $"""<text x="{number x}" y="{number y}" font-size="{size}">{escape text}</text>"""

    /// The picture as SVG.
    let draw (explanation: SwimExplanation) : string =
        let steps = List.ofSeq explanation.Steps

        let lanes =
            steps |> List.map (fun step -> step.Observers[0].EndPoint.ToString()) |> List.distinct

        let first = steps |> List.map _.Time |> List.min
        let span = max 1.0 ((steps |> List.map _.Time |> List.max) - first).TotalSeconds
        let x (time: DateTimeOffset) = left + (time - first).TotalSeconds / span * (width - left - 30.0)
        let y (lane: int) = top + laneHeight * float lane
        let height = y lanes.Length + 30.0

        [
            $"""<svg xmlns="http://www.w3.org/2000/svg" width="{number width}" height="{number height}" font-family="sans-serif" fill="#222">"""
            """<rect width="100%" height="100%" fill="#fff"/>"""
            words 12.0 24.0 15 $"Why {explanation.Member} went down"
            words 12.0 44.0 11 explanation.Summary

            for index, lane in List.indexed lanes do
                words 12.0 (y index + 4.0) 12 lane
                $"""<path d="M{number left} {number (y index)}H{number (width - 20.0)}" stroke="#ddd"/>"""

            for step in steps do
                let lane = List.findIndex ((=) (step.Observers[0].EndPoint.ToString())) lanes

                $"""<circle cx="{number (x step.Time)}" cy="{number (y lane)}" r="6" fill="{colour step.Kind}"><title>{escape step.Text}</title></circle>"""

            for part in [ 0.0; 0.25; 0.5; 0.75; 1.0 ] do
                words
                    (left + part * (width - left - 30.0) - 8.0)
                    (height - 10.0)
                    11
                    $"{number (part * span)} s"

            "</svg>"
        ]
        |> String.concat "\n"

    /// Writes the picture into a new file.
    let write (path: string) (explanation: SwimExplanation) : unit = File.WriteAllText(path, draw explanation)
