namespace Swim.Cli

open Argu

/// `swim simulate`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type SimulateArgument =
    | [<Unique>] Nodes of N: int
    | [<Unique>] Config of ``lan|wan|simple|local|foca-lan|foca-wan``: string list
    | [<Unique; CustomCommandLine "--fast-crash-detection">] FastCrashDetection
    | [<Unique>] Loss of PERCENT: string
    | [<Unique>] Latency of TIME: string
    | Kill of COUNT: string list
    | [<CustomCommandLine "--lose-machine">] LoseMachine of COUNT: string list
    | Pause of COUNT: string list
    | Partition of COUNT: string list
    | [<Unique>] Seconds of N: int
    | [<Unique>] Scenario of FILE: string
    | [<Unique>] Print
    | [<Unique; CustomCommandLine "--random-seed">] RandomSeed of N: uint64
    | [<Unique>] Runs of N: int
    | [<Unique>] Threads of N: int
    | [<Unique>] Unchecked
    | [<Unique>] Plot of FILE: string
    | [<Unique>] Trace of FILE: string
    | [<Unique>] Json
    | [<Unique>] Experiment of ``swim-paper|lifeguard|completeness|rapid``: string
    | [<Unique>] Fraction of PART: string
    | [<Unique>] Only of TEXT: string
    | [<Unique>] Results of FILE: string
    | [<Unique>] Markdown

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Nodes _ -> "how many members, from 1 to 65000; 16 if not given"
            | Config _ ->
                "the parameters of the protocol: lan, wan, simple (the paper's), local (one machine), foca-lan or "
                + "foca-wan (foca's), followed by what differs, as in lan probe-period=500ms; lan if not given"
            | FastCrashDetection ->
                "members ask the machine of a silent member whether its port is closed, as with that option of swim agent"
            | Loss _ -> "the percentage of packets that are lost; 0 if not given"
            | Latency _ ->
                "how long a packet takes: 5ms, 1ms..5ms, or median/99th/longest as in 1ms/20ms/100ms; "
                + "100us..500us if not given"
            | Kill _ ->
                "how many members crash while their machines stay up, and when: 2 at 20s. If no option causes a fault, "
                + "one member crashes after a third of the time"
            | LoseMachine _ ->
                "how many members end with their machines, which then report no closed port, and when: 2 at 20s"
            | Pause _ ->
                "how many members can neither send nor receive for a while, and then receive all that arrived "
                + "meanwhile: 2 at 20s for 10s"
            | Partition _ ->
                "how many members a partition separates from the others for a while: 4 at 20s for 10s"
            | Seconds _ ->
                "the length of a run in virtual time, from 1 to 2592000; 60 probe periods if not given"
            | Scenario _ -> "a file with all of the above and more, in the format that --print prints"
            | Print -> "print the scenario, and run nothing"
            | RandomSeed _ ->
                "the random seed of the first run; each later run takes the next number. 1 if not given"
            | Runs _ -> "how many runs, from 1 to 1000000; 10 if not given"
            | Threads _ -> "how many runs to make in parallel; the number of cores if not given"
            | Unchecked -> "skip the checks of every step and of the cluster at the end; faster"
            | Plot _ ->
                "draw when outages are detected, how the updates spread and what is sent: FILE.svg or FILE.png"
            | Trace _ -> "record every step of every member of the first run in a new file, for swim replay"
            | Json -> "print only one JSON object, the same for the same scenario and random seeds"
            | Experiment _ -> "make an experiment"
            | Fraction _ -> "the fraction of the experiment's runs to make, such as 0.05; 1 if not given"
            | Only _ ->
                "only the runs of the experiment whose names contain this, as in alpha5/ours; the names are in the file "
                + "of --results"
            | Results _ ->
                "keep the results of the experiment in a file, from which an interrupted one continues"
            | Markdown -> "print the tables of the experiment in Markdown"
