namespace Swim.Cli

open Argu

/// `swim tags`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type TagsArgument =
    | [<MainCommand; Unique>] Step of ``list|set|delete``: string list
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Step _ -> "list, which is the default; set KEY=VALUE; or delete KEY. Both take several tags"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print one JSON object instead of text"

/// `swim join`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type JoinArgument =
    | [<MainCommand; Unique>] Seeds of ``HOST:PORT``: string list
    | [<Unique>] Agent of URL: string
    | [<Unique>] Seconds of N: int
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Seeds _ -> "the members to join through, by address, name or the name of SRV records"
            | Agent _ -> SharedUsage.Agent
            | Seconds _ ->
                "the longest time to wait for answers, from 1 to 60; 5 if not given. It ends sooner if all have answered"
            | Json -> "print one JSON object instead of text"

/// `swim doctor`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type DoctorArgument =
    | [<Unique>] Agent of URL: string
    | [<Unique>] Members of N: int
    | [<Unique; CustomCommandLine "--fail-on-warnings">] FailOnWarnings
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Agent _ -> SharedUsage.Agent
            | Members _ -> "how many members the cluster should have at least"
            | FailOnWarnings -> "exit with 1 also if there are only warnings"
            | Json -> "print one JSON object instead of text"

/// `swim remove`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type RemoveArgument =
    | [<MainCommand; Unique>] Member of MEMBER: string
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Member _ -> "the name or address of a member that is down, and whose process has ended"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print one JSON object instead of text"
