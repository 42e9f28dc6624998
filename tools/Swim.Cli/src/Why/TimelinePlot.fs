namespace Swim.Cli.Why

open System
open System.Globalization
open System.Net
open Swim
open Swim.AspNetCore
open Swim.Cli

/// Draws an explanation: a lane for each member that noticed something, and a mark for each step.
[<RequireQualifiedAccess>]
module internal TimelinePlot =

    let private width = 960.0
    let private laneHeight = 34.0
    let private left = 190.0
    let private top = 70.0

    // Readable on white, and distinct for colour-blind readers.
    let private colour (kind: string) : string =
        match Option.ofNullable (EnumNames.Parse<EvidenceKind> kind) with
        | Some EvidenceKind.Expired
        | Some EvidenceKind.OwnClosedPortReport
        | Some EvidenceKind.OwnIsolation
        | Some EvidenceKind.ToldDown -> "#D55E00"
        | Some EvidenceKind.Suspected
        | Some EvidenceKind.Confirmed
        | Some EvidenceKind.ProbeFailed
        | Some EvidenceKind.ProbedThroughHelpers -> "#E69F00"
        | Some EvidenceKind.Joined
        | Some EvidenceKind.OwnContact
        | Some EvidenceKind.Refuted
        | Some EvidenceKind.OwnRefutation
        | Some EvidenceKind.OwnRecovery -> "#009E73"
        | _ -> "#0072B2"

    let private number (value: float) = value.ToString("0.#", CultureInfo.InvariantCulture)
    let private escape (text: string) = WebUtility.HtmlEncode text |> string

    let private words (x: float) (y: float) (size: int) (text: string) =
        $"""<text x="{number x}" y="{number y}" font-size="{size}">{escape text}</text>"""

    /// The picture as SVG.
    let draw (explanation: WhyView) : string =
        let steps = List.ofSeq explanation.Steps
        let laneOf (step: StepView) : string = step.Observers[0].Split('#')[0]
        let lanes = steps |> List.map laneOf |> List.distinct
        let first = steps |> List.map _.Time |> List.min
        let span = max 1.0 ((steps |> List.map _.Time |> List.max) - first).TotalSeconds
        let x (time: DateTime) = left + (time - first).TotalSeconds / span * (width - left - 30.0)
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
                let lane = List.findIndex ((=) (laneOf step)) lanes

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
    let write (path: string) (explanation: WhyView) : unit = PrivateFile.create path (draw explanation)
