/// Small clusters in the simulator that go through all that the model knows, and their traces.
module Swim.Conformance.Harness

open System
open System.IO
open System.IO.Compression
open Swim
open Swim.Core
open Swim.Simulation

let private nameOf (identity: NodeIdentity) : ModelId =
    { Address = identity.Port; Generation = int identity.Generation }

let private seconds (value: float) = TimeSpan.FromSeconds value

/// Quick to notice and quick to forget, so that much happens in few lines. The model that follows the traces has R1
/// to R12.
let private config =
    { SwimConfig.FocaLan 3 with
        ProbePeriod = seconds 0.2
        ProbeRtt = seconds 0.08
        SuspectToDownAfter = seconds 0.8
        PeriodicAnnounceToDown = System.Nullable { Frequency = seconds 1.0; Members = 2 }
        RemoveDownAfter = seconds 2.5
        PeriodicGossip = System.Nullable { Frequency = seconds 0.1; Members = 255 }
        PeriodicAnnounce = System.Nullable { Frequency = seconds 2.0; Members = 255 }
    }

let private scenario nodes length actions =
    Scenario.quiet nodes config (seconds length)
    |> Scenario.withActions [ for time, action in actions -> seconds time, action ]

let private lossy =
    { Quality.perfect with
        Latency = Uniform(TimeSpan.FromMilliseconds 1.0, TimeSpan.FromMilliseconds 60.0)
        Loss = 150_000
        Duplication = 100_000
    }

/// The runs with foca's order of records, by name, with the random seed that makes each.
let focaRuns: (string * uint64 * Scenario) list =
    [
        "two-loss", 1UL, { scenario 2 4.0 [] with Quality = lossy }
        "two-kill", 2UL, scenario 2 6.0 [ 1.0, ScenarioAction.Crash 2; 3.0, ScenarioAction.Restart 2 ]
        "two-leave",
        3UL,
        scenario
            2
            6.0
            [
                1.0, ScenarioAction.Leave 2
                2.0, ScenarioAction.Reuse 2
                3.0, ScenarioAction.ChangeIdentity 1
            ]
        "two-false-suspicion", 4UL, scenario 2 5.0 [ 1.0, ScenarioAction.Pause(1, seconds 1.5) ]
        "two-forgotten", 5UL, scenario 2 9.0 [ 1.0, ScenarioAction.Crash 2; 8.0, ScenarioAction.Restart 2 ]
        "three-loss", 6UL, { scenario 3 3.0 [] with Quality = lossy }
        "three-kill", 7UL, scenario 3 5.0 [ 1.0, ScenarioAction.Crash 3; 3.5, ScenarioAction.Restart 3 ]
        "three-leave", 8UL, scenario 3 4.0 [ 1.0, ScenarioAction.Leave 1; 2.0, ScenarioAction.Reuse 1 ]
        "three-false-suspicion", 9UL, scenario 3 4.0 [ 1.0, ScenarioAction.Pause(2, seconds 1.5) ]
        "three-one-way",
        10UL,
        scenario 3 4.0 [ 1.0, ScenarioAction.Cut([ 1 ], [ 2 ]); 2.0, ScenarioAction.Heal ]
    ]

/// A run of members with a preset. Its times are in probe periods.
let private preset (config: SwimConfig) (nodes: int) (periods: float) actions : Scenario =
    let after (count: float) : TimeSpan = config.ProbePeriod * count

    Scenario.quiet nodes config (after periods)
    |> Scenario.withActions [ for time, action in actions -> after time, action ]

