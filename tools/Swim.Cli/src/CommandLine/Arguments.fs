namespace Swim.Cli

open Argu

// A command is a union here, a case of CommandArgument, a guide in Guide.fs, and a room with the file that runs it.
// The help shows the names of the fields. One with a | lists the words that can be typed, which shells complete.

/// `swim demo`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type DemoArgument =
    | [<Unique>] Nodes of N: int
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Nodes _ -> "how many nodes, from 3 to 64; 5 if not given"
            | Json -> "print only one JSON object, with the measured times in milliseconds"

/// `swim agent`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type AgentArgument =
    | [<Unique>] Bind of ``ADDRESS:PORT``: string
    | [<Unique>] Advertise of ``ADDRESS:PORT``: string
    | Join of ``HOST:PORT``: string list
    | [<Unique>] Cluster of NAME: string
    | [<CustomCommandLine "--allowed-networks">] AllowedNetworks of RANGE: string list
    | [<Unique>] Keys of FILE: string
    | [<Unique>] Encryption of ``required|preferred|accepted``: string
    | Acknowledge of CHECK: string list
    | [<Unique>] Signing of ``none|optional|required``: string
    | [<Unique>] Wire of ``swim|foca-postcard|foca-bincode|foca-bincode-legacy``: string
    | [<Unique>] Name of NAME: string
    | Tag of ``KEY=VALUE``: string list
    | [<Unique>] Config of ``lan|wan|simple|local|foca-lan|foca-wan``: string list
    | [<Unique; CustomCommandLine "--fast-crash-detection">] FastCrashDetection of
        ``true|false``: string option
    | [<Unique>] Nodes of N: int
    | [<Unique>] Stats of SECONDS: int
    | [<Unique>] Record of FILE: string
    | [<Unique>] Dashboard of ``ADDRESS:PORT``: string
    | [<Unique; CustomCommandLine "--no-dashboard">] NoDashboard
    | [<Unique; CustomCommandLine "--record-max-bytes">] RecordMaxBytes of BYTES: int64
    | [<Unique; CustomCommandLine "--log-level">] LogLevel of
        ``trace|debug|information|warning|error|critical|none``: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Bind _ ->
                "the address to listen on. If not given, 127.0.0.1:7946, or with --keys or --acknowledge no-key 0.0.0.0:7946, all "
                + "IPv4 addresses. Port 0 takes a free one. Write IPv6 as [::1]:7946"
            | Advertise _ ->
                "the address at which other members reach this one, if it is not the one it listens on: behind NAT. Also an interface "
                + "(eth1) or a network (10.0.2.0/24). If not given, the one from which this machine reaches the seeds"
            | Join _ ->
                "the seeds: members to join through, by address, name or the name of SRV records (_swim._udp.example.org); "
                + "one that answers is enough. Without any, this member starts a cluster"
            | Cluster _ ->
                "the name of the cluster; packets of clusters with other names are refused. swim if not given"
            | AllowedNetworks _ ->
                "the ranges of addresses that members have, such as 10.0.0.0/16; packets, connections, seeds and members "
                + "outside them are refused. All addresses if not given"
            | Keys _ ->
                "a file with the keys of the cluster, one a line, as swim keygen prints them. The member keeps it up to date "
                + "when the keys change. Without it packets are not encrypted, and the member must stay on loopback"
            | Encryption _ ->
                "what to do with the keys: required, preferred (accept plain packets too) or accepted (send plain ones); "
                + "required if not given. A running cluster gets encryption in the steps accepted, preferred, required"
            | Acknowledge _ ->
                "the ids of production checks whose findings are deliberate: no-key lets other machines reach a member without a key, "
                + "and open-dashboard lets everyone read the dashboard"
            | Signing _ ->
                "whether members sign their incarnations, so that no other one can refute or leave in their name: none, optional "
                + "(believe members that do not) or required; none if not given"
            | Wire _ ->
                "what the members of the cluster speak: swim, or that of the Rust crate foca 1.0 with one of its codecs, "
                + "foca-postcard, foca-bincode or foca-bincode-legacy; swim if not given"
            | Name _ -> "the name that other members see, such as web-1; none if not given"
            | Tag _ -> "what else other members see of this one, such as zone=eu-1"
            | Config _ ->
                "the parameters of the protocol, the same for all members: lan, wan, simple (the paper's), local (one "
                + "machine), foca-lan or foca-wan (foca's), followed by what differs, as in lan indirect-probes=5; lan "
                + "if not given"
            | FastCrashDetection _ ->
                "whether a member that does not answer is down at once if two members find its ports closed; true if "
                + "not given"
            | Nodes _ ->
                "the expected number of members, from 1 to 1000000, for foca-lan and foca-wan; 16 if not given"
            | Stats _ -> "print the statistics at this interval, from 1 to 86400 seconds; never if not given"
            | Record _ ->
                "record every input of this member in a new file, so that it can be replayed; without "
                + "--record-max-bytes the file grows without a bound"
            | Dashboard _ ->
                "the address to serve the dashboard on, a page to open in a browser; if not given 127.0.0.1:8946, or "
                + "a free port if that is taken. It needs the token in the printed link or file, or that in SWIM_CONTROL_TOKEN. "
                + "Beyond loopback it is read-only unless that variable is set"
            | NoDashboard -> "serve no dashboard"
            | RecordMaxBytes _ ->
                "how many bytes of recordings to keep, at least 65536: at half of that, FILE is renamed to FILE.1, "
                + "replacing an older one, and a new FILE continues the recording"
            | LogLevel _ -> "the lowest level to log to stderr; warning if not given"
            | Json -> "print one JSON object per line instead of text"

