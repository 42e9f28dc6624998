namespace Swim.Cli

open Argu

/// `swim jobs`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type JobsArgument =
    | [<MainCommand; Unique>] Name of NAME: string
    | [<Unique>] Run of JOB: string
    | [<Unique>] Cancel of JOB: string
    | [<Unique>] Trace of JOB: string
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Name _ -> "only the jobs with this text in their name"
            | Run _ -> "run this job now, and wait for its end"
            | Cancel _ -> "cancel the run of this job that is in progress"
            | Trace _ -> "print each recent error of this job with its stack trace"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print JSON instead of text"

/// `swim caches` and `swim services`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type ListingArgument =
    | [<MainCommand; Unique>] Name of NAME: string
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Name _ -> "only those with this text in their name"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print JSON instead of text"

/// `swim owners`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type OwnersArgument =
    | [<MainCommand; Unique>] Key of KEY: string
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Key _ -> "the key to look up, which is hashed as a string"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print JSON instead of text"

/// `swim page`.
[<HelpFlags("--help", "-h"); HelpDescription "show this help">]
type PageArgument =
    | [<MainCommand; Unique>] Name of PAGE: string
    | [<Unique>] Find of TEXT: string
    | [<Unique>] Reveal
    | [<Unique>] Agent of URL: string
    | [<Unique>] Json

    interface IArgParserTemplate with
        member this.Usage =
            match this with
            | Name _ -> "the page, such as messages or state; all pages with their troubles if not given"
            | Find _ -> "the text for the search field of the page"
            | Reveal -> "also print protected values, such as those of the state; needs the right to control"
            | Agent _ -> SharedUsage.Agent
            | Json -> "print JSON instead of text"