/// The runs of default members. Only one departs from its preset, because forgetting a member takes a day there.
let defaultRuns: (string * uint64 * Scenario) list =
    let lan = SwimConfig.Lan()
    let local = SwimConfig.Local()

    [
        // Member 3 calls the roll, and the others confirm their suspicion. Each side then refutes its Down.
        "lan-cut-off",
        11UL,
        preset lan 3 15.0 [ 2.5, ScenarioAction.Split [ [ 3 ] ]; 10.5, ScenarioAction.Heal ]
        "lan-kill",
        12UL,
        preset
            lan
            4
            13.0
            [
                1.5, ScenarioAction.Share(2, SharedItemKind.State, "colour", 8)
                2.5, ScenarioAction.Crash 4
                10.5, ScenarioAction.Restart 4
            ]
        // Member 3 misses the gossip about the leave, so only a sync can tell it.
        "lan-missed-leave",
        17UL,
        preset
            lan
            4
            7.0
            [
                2.05, ScenarioAction.Split [ [ 3 ] ]
                2.1, ScenarioAction.Leave 4
                2.2, ScenarioAction.Crash 4
                2.9, ScenarioAction.Heal
            ]
        // Member 3 declares all others Down, and returns to a cluster that has lost member 4.
        "lan-return",
        18UL,
        preset
            lan
            4
            13.0
            [
                1.5, ScenarioAction.Split [ [ 3 ] ]
                1.6, ScenarioAction.Crash 4
                10.0, ScenarioAction.Heal
            ]
        // No member watches another, so a probe fails before the closed port counts.
        "lan-closed-port",
        21UL,
        { preset lan 3 6.0 [ 1.5, ScenarioAction.Crash 3 ] with
            FastCrashDetection = true
        }
        // Members 4 and 5 crash together, then member 3, and then member 2, for which no helper is left. `hostRequests` has the watch and the relay.
        "lan-watch",
        20UL,
        preset
            lan
            5
            4.0
            [
                1.5, ScenarioAction.Share(2, SharedItemKind.State, "colour", 8)
                2.5, ScenarioAction.Crash 4
                2.5, ScenarioAction.Crash 5
                3.2, ScenarioAction.Crash 3
                3.7, ScenarioAction.Crash 2
            ]
        "local-leave",
        13UL,
        preset
            local
            3
            8.0
            [
                2.0, ScenarioAction.Leave 1
                4.0, ScenarioAction.Reuse 1
                5.5, ScenarioAction.ChangeIdentity 2
            ]
        "local-loss",
        14UL,
        { preset local 3 12.0 [ 6.0, ScenarioAction.Freeze(2, seconds 0.7) ] with
            Quality = { lossy with Loss = 300_000 }
        }
        "local-partition",
        15UL,
        preset local 5 18.0 [ 2.5, ScenarioAction.Split [ [ 1; 2 ] ]; 14.0, ScenarioAction.Heal ]
        // Member 3 hears the others, but gets no answer.
        "local-mute", 19UL, preset local 3 29.0 [ 1.5, ScenarioAction.Cut([ 3 ], [ 1; 2 ]) ]
        "local-forgotten",
        16UL,
        preset { local with RemoveDownAfter = seconds 0.5 } 3 16.0 [ 1.5, ScenarioAction.Split [ [ 3 ] ] ]
    ]

/// An event that a host gives to its member, with the time and the number of that member.
type private HostRequest = TimeSpan * int * Event<NodeIdentity>

/// The simulator has no host that watches a member (R14.13) or has news passed on (R8.8), so a run gets these events from a script.
let private hostRequests (name: string) : HostRequest list =
    let identityOf (number: int) : NodeIdentity = IdentityScheme.node.Identity number 1

    let detect (time: float) (target: int) (helper: int) : HostRequest list =
        [
            seconds time, 1, CrashSuspected(identityOf target)
            seconds (time + 0.02), helper, PortReportedClosed(identityOf target)
            seconds (time + 0.02), helper, PassOnNews
            seconds (time + 0.03), 1, PassOnNews
        ]

    if name = "lan-watch" then
        [
            seconds 1.51, 1, PassOnNews
            // No other member has failed to reach member 4 yet, so this report changes nothing.
            seconds 2.51, 3, PortReportedClosed(identityOf 4)
            yield! detect 2.52 4 2
            yield! detect 2.57 5 3
            yield! detect 3.22 3 2
            seconds 3.72, 1, CrashSuspected(identityOf 2)
        ]
    else
        []

/// All runs that are kept in `spec/vectors`.
let runs: (string * uint64 * Scenario) list = focaRuns @ defaultRuns

