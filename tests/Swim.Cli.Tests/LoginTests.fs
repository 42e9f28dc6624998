module Swim.Cli.Tests.LoginTests

open System
open System.Threading.Tasks
open Expecto
open Microsoft.AspNetCore.Builder
open Microsoft.AspNetCore.Http
open Microsoft.Extensions.Logging

/// A service whose dashboard has no members, and which turns away a request without its cookie in that way.
let private serve (turnAway: HttpResponse -> unit) =
    let builder = WebApplication.CreateSlimBuilder [| "--urls=http://127.0.0.1:0" |]
    builder.Logging.ClearProviders() |> ignore
    let app = builder.Build()

    let answer (context: HttpContext) : Task =
        if context.Request.Path.Value = "/login" then
            context.Response.WriteAsync "<h1>Log in</h1>"
        elif context.Request.Cookies["user"] = "secret" then
            context.Response.WriteAsync "[]"
        else
            turnAway context.Response
            Task.CompletedTask

    RunExtensions.Run(app, RequestDelegate answer)
    app.StartAsync().Wait()
    app

let private runWith (headers: string | null) (line: string) =
    Environment.SetEnvironmentVariable("SWIM_HEADERS", headers)

    try
        Tool.run line
    finally
        Environment.SetEnvironmentVariable("SWIM_HEADERS", null)

let tests =
    testSequenced
    <| testList
        "a dashboard behind a login"
        [
            for name, words, turnAway in
                [
                    "status 401",
                    "requires authorization",
                    (fun (response: HttpResponse) -> response.StatusCode <- 401)
                    "a redirect", "require a login", (fun response -> response.Redirect "/login?back=1")
                ] do
                testCase $"the tool explains {name}, and passes with the headers of the environment"
                <| fun () ->
                    use app = serve turnAway
                    let line = $"members --agent {Seq.head app.Urls}/swim"

                    let without = runWith null line
                    Expect.stringContains without.Error words "the cause"
                    Expect.stringContains without.Error "set SWIM_HEADERS" "the cure"

                    Expect.stringContains
                        (runWith "Cookie: user=old" line).Error
                        "does not accept"
                        "a wrong cookie"

                    Expect.equal
                        (runWith "X-Other: 1\r\nCookie: user=secret\n" line).Code
                        0
                        "the right cookie"

            testCase "a line that is no header is refused without being printed"
            <| fun () ->
                let printed = runWith "Bearer secret" "members"
                Expect.equal printed.Code 2 "a mistake of the caller"
                Expect.isFalse (printed.Error.Contains "secret") "it may be a secret"
        ]
