namespace Swim.Cli

/// The guides of all commands.
[<RequireQualifiedAccess; CompilationRepresentation(CompilationRepresentationFlags.ModuleSuffix)>]
module Guide =

    let private demo =
        {
            About =
                "Runs a cluster of real nodes in this process, over UDP on 127.0.0.1, and shows\n\
                 live how the nodes join, how the others detect a node that is killed and see it\n\
                 come back, how a node leaves, and how one that is cut off is declared down and\n\
                 comes back under the identity that it had. Takes a few seconds. Exits with 0\n\
                 only if all of that happened."
            Examples =
                [ "swim demo"; "swim demo --nodes 16"; "swim demo --json | jq .killed_detected_all_ms" ]
            Usages = [ "--nodes", "--nodes 5"; "--json", "--json" ]
        }

    let private agent =
        {
            About =
                "Runs one member of a cluster until SIGINT (Ctrl+C) or SIGTERM, on which it\n\
                 leaves and exits with 0, also in the background of a script. Prints a line when\n\
                 it listens, one with the link to its dashboard, one for every event, and its\n\
                 statistics at the end. On SIGHUP it reads its keys again. Without a key, it\n\
                 stays on this machine."
            Examples =
                [
                    "swim agent --bind 127.0.0.1:7946"
                    "swim agent --bind 127.0.0.1:7947 --join 127.0.0.1:7946"
                    "swim agent --bind 127.0.0.1:0 --join 127.0.0.1 --name web-1 --tag zone=eu-1"
                    "swim agent --bind 127.0.0.1:7947 --join 127.0.0.1:7946 --keys swim.keys"
                    "swim agent --bind 127.0.0.1:0 --join 127.0.0.1:7946 --record member.swimrec"
                    "swim agent --bind 127.0.0.1:0 --join 127.0.0.1 --dashboard 127.0.0.1:8080"
                    "swim agent --keys swim.keys --join _swim._udp.example.org"
                    "swim agent --keys swim.keys --advertise 10.0.0.2 --join example.org --json"
                ]
            Usages =
                [
                    "--bind", "--bind 127.0.0.1:7946"
                    "--advertise", "--advertise 10.0.0.2:7946"
                    "--join", "--join 127.0.0.1:7946"
                    "--cluster", "--cluster shop"
                    "--allowed-networks", "--allowed-networks 10.0.0.0/16"
                    "--keys", "--keys swim.keys"
                    "--encryption", "--encryption required"
                    "--acknowledge", "--acknowledge no-key"
                    "--name", "--name web-1"
                    "--tag", "--tag zone=eu-1"
                    "--config", "--config lan"
                    "--nodes", "--nodes 16"
                    "--stats", "--stats 10"
                    "--record", "--record member.swimrec"
                    "--dashboard", "--dashboard 127.0.0.1:8080"
                    "--no-dashboard", "--no-dashboard"
                    "--fast-crash-detection", "--fast-crash-detection"
                    "--record-max-bytes", "--record-max-bytes 100000000"
                    "--log-level", "--log-level warning"
                    "--json", "--json"
                ]
        }

    let private members =
        {
            About =
                "Prints what an agent knows of its cluster: each member with its status, its\n\
                 incarnation, the time of its last change, its name and its tags."
            Examples =
                [
                    "swim members"
                    "swim members --tag zone=eu-1 --sort name"
                    "swim members --agent 10.0.0.1:5000 --watch"
                    "swim members --json | jq .alive"
                ]
            Usages =
                [
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--tag", "--tag zone=eu-1"
                    "--sort", "--sort name"
                    "--watch", "--watch"
                    "--json", "--json"
                ]
        }

    let private top =
        {
            About =
                "Shows live what an agent sees of its cluster: its members with their status, for\n\
                 how long they have it, how fast they answer and how often they were suspected;\n\
                 what the agent sends and receives, its own health, and the alarms of the last minute.\n\
                 q quits. Without a terminal it prints this once."
            Examples =
                [
                    "swim top"
                    "swim top --sort suspected --filter zone=eu-1"
                    "swim top --json | jq .recentAlarms"
                ]
            Usages =
                [
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--sort", "--sort suspected"
                    "--filter", "--filter web"
                    "--once", "--once"
                    "--json", "--json"
                ]
        }

    let private tags =
        {
            About =
                "Shows the tags of an agent, or changes them at all members. A change lasts until\n\
                 the agent restarts. Tags that a cache, a job or an announced service has set\n\
                 cannot be changed."
            Examples = [ "swim tags"; "swim tags set zone=eu-1 role=web"; "swim tags delete role" ]
            Usages = [ "--agent", "--agent http://127.0.0.1:8080/"; "--json", "--json" ]
        }

    let private join =
        {
            About =
                "Makes a running agent join the cluster of other members. If it is in a cluster\n\
                 already, the two merge. Exits with 0 if at least one of them has answered."
            Examples = [ "swim join 10.0.0.2"; "swim join 10.0.0.2:7946 seed.example.org --json" ]
            Usages =
                [
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--seconds", "--seconds 5"
                    "--json", "--json"
                ]
        }

    let private remove =
        {
            About =
                "Tells all members that one that is down will not come back. They stop asking it,\n\
                 and no rotation of keys, cache or job waits for it. Make sure that its process\n\
                 has ended: if it is only cut off, its jobs may run twice until it is back."
            Examples = [ "swim remove web-3"; "swim remove 10.0.0.3:7946" ]
            Usages =
                [
                    "MEMBER", "swim remove web-3"
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--json", "--json"
                ]
        }

    let private leave =
        {
            About =
                "Makes an agent leave its cluster, so that the other members know at once, and\n\
                 exit. The agent's dashboard must be on loopback: elsewhere it is read-only."
            Examples = [ "swim leave" ]
            Usages = [ "--agent", "--agent http://127.0.0.1:8080/"; "--json", "--json" ]
        }

    let private event =
        {
            About =
                "Tells all members of an agent's cluster that something happened, each once. The\n\
                 agent's dashboard must be on loopback: elsewhere it is read-only."
            Examples = [ "swim event deploy"; "swim event deploy v2.1" ]
            Usages =
                [
                    "NAME", "swim event deploy"
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--json", "--json"
                ]
        }

    let private query =
        {
            About =
                "Asks all members of an agent's cluster, or some, and prints their answers. The\n\
                 agent's dashboard must be on loopback: elsewhere it is read-only."
            Examples = [ "swim query ping"; "swim query ping --tag zone=eu-1 --json" ]
            Usages =
                [
                    "NAME", "swim query ping"
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--member", "--member web-1"
                    "--tag", "--tag zone=eu-1"
                    "--seconds", "--seconds 5"
                    "--json", "--json"
                ]
        }

    let private why =
        {
            About =
                "Says why a member went down, or was suspected: what most likely happened, and\n\
                 who noticed what, and when. Agents keep what they noticed for hours; those on\n\
                 the other side of a split, and the member itself, know the rest."
            Examples =
                [
                    "swim why"
                    "swim why web-3"
                    "swim why 10.0.0.3:7946 --agent 10.0.0.1:8080 --agent 10.0.0.2:8080"
                    "swim why 10.0.0.3:7946 --recording member.swimrec --plot why.svg"
                ]
            Usages =
                [
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--recording", "--recording member.swimrec"
                    "--plot", "--plot why.svg"
                    "--json", "--json"
                ]
        }

    let private doctor =
        {
            About =
                "Asks the members of a cluster what their production checks have found, and has them\n\
                 try UDP and TCP to each other. Exits with 1 if there is a problem."
            Examples = [ "swim doctor"; "swim doctor --agent 10.0.0.1:8080 --members 3 --json" ]
            Usages =
                [
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--members", "--members 3"
                    "--fail-on-warnings", "--fail-on-warnings"
                    "--json", "--json"
                ]
        }

    let private keygen =
        {
            About =
                "Prints a new key. The members of a cluster encrypt their packets with it. Keep it\n\
                 in a file that only they can read."
            Examples = [ "(umask 077 && swim keygen > swim.keys)" ]
            Usages = [ "--json", "--json" ]
        }

    let private keys =
        {
            About =
                "Shows the keys of an agent's cluster, and changes them while it runs. A step is\n\
                 refused while it would cut a member off. A key itself is never shown. The agent's\n\
                 dashboard must be on loopback: elsewhere it is read-only."
            Examples = [ "swim keys"; "swim keys rotate"; "swim keys remove 1a2b3c4d" ]
            Usages =
                [
                    "STEP", "swim keys rotate"
                    "--agent", "--agent http://127.0.0.1:8080/"
                    "--json", "--json"
                ]
        }

    let private simulate =
        {
            About =
                "Runs a cluster on a virtual network and clock, many times, and reports how soon\n\
                 it detects a crash, how many false positives there are, and how much it sends.\n\
                 The scenario and a random seed determine a run, on every machine. Checks every\n\
                 step of every member, and judges the cluster once all faults are over; exits\n\
                 with 1 if a check fails, and prints the command that reproduces it."
            Examples =
                [
                    "swim simulate"
                    "swim simulate --nodes 100 --loss 5 --latency 1ms..20ms --plot cluster.svg"
                    "swim simulate --nodes 32 --pause 4 at 20s for 15s --runs 50"
                    "swim simulate --config wan probe-period=2s --json"
                    "swim simulate --print > mine.txt && swim simulate --scenario mine.txt"
                    "swim simulate --runs 1 --trace run.swimrec && swim replay run.swimrec"
                    "swim simulate --experiment swim-paper --fraction 0.05"
                ]
            Usages =
                [
                    "--nodes", "--nodes 16"
                    "--config", "--config lan"
                    "--loss", "--loss 5"
                    "--latency", "--latency 1ms..5ms"
                    "--kill", "--kill 1 at 20s"
                    "--lose-machine", "--lose-machine 1 at 20s"
                    "--fast-crash-detection", "--fast-crash-detection"
                    "--pause", "--pause 2 at 20s for 10s"
                    "--partition", "--partition 4 at 20s for 10s"
                    "--seconds", "--seconds 60"
                    "--scenario", "--scenario mine.txt"
                    "--print", "--print"
                    "--random-seed", "--random-seed 1"
                    "--runs", "--runs 10"
                    "--threads", "--threads 2"
                    "--unchecked", "--unchecked"
                    "--plot", "--plot swim.svg"
                    "--trace", "--trace run.swimrec"
                    "--json", "--json"
                    "--experiment", "--experiment swim-paper"
                    "--fraction", "--fraction 0.05"
                    "--only", "--only alpha5/ours"
                    "--results", "--results results.jsonl"
                    "--markdown", "--markdown"
                ]
        }

    let private replay =
        {
            About =
                "Replays every step of a recording, compares its outcome with the recorded one,\n\
                 and checks all invariants of the protocol. Exits with 0 only if every step is as\n\
                 recorded, no invariant is broken and the file is undamaged. A damaged file is\n\
                 replayed up to the damage."
            Examples =
                [
                    "swim replay member.swimrec"
                    "swim replay run.swimrec --member 3"
                    "swim replay run.swimrec --member 10.0.0.1:3 --step"
                    "swim replay run.swimrec --until 5000 --to-test case.swimrec"
                ]
            Usages =
                [
                    "FILE", "swim replay member.swimrec"
                    "--member", "--member 3"
                    "--step", "--step"
                    "--until", "--until 1000"
                    "--to-test", "--to-test case.swimrec"
                    "--json", "--json"
                ]
        }

    let private completion =
        {
            About =
                "Prints a script with which a shell completes the commands and options of swim,\n\
                 and the names of files after those that take one. Its first line says where to\n\
                 put it."
            Examples =
                [
                    "eval \"$(swim completion bash)\""
                    "swim completion pwsh | Out-String | Invoke-Expression"
                ]
            Usages = [ "SHELL", "swim completion bash" ]
        }

    let private help =
        {
            About = "Prints what to do about a problem, in a few lines. Without a topic it lists them."
            Examples = [ "swim help"; "swim help joining" ]
            Usages = [ "TOPIC", "swim help joining" ]
        }

    /// The guide of `swim` itself.
    let root =
        {
            About =
                "Cluster membership by SWIM: each member knows which other members are alive, and\n\
                 learns within seconds which ones joined, left or crashed."
            Examples =
                [
                    "swim demo"
                    "swim agent --bind 127.0.0.1:7946"
                    "swim simulate --nodes 50 --loss 5"
                    "swim help"
                ]
            Usages = [ "--version", "--version" ]
        }

    let private all =
        Map
            [
                "demo", demo
                "agent", agent
                "members", members
                "top", top
                "tags", tags
                "join", join
                "leave", leave
                "remove", remove
                "event", event
                "query", query
                "why", why
                "doctor", doctor
                "keygen", keygen
                "keys", keys
                yield! PageGuides.all
                "simulate", simulate
                "replay", replay
                "completion", completion
                "help", help
            ]

    /// The guide of the command of that name; that of `swim` itself for any other.
    let find (command: string) : Guide = Map.tryFind command all |> Option.defaultValue root