/// A run of three to six default members on a lossy network, with faults that the random seed chooses.
let randomRun (randomSeed: int) : Scenario =
    let random = Random randomSeed
    let config = if randomSeed % 2 = 0 then SwimConfig.Lan() else SwimConfig.Local()
    let nodes = random.Next(3, 7)

    let fault (start: float) : (float * ScenarioAction) list =
        let node = random.Next(1, nodes + 1)
        let periods = 1.0 + random.NextDouble() * 9.0
        let during first last = [ start, first; start + periods, last ]

        match random.Next 7 with
        | 0 -> during (ScenarioAction.Crash node) (ScenarioAction.Restart node)
        | 1 -> during (ScenarioAction.Leave node) (ScenarioAction.Reuse node)
        | 2 -> during (ScenarioAction.Split [ [ 1..node ] ]) ScenarioAction.Heal
        | 3 -> during (ScenarioAction.Deafen(node, 900_000, [])) ScenarioAction.Heal
        | 4 -> during (ScenarioAction.Streams false) (ScenarioAction.ChangeIdentity node)
        | 5 -> [ start, ScenarioAction.Pause(node, config.ProbePeriod * periods) ]
        | _ -> [ start, ScenarioAction.Freeze(node, config.ProbePeriod * periods) ]

    { preset config nodes 28.0 (fault 2.0 @ fault 13.0) with
        Quality = { lossy with Loss = random.Next 300_000 }
    }

/// Runs a scenario and writes its trace; how many lines it has.
let private write
    (randomSeed: uint64)
    (scenario: Scenario)
    (requests: HostRequest list)
    (output: Stream)
    : int =
    let writer = TraceWriter<NodeIdentity>(output, nameOf)

    let observer =
        { new IRunObserver<NodeIdentity> with
            member _.Started(_, node) = writer.Started(node.State, node.Rules.Config, true)
            member _.Stopped(_, _) = ()

            member _.Stepped(_, node, before, event, effects) =
                writer.Stepped(node.Rules, before, event, effects, node.State)

            member _.Configured(_, _) = ()
            member _.Acted(_, _) = ()
        }

    let world = World(IdentityScheme.node, scenario, randomSeed, observer, StepRunner())
    world.Begin()

    for time, number, event in requests do
        world.RunUntil time
        world.Nodes[number - 1].Handle event

    world.RunUntil scenario.Length
    writer.Lines

/// The trace of a run, as it is now.
let traceOf (name: string) : byte[] =
    let _, randomSeed, scenario = runs |> List.find (fun (other, _, _) -> other = name)
    use output = new MemoryStream()
    write randomSeed scenario (hostRequests name) output |> ignore
    output.ToArray()

let private fileOf folder name = Path.Combine(folder, $"trace-{name}.jsonl.gz")

/// The trace of a run as the model checker followed it.
let followed (vectors: string) (name: string) : byte[] =
    use file = File.OpenRead(fileOf vectors name)
    use unzipped = new GZipStream(file, CompressionMode.Decompress)
    use output = new MemoryStream()
    unzipped.CopyTo output
    output.ToArray()

/// Keeps all traces, once the model checker has followed them.
let keepAll (vectors: string) : unit =
    for name, _, _ in runs do
        use file = File.Create(fileOf vectors name)
        use zipped = new GZipStream(file, CompressionLevel.SmallestSize)
        zipped.Write(ReadOnlySpan(traceOf name))

/// Writes each trace to a folder of its own within this one: a folder is a cluster.
let writeAll (folder: string) : unit =
    for name, _, _ in runs do
        let own = Directory.CreateDirectory(Path.Combine(folder, name))
        let trace = traceOf name
        File.WriteAllBytes(Path.Combine(own.FullName, "members.trace.jsonl"), trace)
        printfn "%s: %d lines" name (trace |> Array.filter ((=) (byte '\n')) |> Array.length)

/// Writes the traces of the random runs from seed `first` to seed `last`, each to a folder of its own.
let writeRandom (folder: string) (first: int) (last: int) : unit =
    for randomSeed in first..last do
        let own = Directory.CreateDirectory(Path.Combine(folder, $"random-{randomSeed}"))
        use file = File.Create(Path.Combine(own.FullName, "members.trace.jsonl"))
        printfn "%s: %d lines" own.Name (write (uint64 randomSeed) (randomRun randomSeed) [] file)
