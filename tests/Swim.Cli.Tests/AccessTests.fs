/// Who can reach an agent, and where its token goes.
module Swim.Cli.Tests.AccessTests

open System
open System.Collections.Concurrent
open System.IO
open System.Net
open System.Net.Http
open System.Threading.Tasks
open Expecto
open Microsoft.AspNetCore.Builder
open Microsoft.AspNetCore.Http
open Microsoft.Extensions.Logging
open Swim.Cli
open Swim.Cli.Tests.SwimProcess

/// The address that an agent with these options would bind, or its refusal. It opens no socket.
let private bindOf (words: string) : Result<string, int * string> =
    match CommandLine.read (Tool.wordsOf $"agent --no-dashboard{words}") with
    | RunAgent arguments ->
        try
            let options = Agent.Options.read arguments
            Agent.Exposure.check options
            Ok(string options.Bind)
        with CommandFailure(code, reason) ->
            Error(code, reason)
    | _ -> failtest "it is no agent"

let private addresses: Test list =
    [
        Tool.testInFolder "an agent binds loopback unless it has a key or no-key is acknowledged"
        <| fun folder ->
            File.WriteAllText(folder.File "keys", "")

            for words, bind in
                [
                    "", "127.0.0.1:7946"
                    " --join localhost:7947 127.0.0.1", "127.0.0.1:7946"
                    " --acknowledge no-seeds", "127.0.0.1:7946"
                    " --acknowledge no-seeds,No-Key --join 192.0.2.1", "0.0.0.0:7946"
                    $""" --keys {folder.File "keys"} --join 192.0.2.1""", "0.0.0.0:7946"
                    " --bind 127.0.0.1:0 --join seed.example", "127.0.0.1:0"
                ] do
                Expect.equal (bindOf words) (Ok bind) words

        testCase "an agent without a key refuses other machines, and names each way on"
        <| fun () ->
            let ways = "--keys swim.keys .*--acknowledge no-key.*--encryption accepted"

            for words, advice in
                [
                    " --bind :7946", ways
                    " --bind [::]:7946", ways
                    " --advertise 192.0.2.1", ways
                    " --bind 127.0.0.1:7946 --advertise 192.0.2.1", ways
                    " --join 127.0.0.1 192.0.2.1", $"cannot join 192.0.2.1.*{ways}"
                    " --join seed.example", ways
                    " --bind :7946 --wire foca-bincode", "foca has no keys.*--acknowledge no-key"
                    " --acknowledge no-kye", "type --acknowledge no-key$"
                ] do
                let code, reason = Expect.wantError (bindOf words) words
                Expect.equal code 2 words
                Expect.isMatch reason advice words

        long testCase "the command refuses before it listens"
        <| fun () ->
            use agent = new Run("agent --bind :0 --no-dashboard")
            Expect.equal (agent.Exit(), agent.Lines) (2, []) "misused"
            Expect.stringContains (Seq.exactlyOne agent.Errors) "--acknowledge no-key" "in its own words"
    ]

/// A server that notes the path and the token of each request, and redirects it to `/elsewhere`.
let private listen (seen: ConcurrentQueue<string * string>) : WebApplication =
    let builder = WebApplication.CreateSlimBuilder [| "--urls=http://127.0.0.1:0" |]
    builder.Logging.ClearProviders() |> ignore
    let app = builder.Build()

    let answer (context: HttpContext) : Task =
        seen.Enqueue((string context.Request.Path, string context.Request.Headers.Authorization))
        context.Response.Redirect "/elsewhere"
        Task.CompletedTask

    RunExtensions.Run(app, RequestDelegate answer)
    Expect.isTrue (app.StartAsync().Wait Swim.TestKit.Deadline.Generous) "the server starts"
    app

let private inHome (home: string) : string = $"unset XDG_DATA_HOME; export HOME='{home}'; exec \"$@\""

