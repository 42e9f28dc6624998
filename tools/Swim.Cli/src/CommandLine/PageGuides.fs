namespace Swim.Cli

/// The guides of the commands that print the pages of features.
[<RequireQualifiedAccess>]
module PageGuides =

    let private usages = [ "--agent", "--agent http://127.0.0.1:8080/"; "--json", "--json" ]

    let private jobs =
        {
            About =
                "Shows the jobs and leaders of a cluster: who holds each, its schedule, its recent\n\
                 runs and its last error. With --run it runs a job at its holder, and exits with 1\n\
                 if that run fails. Ctrl+C ends the wait, but not the run. With --cancel it\n\
                 cancels a run, and exits with 1 if none has ended within five seconds."
            Examples = [ "swim jobs"; "swim jobs report --json"; "swim jobs --run nightly-report" ]
            Usages =
                [
                    "NAME", "swim jobs report"
                    "--run", "--run nightly-report"
                    "--cancel", "--cancel nightly-report"
                    "--trace", "--trace nightly-report"
                ]
                @ usages
        }

    let private caches =
        {
            About =
                "Shows the caches of a cluster: their removals, how long these take to arrive, and\n\
                 when and why an instance had to clear its memory."
            Examples = [ "swim caches"; "swim caches --json | jq .clearings" ]
            Usages = ("NAME", "swim caches prices") :: usages
        }

    let private services =
        {
            About =
                "Shows the services that members announce: where each is called, and whether its\n\
                 instances are ready, not ready, draining or down."
            Examples = [ "swim services"; "swim services stock --json" ]
            Usages = ("NAME", "swim services stock") :: usages
        }

    let private owners =
        {
            About = "Shows the share of the keys that each member owns, or the owner of one key."
            Examples = [ "swim owners"; "swim owners user-42" ]
            Usages = ("KEY", "swim owners user-42") :: usages
        }

    let private page =
        {
            About =
                "Prints any page of the dashboard, also one that your own code adds. Without a\n\
                 name it lists the pages that are in use, with their troubles."
            Examples = [ "swim page"; "swim page messages"; "swim page state --find flags --reveal" ]
            Usages = [ "PAGE", "swim page state"; "--find", "--find flags"; "--reveal", "--reveal" ] @ usages
        }

    /// The guides by the names of their commands.
    let all: (string * Guide) list =
        [ "jobs", jobs; "caches", caches; "services", services; "owners", owners; "page", page ]
