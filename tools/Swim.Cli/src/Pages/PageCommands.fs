namespace Swim.Cli.Pages

open System
open System.Text.Json
open System.Threading
open System.Threading.Tasks
open Argu
open Swim.Cli
open Swim.Cli.Members

/// What a command asks of a page.
type private PageQuery =
    {
        Name: string
        /// The tables that the JSON output has even if no member uses the feature.
        Tables: string list
        /// The text to print if no member uses the feature. With `None`, an unused page is an error.
        Unused: string option
        LookUp: string option
        /// The argument by which the user gives `LookUp`, as the advice below a shortened table names it.
        Narrowing: string
        /// The only table that is printed as text, if the others do not answer the question.
        Only: string option
        Reveals: bool
        IsJson: bool
    }

/// `swim jobs`, `swim caches`, `swim services`, `swim owners` and `swim page`: the pages that features add to the dashboard.
[<RequireQualifiedAccess>]
module PageCommands =

    let private query (name: string) (lookUp: string option) (isJson: bool) : PageQuery =
        {
            Name = name
            Tables = []
            Unused = None
            LookUp = lookUp
            Narrowing = "a name"
            Only = None
            Reveals = false
            IsJson = isJson
        }

    /// Returns the JSON for scripts, which has the rows of each table under the table's name, and nothing about their display.
    let private json (known: string list) (page: JsonElement) : string =
        let tables =
            [ for table in PageField.items "tables" page -> PageField.text "name" table, table ]

        let arrays =
            [
                "troubles", PageField.items "troubles" page
                "unanswered", PageField.items "unanswered" page
                yield! tables |> List.map (fun (name, table) -> name, PageField.items "rows" table)
                yield! known |> List.map (fun name -> name, [])
            ]

        JsonText.ofObject (fun writer ->

            for name, items in List.distinctBy fst arrays do
                writer.WriteStartArray name
                items |> List.iter (fun item -> item.WriteTo writer)
                writer.WriteEndArray()

            writer.WriteNumber("notAsked", PageField.count "notAsked" page)
            writer.WriteNumber("omitted", tables |> List.sumBy (snd >> PageField.count "omitted")))

    let private print (query: PageQuery) (page: JsonElement) : int =
        let isUsed = PageField.isTrue "isUsed" page
        let tables = PageField.items "tables" page
        let isChosen (table: JsonElement) = query.Only |> Option.forall ((=) (PageField.text "name" table))

        match query.Unused with
        | None when not isUsed ->
            Fail.runtime $"no member uses a page named {query.Name}; type swim page to list the pages"
        | _ when query.IsJson -> Console.Out.WriteLine(json query.Tables page)
        | Some text when not isUsed -> Prose.print text
        | _ ->
            PageText.lines query.Narrowing query.LookUp.IsSome (List.filter isChosen tables) page
            |> List.iter Console.Out.WriteLine

        // A page that could not be read has only the trouble that says so, and a script must not take it for an empty one.
        if isUsed && (PageField.tryFind "readAt" page).IsNone then
            ExitCode.failed
        else
            ExitCode.success

    /// Returns the query parameter that lets a page shorten its lists in text output. JSON output has the whole lists.
    let private briefParameter (isJson: bool) : string = if isJson then "brief=false" else "brief=true"

    let private showAsync (agent: string option) (query: PageQuery) (stop: CancellationToken) : Task<int> =
        task {
            use client = AgentClient.Parse agent
            let lookUp = Uri.EscapeDataString(defaultArg query.LookUp "")

            let path =
                $"pages/{Uri.EscapeDataString query.Name}?{briefParameter query.IsJson}&find={lookUp}"

            let! page =
                if query.Reveals then
                    client.PostAsync(path, stop)
                else
                    client.GetAsync(path, stop)

            return print query page
        }

    let private actAsync
        (agent: string option)
        (action: string)
        (job: string)
        (isJson: bool)
        stop
        : Task<int> =
        task {
            use client = AgentClient.Parse agent

            let! result =
                client.PostAsync($"pages/jobs/{action}", [ "argument", job ], "", TimeSpan.FromDays 1.0, stop)

            if isJson then
                Console.Out.WriteLine(PageField.text "data" result)
            else
                Prose.print (Printable.text (PageField.text "text" result))

                for line in PageField.items "lines" result do
                    Console.Out.WriteLine(Printable.text (line.ToString()))

            return
                if PageField.isTrue "succeeded" result then
                    ExitCode.success
                else
                    ExitCode.failed
        }

    let private listAsync (agent: string option) (isJson: bool) (stop: CancellationToken) : Task<int> =
        task {
            use client = AgentClient.Parse agent
            let! list = client.GetAsync($"pages?{briefParameter isJson}", stop)

            match PageField.itemsOf list with
            | _ when isJson -> Console.Out.WriteLine(list.GetRawText())
            | [] -> Prose.print "no member uses a feature that has a page"
            | pages ->
                for page in pages do
                    Prose.print (Printable.text (PageField.text "name" page))
                    PageText.troubles page |> List.iter Console.Out.WriteLine

            return ExitCode.success
        }

    /// Prints the jobs or acts on one, and returns the exit code.
    let jobsAsync (arguments: ParseResults<JobsArgument>) (stop: CancellationToken) : Task<int> =
        let agent = arguments.TryGetResult JobsArgument.Agent
        let isJson = arguments.Contains JobsArgument.Json

        let actions =
            arguments.GetAllResults()
            |> List.choose (function
                | JobsArgument.Run job -> Some("run", job)
                | JobsArgument.Cancel job -> Some("cancel", job)
                | JobsArgument.Trace job -> Some("trace", job)
                | _ -> None)

        match actions, arguments.TryGetResult JobsArgument.Name with
        | [ action, job ], None -> actAsync agent action job isJson stop
        | [ action, _ ], Some _ ->
            Fail.usage
                $"--{action} takes the name of the job itself; type swim jobs --{action} nightly-report"
        | (first, _) :: (second, _) :: _, _ ->
            Fail.usage $"--{first} and --{second} exclude each other; type one of them"
        | [], name ->
            let jobs =
                { query "jobs" name isJson with
                    Tables = [ "jobs"; "leaders"; "runs"; "statuses"; "holders" ]
                    Unused = Some "no member reports a job"
                }

            showAsync agent jobs stop

    let private listingAsync
        name
        tables
        (noun: string)
        (arguments: ParseResults<ListingArgument>)
        stop
        : Task<int> =
        let lookUp = arguments.TryGetResult ListingArgument.Name

        let listing =
            { query name lookUp (arguments.Contains ListingArgument.Json) with
                Tables = tables
                Unused = Some $"no member reports a {noun}"
            }

        showAsync (arguments.TryGetResult ListingArgument.Agent) listing stop

    /// Prints the caches, and returns the exit code.
    let cachesAsync (arguments: ParseResults<ListingArgument>) (stop: CancellationToken) : Task<int> =
        listingAsync "caches" [ "caches"; "clearings"; "instances" ] "cache" arguments stop

    /// Prints the services, and returns the exit code.
    let servicesAsync (arguments: ParseResults<ListingArgument>) (stop: CancellationToken) : Task<int> =
        listingAsync "services" [ "services"; "instances" ] "service" arguments stop

    /// Prints the shares of the members or the owner of a key, and returns the exit code.
    let ownersAsync (arguments: ParseResults<OwnersArgument>) (stop: CancellationToken) : Task<int> =
        let key = arguments.TryGetResult OwnersArgument.Key

        let owners =
            { query "ownership" key (arguments.Contains OwnersArgument.Json) with
                Tables = [ "keys"; "otherMaps"; "shares" ]
                Unused = Some "no member reports an ownership"
                Only = key |> Option.filter ((<>) "") |> Option.map (fun _ -> "keys")
            }

        showAsync (arguments.TryGetResult OwnersArgument.Agent) owners stop

    /// Prints any page or the list of all, and returns the exit code.
    let pageAsync (arguments: ParseResults<PageArgument>) (stop: CancellationToken) : Task<int> =
        let agent = arguments.TryGetResult PageArgument.Agent
        let isJson = arguments.Contains PageArgument.Json
        let lookUp = arguments.TryGetResult PageArgument.Find
        let reveals = arguments.Contains PageArgument.Reveal

        match arguments.TryGetResult PageArgument.Name with
        | None when lookUp.IsSome || reveals ->
            Fail.usage "--find and --reveal need a page; type swim page state --find flags"
        | None -> listAsync agent isJson stop
        | Some name when name = "" || name.Contains '.' ->
            Fail.usage $"'{name}' is not the name of a page; type swim page to list the pages"
        | Some name ->
            let page = { query name lookUp isJson with Narrowing = "--find TEXT"; Reveals = reveals }
            showAsync agent page stop
