namespace Swim.Cli.Why

open System
open System.Globalization
open System.Net
open System.Threading
open System.Threading.Tasks
open Argu
open Swim
open Swim.AspNetCore
open Swim.Cli
open Swim.Cli.Members
open Swim.Cli.Replay
open Swim.Host

/// `swim why`: says why a member went down.
[<RequireQualifiedAccess>]
module WhyCommand =

    /// The time of a step; in a simulation that began at zero, its seconds.
    let private time (time: DateTimeOffset) : string =
        if time.Year > 1970 then
            Timestamp.text time
        else
            (time - DateTimeOffset.UnixEpoch).TotalSeconds.ToString("0.000", CultureInfo.InvariantCulture)
            + " s"

    let private text (names: (string * string) list) (explanation: WhyView) : string =
        let wrap = Prose.wrapIn (Prose.width ())

        [
            yield! wrap 0 (Printable.text (MemberNames.insert true names explanation.Summary))

            for hint in explanation.Hints do
                if hint.Text <> explanation.Summary then
                    yield! wrap 0 (Printable.text (MemberNames.insert true names hint.Text))

            if explanation.Steps.Count > 0 then
                ""

            for step in explanation.Steps do
                let start = $"{time (DateTimeOffset step.Time)}  "
                yield! wrap start.Length (start + Printable.text (MemberNames.insert false names step.Text))
        ]
        |> String.concat Environment.NewLine

    let private json (names: (string * string) list) (explanation: WhyView) : string =
        JsonText.ofObject (fun writer ->
            writer.WriteString("member", explanation.Member)

            writer.WriteString("name", Map names |> Map.tryFind explanation.Member |> Option.defaultValue "")

            writer.WriteString("cause", explanation.Cause)
            writer.WriteString("summary", explanation.Summary)
            writer.WriteStartArray "hints"

            for hint in explanation.Hints do
                writer.WriteStringValue hint.Text

            writer.WriteEndArray()
            writer.WriteStartArray "steps"

            for step in explanation.Steps do
                writer.WriteStartObject()
                writer.WriteString("time", Timestamp.text (DateTimeOffset step.Time))
                writer.WriteString("kind", step.Kind)
                writer.WriteStartArray "observers"

                for observer in step.Observers do
                    writer.WriteStringValue observer

                writer.WriteEndArray()
                writer.WriteString("text", step.Text)
                writer.WriteEndObject()

            writer.WriteEndArray())

    /// The explanation from all sources. An agent that cannot be asked is named on stderr and left out; if there is no other
    /// source, that is a failure.
    let private explanationAsync
        (agents: string list)
        (recordings: string list)
        (asking: Task<Result<KnownMember list, string>>)
        (member': IPEndPoint)
        (stop: CancellationToken)
        : Task<WhyView> =
        task {
            let! answers =
                agents |> List.map (fun agent -> Evidence.ofAgentAsync agent member' stop) |> Task.WhenAll

            let reasons =
                [
                    for answer in answers do
                        match answer with
                        | Error reason -> reason
                        | Ok _ -> ()
                ]

            match reasons with
            | [ reason ] when agents.Length = 1 && recordings.IsEmpty -> Fail.runtime reason
            | _ -> ()

            for reason in reasons do
                Prose.printError $"swim: left out: {reason}"

            if reasons.Length = agents.Length && recordings.IsEmpty then
                Fail.runtime
                    "no agent can be asked; type the URL of one that runs, or --recording member.swimrec"

            let views, noticed, hints = answers |> Seq.choose Result.toOption |> List.ofSeq |> List.unzip3
            let all = List.concat noticed @ List.collect Evidence.ofRecording recordings
            let evidence = Evidence.join all

            let! known = asking
            let asked = known |> Result.defaultValue [] |> KnownMember.asked
            let sources = [ for one in asked -> string one.EndPoint ] @ recordings

            // With nothing added to its evidence or taken from it, the finding of an agent stands.
            let hasFinding (view: WhyView) = view.Cause <> "none" || view.Hints.Count > 0

            match agents, recordings with
            | [ _ ], [] when evidence.Length = all.Length && hasFinding views.Head -> return views.Head
            | _ ->
                return
                    Why.ViewOf(SwimExplanation.OfSources(member', evidence, List.concat hints, sources), [])
        }

    let private explainAsync
        (arguments: ParseResults<WhyArgument>)
        (agents: string list)
        (wanted: string)
        (stop: CancellationToken)
        : Task =
        task {
            let recordings = arguments.GetResults WhyArgument.Recording
            let plot = arguments.TryGetResult WhyArgument.Plot |> Option.map (Values.newFile "--plot")
            // Beside the evidence, so that an agent that does not answer is waited for once.
            let asking = KnownMember.allAsync agents stop
            let! member' = KnownMember.findAsync agents asking wanted
            let! explanation = explanationAsync agents recordings asking member' stop
            let! answered = asking
            let known = Result.defaultValue [] answered

            if explanation.Cause = "none" && explanation.Hints.Count = 0 && recordings.IsEmpty then
                KnownMember.require agents known member'

            let names = known |> List.map (fun one -> string one.EndPoint, one.Name)

            Console.Out.WriteLine(
                (if arguments.Contains WhyArgument.Json then json else text) names explanation
            )

            match plot with
            | Some path when explanation.Steps.Count > 0 -> TimelinePlot.write path explanation
            | Some path -> Prose.printError $"swim: there is nothing to draw; {path} is not written"
            | None -> ()
        }

    /// The agents to ask. Without any source it is the one that other commands ask, which must be there.
    let private agentsAsync
        (arguments: ParseResults<WhyArgument>)
        (stop: CancellationToken)
        : Task<string list> =
        task {
            match arguments.GetResults WhyArgument.Agent with
            | [] when not (arguments.Contains WhyArgument.Recording) ->
                use client = AgentClient.Parse None
                let! _ = client.GetAsync("status", stop)
                return [ client.Url ]
            | agents -> return agents
        }

    /// Explains a member, or lists those that went, and returns the exit code.
    let runAsync (arguments: ParseResults<WhyArgument>) (stop: CancellationToken) : Task<int> =
        task {
            let! agents = agentsAsync arguments stop

            match arguments.TryGetResult WhyArgument.Member with
            | Some wanted -> do! explainAsync arguments agents wanted stop
            | None when arguments.Contains WhyArgument.Recording || arguments.Contains WhyArgument.Plot ->
                Fail.usage "--recording and --plot need a member; type swim why 10.0.0.1:7946 before them"
            | None ->
                let! known = KnownMember.allAsync agents stop
                let print = if arguments.Contains WhyArgument.Json then Departures.json else Departures.text
                Console.Out.WriteLine(print (Result.defaultWith Fail.runtime known))

            return ExitCode.success
        }
