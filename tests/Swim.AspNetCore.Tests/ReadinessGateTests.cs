using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.AspNetCore.Tests;

/// <summary>R17.15: the application gets no request before its member has joined, and every request afterwards.</summary>
public sealed class ReadinessGateTests
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    [Fact]
    public async Task R17_15_A_request_is_held_until_the_member_has_joined()
    {
        await using var seed = await TestHost.StartMemberAsync();
        var seeds = new TaskCompletionSource<IReadOnlyList<SeedAddress>>();
        await using var shop = await new Shop(swim =>
            swim.AddSeeds(_ => new LateSeeds(seeds.Task))
        ).StartedAsync();

        var order = shop.OrderAsync();
        await shop.Arrived.Task.Within("the request arrives");
        Assert.Equal("200 Healthy", await shop.GetAsync("/alive"));
        Assert.Equal(0, shop.Orders);
        seeds.SetResult([SeedAddress.Parse($"{seed.Cluster.LocalEndPoint}")]);

        Assert.Equal((HttpStatusCode.OK, 1), (await order, shop.Orders));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task R17_15_A_member_that_is_refused_answers_only_its_probes_and_its_dashboard(
        bool callsUseRouting
    )
    {
        await using var seed = await TestHost.StartMemberAsync();
        await using var shop = await new Shop(
            swim =>
                swim.Configure(options =>
                {
                    options.ClusterName = "other";
                    options.Seeds.Add($"{seed.Cluster.LocalEndPoint}");
                }),
            app => _ = callsUseRouting ? app.UseRouting() : app
        ).StartedAsync();
        await shop.Log.SaysAsync("This member waits");

        var answers = Task.WhenAll(shop.GetAsync("/"), shop.GetAsync("/no-such-page"));
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable,
            await shop.OrderAsync().WaitAsync(ReadinessGate.MaxWait * 0.9, Deadline.Token)
        );
        Assert.All(await answers, answer => Assert.StartsWith("503 This instance is not ready", answer));
        Assert.Equal(0, shop.Orders);
        Assert.Equal("200 Healthy", await shop.GetAsync("/alive"));
        Assert.Equal("200 Healthy", await shop.GetAsync("/shop/alive"));
        Assert.Equal("503 Unhealthy", await shop.GetAsync("/ready"));
        Assert.Equal("200 own", await shop.GetAsync("/own-probe"));
        Assert.StartsWith("200 ", await shop.GetAsync("/swim/status"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R17_15_A_request_is_refused_if_the_join_takes_too_long()
    {
        await using var shop = await NeverJoining().StartedAsync();

        Assert.Equal((HttpStatusCode.ServiceUnavailable, 0), (await shop.OrderAsync(), shop.Orders));
    }

    [Fact]
    public async Task R17_15_A_stop_refuses_the_requests_that_are_held()
    {
        await using var shop = await NeverJoining().StartedAsync();
        var order = shop.OrderAsync();
        await shop.Arrived.Task.Within("the request arrives");

        shop.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Equal(
            HttpStatusCode.ServiceUnavailable,
            await order.WaitAsync(ReadinessGate.MaxWait * 0.9, Deadline.Token)
        );
        Assert.Equal(0, shop.Orders);
    }

    [Fact]
    public async Task R17_15_A_member_that_has_joined_keeps_answering_after_its_leave()
    {
        await using var seed = await TestHost.StartMemberAsync();
        await using var shop = await new Shop(swim =>
            swim.Configure(options => options.Seeds.Add($"{seed.Cluster.LocalEndPoint}"))
        ).StartedAsync();
        await shop.Cluster.WaitWhileJoiningAsync(Deadline.Token);

        await shop.Cluster.LeaveAsync(Deadline.Token);
        shop.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Equal((HttpStatusCode.OK, 1), (await shop.OrderAsync(), shop.Orders));
    }

    [Fact]
    public async Task A_call_before_UseRouting_fails_the_start_and_says_where_it_belongs()
    {
        var shop = new Shop(_ => { });
        shop.App.UseRouting();

        Assert.StartsWith("Call UseSwimReadiness after UseRouting.", await shop.FailsToStartAsync());
    }

    [Fact]
    public async Task An_application_without_that_member_is_told_what_to_add()
    {
        await using var host = new TestWebHost();
        host.AddMember();

        var error = Assert.Throws<InvalidOperationException>(() => host.App.UseSwimReadiness("blue"));

        Assert.Contains("AddSwim(\"blue\")", error.Message);
    }

    private static Shop NeverJoining() =>
        new(swim =>
            swim.AddSeeds(_ => new LateSeeds(new TaskCompletionSource<IReadOnlyList<SeedAddress>>().Task))
        );

    private sealed class LateSeeds(Task<IReadOnlyList<SeedAddress>> seeds) : ISeedProvider
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            new(seeds.WaitAsync(cancellationToken));
    }

    /// <summary>An application that counts the orders that reach it. Its error page counts as one too.</summary>
    private sealed class Shop : TestWebHost
    {
        private int _orders;

        public Shop(Action<ISwimBuilder> configure, Action<WebApplication>? before = null)
        {
            configure(AddMember().Configure(options => options.AcknowledgedChecks.Add("open-dashboard")));
            Builder.Services.AddHealthChecks().AddSwim();
            App.UseStatusCodePagesWithReExecute("/order");
            App.UsePathBase("/shop");
            before?.Invoke(App);
            App.Use(next =>
                context =>
                {
                    var handling = next(context);
                    Arrived.TrySetResult();
                    return handling;
                }
            );
            App.UseSwimReadiness();
            App.Map("/order", () => Interlocked.Increment(ref _orders));
            App.MapGet("/", () => "home");
            App.MapGet("/own-probe", () => "own").ShortCircuit();
            App.MapHealthChecks("/ready").WithDisplayName("Readiness");
            App.MapGroup("")
                .AddEndpointFilter((context, next) => next(context))
                .MapHealthChecks("/alive", new() { Predicate = _ => false });
            App.MapSwim();
        }

        public TaskCompletionSource Arrived { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Orders => _orders;

        public async Task<HttpStatusCode> OrderAsync()
        {
            using var response = await Http.PostAsync($"{Url}/order", null, Deadline.Token)
                .Within("the order is answered");
            return response.StatusCode;
        }

        public async Task<string> GetAsync(string path)
        {
            using var response = await Http.GetAsync(Url + path, Deadline.Token)
                .Within($"{path} is answered");
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(Deadline.Token)}";
        }
    }
}