/// `swim members`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type MembersArgument =
    | [<Unique>] Agent of URL: string
    | Tag of ``KEY=VALUE``: string list
    | [<Unique>] Sort of ``endpoint|name|status|generation|incarnation|change``: string
    | [<Unique>] Watch
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Agent _ -> SharedUsage.Agent
            | Tag _ -> "only the members with all of these tags"
            | Sort _ -> "the column to sort by; endpoint, after the agent's own member, if not given"
            | Watch -> "then print one line for each event, until Ctrl+C"
            | Json -> "print JSON instead of text: one object, or one per line with --watch"

/// `swim top`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type TopArgument =
    | [<Unique>] Agent of URL: string
    | [<Unique>] Sort of ``status|name|endpoint|for|round-trip|suspected``: string
    | [<Unique>] Filter of TEXT: string
    | [<Unique>] Once
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Agent _ -> SharedUsage.Agent
            | Sort _ -> "the column to sort by; status, with trouble first, if not given"
            | Filter _ -> "only the members with this text in their name, address, status or tags"
            | Once -> "print the table once and exit, as without a terminal"
            | Json -> "print one JSON object and exit"

/// `swim leave`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type LeaveArgument =
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Agent _ -> SharedUsage.Agent
            | Json -> "print one JSON object instead of text"

/// `swim event`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type EventArgument =
    | [<MainCommand; Unique>] Event of NAME: string list
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Event _ -> "the name of the event, and its payload as text if there is one"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print one JSON object instead of text"

/// `swim query`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type QueryArgument =
    | [<MainCommand; Unique>] Query of NAME: string list
    | [<Unique>] Agent of URL: string
    | Member of NAME: string list
    | Tag of ``KEY=VALUE``: string list
    | [<Unique>] Seconds of N: int
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Query _ ->
                "the name of the query, and its payload as text if there is one; every member answers ping"
            | Agent _ -> SharedUsage.Agent
            | Member _ -> "ask only the members of these names"
            | Tag _ -> "ask only the members with all of these tags"
            | Seconds _ ->
                "the longest time to wait for answers, from 1 to 60; 5 if not given. It ends sooner if all have answered"
            | Json -> "print a JSON array instead of text"

/// `swim keygen`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type KeygenArgument =
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Json -> "print one JSON object instead of text"

/// `swim keys`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type KeysArgument =
    | [<MainCommand; Unique>] Step of ``list|rotate|install|use|remove``: string list
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Step _ ->
                "list, which is the default; rotate, which replaces all keys by a new one; or one step: install, use ID, remove ID"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print JSON instead of text"

/// `swim why`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type WhyArgument =
    | [<MainCommand; Unique>] Member of MEMBER: string
    | Agent of URL: string
    | Recording of FILE: string
    | [<Unique>] Plot of FILE: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Member _ ->
                "the address or name of the member that went down, or was suspected; if not given, all such members are listed"
            | Agent _ ->
                SharedUsage.Agent
                + ". Give the option again for each member to ask: "
                + "more of them know more. One that cannot be reached is named and left out"
            | Recording _ -> "a recording to take the evidence from; may be given again, and with --agent"
            | Plot _ -> "draw who noticed what, and when, into a new SVG file"
            | Json -> "print one JSON object instead of text"

/// `swim replay`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type ReplayArgument =
    | [<MainCommand; Unique>] File of FILE: string
    | [<Unique>] Member of NAME: string
    | [<Unique>] Step
    | [<Unique>] Until of ENTRY: int64
    | [<Unique; CustomCommandLine "--to-test">] ToTest of FILE: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | File _ -> "a recording, from swim agent --record or swim simulate --trace"
            | Member _ ->
                "print the timeline of one member, given by number, address or identity: its inputs, its effects and "
                + "the changes in its view"
            | Step ->
                "go through it step by step: Enter for the next, a number for that many, b to go back, q to quit"
            | Until _ ->
                "stop after that entry, as if the recording ended there; the timeline shows the numbers"
            | ToTest _ ->
                "write the replay, with the effects that this version computes, to a new file: a case for the suite, "
                + "which replays all of spec/vectors/recordings"
            | Json -> "print JSON instead of text: one object, or one per line with --member"

