using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Swim.Partitioning;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.6: a request waits for an owner that accepts it, and never runs twice.</summary>
[Trait("Tier", "Slow")]
public sealed class ForwardingRetryTests
{
    [Theory]
    [InlineData(0, "b")]
    [InlineData(100, "b")]
    [InlineData(100, "a")]
    [InlineData(1_000_000, "b")]
    [InlineData(1_000_000, "a")]
    public async Task Instances_that_name_each_other_run_the_request_once_when_they_agree(
        int length,
        string winner
    )
    {
        await using var shards = new Shards();
        var (a, b) = await shards.StartPairAsync();
        await shards.AssignAsync(a, b);
        var body = new string('x', length);

        var answer = shards.PostAsync(a, "/echo/7", new StringContent(body)).TextAsync();
        await a.RetriesAsync("not_owner");
        var owner = winner == "a" ? a : b;
        await shards.AssignAsync(owner, owner);

        Assert.Equal($"200 {winner}:{body}", await answer);
        Assert.Single(a.Handled.Concat(b.Handled));
        Assert.Equal((1, 0), (owner.Requests("received"), a.Requests("refused")));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("exception")]
    public async Task An_error_page_with_a_key_does_not_run_the_failed_request_again(string failure)
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.UseStatusCodePagesWithReExecute("/error/{0}");
                app.UseExceptionHandler("/error/500");
                app.Map("/error/{id}", () => shard.Name).ForwardToOwner("id");
                app.MapPost("/orders", () =>
                {
                    shard.Handled.Enqueue("order");
                    return failure == "status" ? Results.StatusCode(500) : throw new TimeoutException();
                });
            },
        };
        var (a, b) = await shards.StartPairAsync();

        var answer = await shards.PostAsync(a, "/orders").TextAsync();

        Assert.Single(a.Handled.Concat(b.Handled));
        Assert.Equal("500 a", answer);
    }

    [Fact]
    public async Task An_owner_that_has_run_a_request_does_not_refuse_it_when_middleware_routes_it_again()
    {
        var hasRun = new TaskCompletionSource();
        var hasMoved = new TaskCompletionSource();
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.Use(
                    async (context, next) =>
                    {
                        await next(context);

                        if (shard.Name == "b")
                        {
                            hasRun.SetResult();
                            await hasMoved.Task.Within("the key moves");
                            context.SetEndpoint(null);
                            context.Request.Path = "/receipt/7";
                            await next(context);
                        }
                    }
                );
                app.UseRouting();
                app.Map("/orders/{id}", () => shard.Handled.Enqueue("order")).ForwardToOwner("id");
                app.Map("/receipt/{id}", () => shard.Name).ForwardToOwner("id");
            },
        };
        var (a, b) = await shards.StartPairAsync();

        var answering = shards.PostAsync(a, "/orders/7").TextAsync();
        await hasRun.Task.Within("the owner runs the request");
        await shards.AssignAsync(a, a, b);
        hasMoved.SetResult();
        var answer = await answering;

        Assert.Single(a.Handled.Concat(b.Handled));
        Assert.Equal("200 b", answer);
    }

    [Fact]
    public async Task A_request_waits_while_the_key_has_no_owner_or_its_owner_cannot_be_reached()
    {
        await using var shards = new Shards();
        var (a, b) = await shards.StartPairAsync();
        var c = await shards.StartAsync();
        await shards.AssignAsync(null, a);
        var body = new string('x', 100_000);

        var answer = shards.PostAsync(a, "/echo/7", new StringContent(body)).TextAsync();
        await a.RetriesAsync("no_owner");
        await b.App.Services.GetRequiredService<IServer>().StopAsync(Deadline.Token);
        await shards.AssignAsync(b, a);
        await a.RetriesAsync("unreachable");
        await shards.AssignAsync(c, a, c);

        Assert.Equal($"200 c:{body}", await answer);
    }

    [Theory]
    [InlineData("GET", null)]
    [InlineData("POST", null)]
    [InlineData("POST", 100)]
    [InlineData("POST", 100_000)]
    public async Task A_request_whose_owner_closes_the_connection_is_not_repeated(string method, int? length)
    {
        var sockets = new ConcurrentDictionary<int, Socket>();
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.WebHost.ConfigureKestrel(kestrel =>
                    kestrel.ConfigureEndpointDefaults(listener =>
                        listener.Use(next =>
                            connection =>
                            {
                                var socket = connection.Features.Get<IConnectionSocketFeature>()!.Socket;
                                sockets[((IPEndPoint)socket.LocalEndPoint!).Port] = socket;
                                return next(connection);
                            }
                        )
                    )
                ),
            Map = (app, shard) =>
                app.Map("/close/{id}", context =>
                    {
                        shard.Handled.Enqueue("closed");

                        // An orderly close, as after the end of a process, is the case in which .NET sends a request again.
                        sockets[context.Connection.LocalPort].Shutdown(SocketShutdown.Send);
                        return Task.CompletedTask;
                    })
                    .ForwardToOwner("id"),
        };
        var (entry, owner) = await shards.StartPairAsync();
        await shards.GetAsync(entry, "/echo/7");
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{entry.Url}/close/7")
        {
            Content = length is null ? null : new StringContent(new string('x', length.Value)),
        };

        var answer = await shards.Client.SendAsync(request, Deadline.Token).TextAsync();

        Assert.Matches("^502 .*may have run", answer);
        Assert.Single(owner.Handled, "closed");
        Assert.Single(await entry.LoggedAsync(4));
    }

    [Fact]
    public async Task A_request_is_not_repeated_when_middleware_at_a_refusing_instance_has_read_its_body()
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
                app.Use(
                    async (context, next) =>
                    {
                        if (shard.Name == "b")
                        {
                            await context.Request.Body.CopyToAsync(Stream.Null);
                        }

                        await next(context);
                    }
                ),
        };
        var (a, b) = await shards.StartPairAsync();
        await shards.AssignAsync(a, b);

        var answer = await shards
            .PostAsync(a, "/echo/7", new StringContent(new string('x', 100_000)))
            .TextAsync();

        Assert.Matches("^503 .*has not run", answer);
        Assert.Equal(1, b.Requests("refused"));
    }

    [Fact]
    public async Task An_owner_without_forwarding_gives_503_and_a_log_entry_that_says_what_to_do()
    {
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.Services.Configure<Yarp.OwnerForwardingOptions>(options =>
                    options.RetryTimeout = TimeSpan.Zero
                ),
        };
        var entry = await shards.StartAsync();
        await shards.AssignAsync(await shards.StartAsync(forwards: false), entry);

        using var response = await shards.PostAsync(entry, "/echo/7");

        Assert.Equal(
            (503, TimeSpan.FromSeconds(1)),
            ((int)response.StatusCode, response.Headers.RetryAfter?.Delta)
        );
        Assert.Matches("owner b .*AddOwnerForwarding", Assert.Single(await entry.LoggedAsync(3)));
    }

    [Theory]
    [InlineData(null, 503)]
    [InlineData("shop", 200)]
    public async Task R29_6_Another_application_gets_no_request_unless_both_are_instances_of_one_service(
        string? service,
        int status
    )
    {
        await using var shards = new Shards
        {
            Configure = (builder, swim) =>
            {
                // Without a filter, another application would own no keys.
                swim.AddOwnership(options => options.Filter = new() { Names = ["a", "b"] });
                builder.Environment.ApplicationName = builder.Configuration["Swim:Name"]!;
                builder.Services.AddSingleton<IHostEnvironment>(builder.Environment);
                builder.Configuration["Swim:InstanceOf"] = service;
                builder.Services.Configure<Yarp.OwnerForwardingOptions>(options =>
                    options.RetryTimeout = service is null ? TimeSpan.Zero : Deadline.Generous
                );
            },
        };
        var (entry, owner) = await shards.StartPairAsync();

        using var response = await shards.PostAsync(entry, "/echo/7");

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(service is null ? 0 : 1, owner.Handled.Count);
    }

    [Fact]
    public async Task A_request_ends_when_its_owner_is_declared_down()
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var shards = new Shards
        {
            Configure = (_, swim) =>
                swim.Configure(options =>
                    options.ConfigureNode = node =>
                        node with
                        {
                            Config = SwimConfig.Local(),
                            LeaveOnDispose = false,
                            Name = $"{node.Name}\u001b[2J",
                        }
                ),
            Map = (app, _) =>
                app.MapPost("/hang/{id}", context => HangAsync(context, started)).ForwardToOwner("id"),
        };
        var (entry, owner) = await shards.StartPairAsync();
        var answer = shards.PostAsync(entry, "/hang/7").TextAsync();
        await started.Task.Within("the owner runs the request");

        // Only the member ends. The connection stays open, as one to a machine that has lost its power does.
        await ((IAsyncDisposable)owner.Cluster).DisposeAsync();

        Assert.StartsWith("502 ", await answer.Within("the request ends"));

        // The name is the text of another process, so its control codes must not reach a terminal.
        await entry.Log.SaysAsync($"at its owner {PrintableText.Of("b\u001b[2J")} (");
    }

    [Fact]
    public async Task An_owner_that_stops_finishes_its_requests_and_no_other_fails()
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var finish = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var shards = new Shards
        {
            Map = (app, _) =>
                app.MapPost("/slow/{id}", () =>
                        started.TrySetResult() ? finish.Task : Task.FromResult("twice")
                    )
                    .ForwardToOwner("id"),
        };
        var entry = await shards.StartAsync();
        var owner = await shards.StartAsync();
        await Deadline.UntilAsync(() => entry.Ownership.Current.Members.Count == 2, () => "both own keys");
        var key = Enumerable.Range(0, 1000).First(number => !entry.Ownership.IsMine($"{number}"));
        var slow = shards.PostAsync(entry, $"/slow/{key}").TextAsync();
        await started.Task.Within("the owner runs the request");

        await owner.Cluster.LeaveAsync(Deadline.Token);
        await Deadline.UntilAsync(() => entry.Ownership.IsMine($"{key}"), () => "the key moves");

        var next = await shards.PostAsync(entry, $"/echo/{key}").TextAsync();
        finish.SetResult("finished");
        Assert.Equal("200 a:", next);
        Assert.Equal("200 finished", await slow);
    }

    private static Task HangAsync(HttpContext context, TaskCompletionSource started)
    {
        started.SetResult();
        return Task.Delay(Timeout.Infinite, context.RequestAborted);
    }
}
