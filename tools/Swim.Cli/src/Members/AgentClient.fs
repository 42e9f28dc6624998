namespace Swim.Cli.Members

open System
open System.Net.Http
open System.Net.ServerSentEvents
open System.Text.Json
open System.Threading
open System.Threading.Tasks
open Swim.AspNetCore
open Swim.Cli

/// Sends requests to the dashboard of an agent. Every error is one line: a URL that cannot be used ends the command
/// with exit code 2, an agent that does not answer or refuses with 1. If none was named, and the usual one is not there, it is 2.
/// `isAgentToken` says that the token is one that an agent has made, which only that agent may see.
type AgentClient private (url: Uri, isNamed: bool, token: string option, isAgentToken: bool) =

    let answerWithin = TimeSpan.FromSeconds 10.0

    // .NET sends even requests for this machine to http_proxy, and the token with them.
    let isLocal: bool =
        Protection.IsLoopback url.Host || url.Host = "0.0.0.0" || url.Host = "[::]"

    let headers: (string * string) list = RequestHeaders.read ()

    // .NET passes all headers but Authorization on to the server that a redirect names, and that may be a provider of logins.
    let client =
        new HttpClient(
            new SocketsHttpHandler(
                UseProxy = not isLocal,
                UseCookies = false,
                AllowAutoRedirect = (headers.IsEmpty && not isAgentToken)
            ),
            Timeout = Timeout.InfiniteTimeSpan
        )

    do
        for name, value in headers do
            client.DefaultRequestHeaders.TryAddWithoutValidation(name, value) |> ignore

        if not (client.DefaultRequestHeaders.Contains "Authorization") then
            token
            |> Option.iter (fun token ->
                client.DefaultRequestHeaders.Authorization <-
                    Headers.AuthenticationHeaderValue("Bearer", token))

    let unreachable (reason: string) : 'T =
        let reason = reason.ReplaceLineEndings(" ").TrimEnd '.'

        Fail.runtime
            $"no agent answers at {url} ({reason}); type the URL that a running swim agent printed, or the HTTP address of your service"

    let broken (error: HttpRequestException) : 'T =
        if error.HttpRequestError = HttpRequestError.SecureConnectionError then
            let reason = error.GetBaseException().Message.ReplaceLineEndings(" ").TrimEnd '.'
            let plain = UriBuilder(url, Scheme = "http").Uri

            Fail.runtime
                $"there is no secure connection to {url} ({reason}); swim agent itself speaks http, so type --agent {plain}"
        elif not isNamed && error.HttpRequestError = HttpRequestError.ConnectionError then
            Fail.usage
                $"no agent runs at {url}; type --agent with the address of an agent's dashboard or of a service, or set SWIM_AGENT"
        elif url.Port = Swim.Host.AddressText.DefaultPort then
            unreachable
                $"that is the usual port of a member; that of its dashboard is {AgentAddress.usual.Port}"
        else
            unreachable error.Message

    let late (limit: TimeSpan) : 'T = unreachable $"no answer within {limit.TotalSeconds} s"

    let foreign () : 'T = Fail.runtime (AgentClient.NoDashboard(string url))

    /// Fails if the application wants a login. A redirect that keeps the path, as to HTTPS, is no sign of that.
    let requireAccess (asked: Uri) (response: HttpResponseMessage) : unit =
        let status = int response.StatusCode

        let target =
            match response.Headers.Location, response.RequestMessage with
            | NonNull location, _ when status / 100 = 3 -> Uri(asked, location)
            | _, NonNull request -> nonNull request.RequestUri
            | _ -> asked

        let isElsewhere =
            not (target.AbsolutePath.EndsWith(asked.AbsolutePath, StringComparison.OrdinalIgnoreCase))

        let place = Printable.text (target.GetLeftPart UriPartial.Path)

        let advice =
            if headers.IsEmpty then
                RequestHeaders.advice
            else
                "it does not accept the headers in SWIM_HEADERS"

        if status = 401 || status = 403 then
            Fail.runtime $"the server at {url} requires authorization (status {status}); {advice}"
        elif isElsewhere then
            Fail.runtime $"the server at {url} redirects to {place}, so it seems to require a login; {advice}"
        elif status / 100 = 3 then
            Fail.runtime $"the server at {url} redirects to {place}; type --agent with that server"

    /// Fails with the reason that the dashboard gives for its refusal.
    let refusal (asked: Uri) (response: HttpResponseMessage) (stop: CancellationToken) =
        task {
            let! text = response.Content.ReadAsStringAsync stop

            try
                use json = JsonDocument.Parse text
                let reason = Printable.text (DashboardJson.Read<ErrorView> json.RootElement).Error

                let server =
                    (nonNull (nonNull response.RequestMessage).RequestUri).GetLeftPart UriPartial.Authority

                if token.IsSome && server <> url.GetLeftPart UriPartial.Authority then
                    return
                        Fail.runtime
                            $"the server at {url} redirects to {Printable.text server}, and the token is not sent along; type --agent with that server"
                else
                    return Fail.runtime $"{url} refuses: {reason}"
            with :? JsonException ->
                requireAccess asked response
                return foreign ()
        }

    // The page of the dashboard, once it is known.
    let mutable page: Uri option = if url.AbsolutePath = "/" then None else Some url

    /// A service says at which path it has its dashboard; an agent has it at the root.
    let findPage (stop: CancellationToken) : Task<Uri> =
        task {
            let signpost = Uri(url, ".well-known/swim")
            use! response = client.GetAsync(signpost, stop)

            if response.StatusCode = Net.HttpStatusCode.Forbidden then
                do! refusal signpost response stop

            requireAccess signpost response
            let! text = response.Content.ReadAsStringAsync stop

            try
                use json = JsonDocument.Parse text
                let path = string (json.RootElement.GetProperty("path").GetString())
                // Appended, so that no answer leads the token to another server.
                return if response.IsSuccessStatusCode then Uri(url.AbsoluteUri + path) else url
            with
            | :? JsonException
            | :? InvalidOperationException
            | :? System.Collections.Generic.KeyNotFoundException -> return url
        }

    let sendWithin
        (answerWithin: TimeSpan)
        (request: HttpRequestMessage)
        (stop: CancellationToken)
        : Task<HttpResponseMessage> =
        task {
            use limit = CancellationTokenSource.CreateLinkedTokenSource stop
            limit.CancelAfter answerWithin

            try
                if page.IsNone then
                    let! found = findPage limit.Token
                    page <- Some found

                let asked = Uri(page.Value, nonNull request.RequestUri)
                request.RequestUri <- asked

                let! response =
                    client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token)

                if response.IsSuccessStatusCode then
                    requireAccess asked response
                    return response
                else
                    return! refusal asked response limit.Token
            with
            | :? HttpRequestException as error -> return broken error
            | :? OperationCanceledException when not stop.IsCancellationRequested -> return late answerWithin
        }

    let send = sendWithin answerWithin

    let readJsonWithin limit (request: HttpRequestMessage) (stop: CancellationToken) : Task<JsonElement> =
        task {
            // Some servers send the headers and then nothing more.
            use whole = CancellationTokenSource.CreateLinkedTokenSource stop
            whole.CancelAfter(limit: TimeSpan)
            use! response = sendWithin limit request stop

            try
                use! content = response.Content.ReadAsStreamAsync whole.Token
                use! json = JsonDocument.ParseAsync(content, cancellationToken = whole.Token)
                return json.RootElement.Clone()
            with
            | :? OperationCanceledException when not stop.IsCancellationRequested -> return late limit
            | :? JsonException -> return foreign ()
            | :? HttpRequestException as error -> return broken error
            | :? System.IO.IOException as error -> return unreachable error.Message
        }

    let readJson = readJsonWithin answerWithin

    /// Says that another server answers at that URL.
    static member NoDashboard(url: string) : string =
        $"the server at {url} is not a swim dashboard, for which a service needs MapSwim; type the URL that a running swim agent printed"

    /// Connects to the dashboard at that URL, the value of `--agent`. The token is that of the link, of the environment, or of this
    /// user's agent at that address.
    static member Parse(text: string option) : AgentClient =
        let named = text |> Option.orElse (AgentAddress.ofEnvironment ())
        let url = AgentAddress.url (defaultArg named (string AgentAddress.usual))

        match Option.bind AgentAddress.tokenOf named, ControlToken.read () with
        | Some printed, _ -> new AgentClient(url, named.IsSome, Some printed, true)
        | None, Some given -> new AgentClient(url, named.IsSome, Some given, false)
        | None, None ->
            match StoredToken.find url with
            | Some(exact, stored) -> new AgentClient(exact, named.IsSome, Some stored, true)
            | None -> new AgentClient(url, named.IsSome, None, false)

    /// Ends a command that follows an agent which is there no more.
    static member Lost() : 'T =
        Fail.runtime "the agent ended, or the connection to it broke; the other members may still be running"

    /// The URL that it was given.
    member _.Url: string = string url

    /// An answer as the view that it was written from. `--json` prints the answer itself, which keeps the fields that the view lacks.
    member _.Read<'View>(answer: JsonElement) : 'View =
        try
            DashboardJson.Read<'View> answer
        with :? JsonException ->
            foreign ()

    /// The dashboard's answer to a GET request.
    member _.GetAsync(path: string, stop: CancellationToken) : Task<JsonElement> =
        readJson (new HttpRequestMessage(HttpMethod.Get, path)) stop

    /// The dashboard's answer to a POST request, which changes something.
    member _.PostAsync(path: string, stop: CancellationToken) : Task<JsonElement> =
        let request = new HttpRequestMessage(HttpMethod.Post, path)
        request.Headers.Add("X-Swim-Control", "1")
        readJson request stop

    /// The same with parameters and a text, for a request that takes up to `longest` more.
    member _.PostAsync
        (
            path: string,
            parameters: (string * string) list,
            text: string,
            longest: TimeSpan,
            stop: CancellationToken
        ) : Task<JsonElement> =
        let query =
            parameters
            |> List.map (fun (name, value) -> $"{name}={Uri.EscapeDataString value}")
            |> String.concat "&"

        let request =
            new HttpRequestMessage(HttpMethod.Post, $"{path}?{query}", Content = new StringContent(text))

        request.Headers.Add("X-Swim-Control", "1")
        readJsonWithin (answerWithin + longest) request stop

    /// Calls `handle` with the name and the data of each message of the stream, until the agent ends or the
    /// connection breaks.
    member _.FollowAsync(handle: string -> JsonElement -> unit, stop: CancellationToken) : Task =
        task {
            use! response = send (new HttpRequestMessage(HttpMethod.Get, "stream")) stop

            // Some servers have a page for every path.
            match response.Content.Headers.ContentType with
            | NonNull kind when kind.MediaType = "text/event-stream" -> ()
            | _ -> foreign ()

            try
                use! content = response.Content.ReadAsStreamAsync stop
                use messages = SseParser.Create(content).EnumerateAsync(stop).GetAsyncEnumerator stop

                while! messages.MoveNextAsync() do
                    use json = JsonDocument.Parse messages.Current.Data
                    handle messages.Current.EventType json.RootElement
            with
            | :? JsonException -> foreign ()
            | :? HttpRequestException
            | :? System.IO.IOException -> ()
        }

    interface IDisposable with
        member _.Dispose() = client.Dispose()
