namespace Swim.Cli

open System
open System.Net

/// Where commands find an agent.
[<RequireQualifiedAccess>]
module AgentAddress =

    /// Where the first agent of a machine serves its dashboard.
    let usual: IPEndPoint = IPEndPoint(IPAddress.Loopback, 8946)

    /// What stands between the URL and the token in the link that an agent prints. A browser sends no fragment to any server.
    [<Literal>]
    let TokenPrefix = "#token="

    /// The token in the link that an agent has printed.
    let tokenOf (text: string) : string option =
        match text.Trim().Split TokenPrefix with
        | [| _; token |] when token <> "" && Seq.forall Char.IsAsciiHexDigit token -> Some token
        | _ -> None

    /// The agent that is meant where `--agent` is not given, if the environment names one.
    let ofEnvironment () : string option =
        Environment.GetEnvironmentVariable "SWIM_AGENT"
        |> Option.ofObj
        |> Option.filter (String.IsNullOrWhiteSpace >> not)

    /// The URL of a dashboard, from a URL, HOST:PORT, a host or a port. Fails with exit code 2 if it is none of them.
    let url (text: string) : Uri =
        let whole =
            match text.Trim() with
            | url when url.Contains "://" -> url
            | port when port <> "" && Seq.forall Char.IsAsciiDigit port -> $"http://{usual.Address}:{port}"
            | host when Uri.CheckHostName host = UriHostNameType.IPv6 && host[0] <> '[' ->
                $"http://[{host}]:{usual.Port}"
            | port when port.StartsWith ':' -> $"http://{usual.Address}{port}"
            | host when Uri.CheckHostName host <> UriHostNameType.Unknown -> $"http://{host}:{usual.Port}"
            | address -> $"http://{address}"

        match Uri.TryCreate(whole, UriKind.Absolute) with
        | true, NonNull url when (url.Scheme = "http" || url.Scheme = "https") && url.Host <> "" ->
            // Requests go below the page, whether or not the final slash was typed.
            // A user name and a password are dropped, because no request sends them, and messages show this URL.
            let parts = UriComponents.SchemeAndServer ||| UriComponents.Path
            Uri(url.GetComponents(parts, UriFormat.UriEscaped).TrimEnd '/' + "/")
        | _ -> Fail.usage $"'{text}' is not the URL of a dashboard; type --agent http://127.0.0.1:8080/"