/// `swim completion`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type CompletionArgument =
    | [<MainCommand; Unique>] Shell of ``bash|zsh|fish|pwsh``: string list

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Shell _ -> "the shell that is to complete them"

/// `swim help`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type HelpArgument =
    | [<MainCommand; Unique>] Topic of TOPIC: string list

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Topic _ -> "one of the topics that swim help lists, or a command"

/// The command line.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type CommandArgument =
    | [<CliPrefix(CliPrefix.None)>] Demo of ParseResults<DemoArgument>
    | [<CliPrefix(CliPrefix.None)>] Agent of ParseResults<AgentArgument>
    | [<CliPrefix(CliPrefix.None)>] Members of ParseResults<MembersArgument>
    | [<CliPrefix(CliPrefix.None)>] Top of ParseResults<TopArgument>
    // F# does not allow a case with the name Tags.
    | [<CustomCommandLine "tags">] OwnTags of ParseResults<TagsArgument>
    | [<CliPrefix(CliPrefix.None)>] Join of ParseResults<JoinArgument>
    | [<CliPrefix(CliPrefix.None)>] Leave of ParseResults<LeaveArgument>
    | [<CliPrefix(CliPrefix.None)>] Remove of ParseResults<RemoveArgument>
    | [<CliPrefix(CliPrefix.None)>] Event of ParseResults<EventArgument>
    | [<CliPrefix(CliPrefix.None)>] Query of ParseResults<QueryArgument>
    | [<CliPrefix(CliPrefix.None)>] Why of ParseResults<WhyArgument>
    | [<CliPrefix(CliPrefix.None)>] Doctor of ParseResults<DoctorArgument>
    | [<CliPrefix(CliPrefix.None)>] Keygen of ParseResults<KeygenArgument>
    | [<CliPrefix(CliPrefix.None)>] Keys of ParseResults<KeysArgument>
    | [<CliPrefix(CliPrefix.None)>] Jobs of ParseResults<JobsArgument>
    | [<CliPrefix(CliPrefix.None)>] Caches of ParseResults<ListingArgument>
    | [<CliPrefix(CliPrefix.None)>] Services of ParseResults<ListingArgument>
    | [<CliPrefix(CliPrefix.None)>] Owners of ParseResults<OwnersArgument>
    | [<CliPrefix(CliPrefix.None)>] Page of ParseResults<PageArgument>
    | [<CliPrefix(CliPrefix.None)>] Simulate of ParseResults<SimulateArgument>
    | [<CliPrefix(CliPrefix.None)>] Replay of ParseResults<ReplayArgument>
    | [<CliPrefix(CliPrefix.None)>] Completion of ParseResults<CompletionArgument>
    | [<CliPrefix(CliPrefix.None)>] Help of ParseResults<HelpArgument>
    | [<Unique>] Version

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Demo _ -> "watch a cluster on this machine form, lose members and heal"
            | Agent _ -> "run one member of a cluster"
            | Members _ -> "print the members that an agent knows"
            | Top _ -> "show live what an agent sees of its cluster"
            | OwnTags _ -> "show and change the tags of an agent"
            | Join _ -> "make a running agent join a cluster"
            | Leave _ -> "make an agent leave its cluster and exit"
            | Remove _ -> "make all members stop waiting for one that is gone"
            | Event _ -> "tell all members that something happened"
            | Query _ -> "ask all members, and print their answers"
            | Why _ -> "say why a member went down, and who noticed what"
            | Doctor _ -> "check whether a cluster is ready for production"
            | Keygen _ -> "make a key, with which members encrypt their packets"
            | Keys _ -> "show and change the keys of a running cluster"
            | Jobs _ -> "show the jobs of a cluster, their runs and errors, or run one now"
            | Caches _ -> "show the removals and clearings of the caches of a cluster"
            | Services _ -> "show who serves each service, and where"
            | Owners _ -> "show how keys are divided among members, or who owns one"
            | Page _ -> "print any page of the dashboard, such as messages or state"
            | Simulate _ -> "measure what a cluster would do, on a virtual network with faults"
            | Replay _ -> "replay a recording, check every step, and show what its members saw"
            | Completion _ -> "print a script with which a shell completes these commands"
            | Help _ -> "print what to do about a problem, by topic"
            | Version -> "print the version"