let private tokens: Test list =
    [
        long testCase "an agent answers only with its token, which the commands of its user find"
        <| fun () ->
            use agent =
                new Agent(
                    "",
                    shell =
                        "export ASPNETCORE_ENVIRONMENT=Development DOTNET_ENVIRONMENT=Development; exec \"$@\""
                )

            use other = new Agent("")
            use stranger = new HttpClient()
            let status () = stranger.GetAsync($"{agent.Url}members").Result.StatusCode
            Expect.equal (status ()) HttpStatusCode.Forbidden "without a token"
            stranger.DefaultRequestHeaders.Add("Authorization", $"Bearer {other.Token}")
            Expect.equal (status ()) HttpStatusCode.Forbidden "with the token of another agent"

            (Tool.succeed $"members --agent localhost:{Uri(agent.Url).Port}").Shows agent.EndPoint
            (Tool.succeed $"tags set zone=eu --agent {agent.Url}").Shows "zone=eu"

        long Tool.testInFolder "the token is private to the agent's user, and ends with the agent"
        <| fun home ->
            needsLinux "the place of the token"
            let folder = Directory.CreateDirectory(home.File ".local/share/swim/tokens")
            use agent = new Agent("", shell = inHome home.Path)
            let file = Array.exactlyOne (folder.GetFiles())
            let readWrite = UnixFileMode.UserRead ||| UnixFileMode.UserWrite

            Expect.equal
                (File.ReadAllText file.FullName, file.UnixFileMode)
                (agent.Token, readWrite)
                "the file"

            Expect.equal
                (File.GetUnixFileMode folder.FullName)
                (readWrite ||| UnixFileMode.UserExecute)
                "its folder"

            let refused = Tool.run $"members --agent {agent.Url}"

            Expect.stringContains
                refused.Error
                "refuses: this needs the control token"
                "a user with another home"

            let token = agent.Token
            Tool.succeed $"leave --agent {agent.Url}#token={token}" |> ignore
            Expect.equal (agent.Run.Exit()) 0 "the link has the token"

            for line in agent.Run.Lines @ agent.Run.Errors do
                Expect.isFalse (line.Contains token) "the output of the agent has no token"

            Expect.isEmpty (folder.GetFiles()) "no token is left"

        long Tool.testInFolder "an agent that cannot store its token runs, and says how to reach it"
        <| fun folder ->
            needsLinux "the place of the token"
            File.WriteAllText(folder.File "no-folder", "")
            use agent = new Agent("", shell = inHome (folder.File "no-folder"))

            eventually "it says so" (fun () ->
                agent.Run.Errors |> List.exists _.Contains("set SWIM_CONTROL_TOKEN"))

        long testCase "in a terminal, the agent prints the link with its token"
        <| fun () ->
            needsLinux "the program script"

            use run =
                new Run(
                    "agent --bind 127.0.0.1:0 --dashboard 0",
                    shell = "exec script -qfc \"stty cols 200; exec $*\" /dev/null"
                )

            let line = run.Until("its link", _.Contains("#token="))
            let link = Text.RegularExpressions.Regex.Match(line, @"http://\S+#token=[0-9a-f]+").Value
            Tool.succeed $"leave --agent {link}" |> ignore
            Expect.equal (run.Exit()) 0 "the link controls the agent"

        testCase "an error repeats neither the password nor the token of a URL"
        <| fun () ->
            use closed = closedPort ()

            for typed in
                [
                    $"--agent http://ann:s3cret@{closed.LocalEndPoint}"
                    "--agent ann:s3/cret@host:99999"
                    "--agent ftp://host#token=a+s3-cret="
                    "--agent ftp://ann@corp:s3cret@host"
                    "https://ann:s3cret@host"
                ] do
                let error = (Tool.run $"members {typed}").Error
                Expect.stringStarts error "swim: " typed
                Expect.isFalse (error.Contains "s3" || error.Contains "cret") error

        testCase "a stored token goes only to its own address on loopback, and follows no redirect"
        <| fun () ->
            let seen = ConcurrentQueue()
            use server = listen seen
            let port = Uri(Seq.head server.Urls).Port
            let own, remote = IPEndPoint(IPAddress.Loopback, port), IPEndPoint.Parse $"192.0.2.1:{port}"

            try
                for endPoint in [ own; remote ] do
                    Expect.isOk (StoredToken.save endPoint "0123456789abcdef") "it is stored"

                Expect.equal
                    (StoredToken.find (Uri $"http://localhost:{port}/"))
                    (Some(Uri $"http://{own}/", "0123456789abcdef"))
                    "a name is replaced by the agent's address"

                for host in [ "192.0.2.1"; "[::1]"; "127.0.0.2"; "localhost.example" ] do
                    Expect.isNone (StoredToken.find (Uri $"http://{host}:{port}/")) host

                Expect.equal (Tool.run $"members --agent {own}").Code 1 "it fails"

                Expect.equal
                    (List.ofSeq seen)
                    [ "/.well-known/swim", "Bearer 0123456789abcdef" ]
                    "one request"
            finally
                List.iter StoredToken.delete [ own; remote ]
    ]

let tests: Test = testList "access" (addresses @ tokens)
