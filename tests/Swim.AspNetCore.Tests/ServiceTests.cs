using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.AspNetCore.Tests;

/// <summary>The dashboards of members that are services.</summary>
[Trait("Tier", "Long")]
public sealed class ServiceTests
{
    /// <summary>The one without a name by itself, another by its key; each follows its own member.</summary>
    [Fact]
    public async Task A_registered_member_is_found()
    {
        var builder = CreateBuilder();
        builder.Services.AddSwim(options => options.Bind = "127.0.0.1:0");
        builder.Services.AddSwim("blue").Configure(options => options.Bind = "127.0.0.1:0");
        await using var app = builder.Build();
        app.MapSwim();
        app.MapSwim("/blue", services => services.GetRequiredKeyedService<ISwimCluster>("blue"));
        await app.StartAsync(Deadline.Token);

        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        var plain = await client.GetStringAsync("/swim/status", Deadline.Token);
        var blue = await client.GetStringAsync("/blue/status", Deadline.Token);
        Assert.Contains($"\"{app.Services.GetRequiredService<ISwimCluster>().Identity}\"", plain);
        Assert.Contains($"\"{app.Services.GetRequiredKeyedService<ISwimCluster>("blue").Identity}\"", blue);

        // Its members stop after it does; a reader that follows does not delay that.
        using var events = await client.GetAsync(
            "/swim/stream",
            HttpCompletionOption.ResponseHeadersRead,
            Deadline.Token
        );
        await app.StopAsync(Deadline.Token).Within("the application stops", TimeSpan.FromSeconds(10));
    }

    [Theory]
    [InlineData("/peers")]
    [InlineData("/swim/status")]
    public async Task A_request_that_arrives_before_the_member_runs_waits_for_it(string path)
    {
        var (builder, gap) = (CreateBuilder(), new GapAfterServer());
        builder.Services.AddHostedService(_ => gap);
        builder.Services.AddSwim(options => options.Bind = "127.0.0.1:0");
        await using var app = builder.Build();
        app.Use(next =>
            context =>
            {
                gap.Ends.TrySetResult();
                return next(context);
            }
        );
        app.MapGet("/peers", (ISwimCluster cluster) => $"{cluster.Identity} knows {cluster.Members.Count}");
        app.MapSwim();
        var starting = app.StartAsync(Deadline.Token);
        await gap.Begins.Task.Within("the server listens");

        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        var answer = await client.GetStringAsync(path, Deadline.Token);
        await starting.Within("the application starts");
        Assert.Contains($"{app.Services.GetRequiredService<ISwimCluster>().Identity}", answer);
    }

    [Fact]
    public async Task Of_many_reads_before_the_member_runs_only_a_few_block_their_threads()
    {
        var (builder, gap) = (CreateBuilder(), new GapAfterServer());
        builder.Services.AddHostedService(_ => gap);
        builder.Services.AddSwim(options => options.Bind = "127.0.0.1:0");
        await using var app = builder.Build();
        var starting = app.StartAsync(Deadline.Token);
        await gap.Begins.Task.Within("the server listens");

        var cluster = app.Services.GetRequiredService<ISwimCluster>();
        var reads = Enumerable
            .Range(0, 5)
            .Select(_ => Task.Run(() => Record.Exception(() => cluster.Members)))
            .ToList();
        await Task.WhenAny(reads).Within("one does not wait");
        gap.Ends.SetResult();
        await starting.Within("the application starts");
        Assert.IsType<InvalidOperationException>(
            Assert.Single(await Task.WhenAll(reads), fault => fault is not null)
        );
    }

    private static WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { EnvironmentName = "Development" }
        );
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRoutingCore();
        builder.Services.AddLogging();
        return builder;
    }

    /// <summary>Holds up the start between the server and the member.</summary>
    private sealed class GapAfterServer : IHostedLifecycleService
    {
        public TaskCompletionSource Begins { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Ends { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StartedAsync(CancellationToken token)
        {
            Begins.SetResult();
            return Ends.Task.WaitAsync(token);
        }

        public Task StartingAsync(CancellationToken token) => Task.CompletedTask;

        public Task StartAsync(CancellationToken token) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken token) => Task.CompletedTask;

        public Task StopAsync(CancellationToken token) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken token) => Task.CompletedTask;
    }
}
