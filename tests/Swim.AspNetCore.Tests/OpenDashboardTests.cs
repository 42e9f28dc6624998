using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.AspNetCore.Tests;

/// <summary>The warning about a dashboard that other machines can use without authorization.</summary>
public sealed class OpenDashboardTests
{
    private const string AllAddresses = "http://0.0.0.0:8080";

    [Theory]
    [InlineData("http://0.0.0.0:8080", true)]
    [InlineData("http://[::]:8080", true)]
    [InlineData("http://+:80", true)]
    [InlineData("https://10.0.0.1:443", true)]
    [InlineData("http://127.0.0.1:8080", false)]
    [InlineData("http://[::1]:8080", false)]
    [InlineData("http://localhost:8080", false)]
    [InlineData("http://unix:/run/app.sock", false)]
    public async Task Only_an_address_beyond_loopback_is_warned_of(string address, bool warns)
    {
        var expected =
            $"The dashboard at /swim needs no authorization, and the server listens at {address}. Anyone who reaches it can see the members, their tags, the errors of jobs and the keys of the shared state. Add .RequireAuthorization() to MapSwim";

        var warnings = await WarningsAsync(app => app.MapSwim(), address);

        Assert.Equal(warns ? 1 : 0, warnings.Count);
        Assert.All(warnings, warning => Assert.StartsWith(expected, warning));
    }

    [Fact]
    public async Task A_dashboard_that_needs_authorization_or_is_meant_to_be_open_is_not_warned_of()
    {
        Assert.Empty(await WarningsAsync(app => app.MapSwim().RequireAuthorization()));
        Assert.Empty(
            await WarningsAsync(app =>
                app.MapSwim().RequireAuthorization(policy => policy.RequireRole("operator"))
            )
        );
        Assert.Empty(await WarningsAsync(app => app.MapSwim(), hasFallbackPolicy: true));
        Assert.Empty(await WarningsAsync(app => app.MapSwim().AllowAnonymous()));
        Assert.Empty(
            await WarningsAsync(app =>
            {
                var group = app.MapGroup("/admin");
                group.MapSwim();
                group.RequireAuthorization();
            })
        );
    }

    [Fact]
    public async Task AllowAnonymous_that_overrides_authorization_or_opens_the_controls_is_warned_of()
    {
        List<string>[] cases =
        [
            await WarningsAsync(app =>
                app.MapGroup("/public").AllowAnonymous().MapSwim().RequireAuthorization()
            ),
            await WarningsAsync(
                app => app.MapGroup("/public").AllowAnonymous().MapSwim(),
                hasFallbackPolicy: true
            ),
            await WarningsAsync(app => app.MapSwim().RequireAuthorization().AllowAnonymous()),
            await WarningsAsync(app =>
                app.MapSwim("/swim", new SwimDashboardOptions { AllowControl = true }).AllowAnonymous()
            ),
        ];

        Assert.All(
            cases,
            warnings => Assert.Contains("overrides all authorization", Assert.Single(warnings))
        );
        Assert.Contains("remove members", cases[^1][0]);
    }

    [Fact]
    public async Task Of_two_dashboards_the_open_one_is_named()
    {
        var warnings = await WarningsAsync(app =>
        {
            app.MapSwim("/closed").RequireAuthorization();
            app.MapGroup("/admin").MapSwim("/open");
        });

        Assert.StartsWith("The dashboard at /admin/open ", Assert.Single(warnings));
    }

    [Fact]
    public async Task A_dashboard_in_a_route_group_is_warned_of_when_the_routes_are_built()
    {
        await using var host = new TestWebHost();
        host.Builder.WebHost.UseServer(new AddressOnlyServer(AllAddresses));
        host.AddMember();
        host.App.MapGroup("/admin").MapSwim();
        await host.StartAsync(Deadline.Token);
        Assert.Empty(host.Log.Of("Swim.AspNetCore"));

        _ = host.Services.GetRequiredService<EndpointDataSource>().Endpoints;

        Assert.StartsWith(
            "The dashboard at /admin/swim ",
            Assert.Single(host.Log.Of("Swim.AspNetCore")).Message
        );
    }

    [Theory]
    [InlineData("X-Forwarded-For", "1.1", true)]
    [InlineData("Accept-Language", "1.0", true)]
    [InlineData("Accept-Language", "1.1", false)]
    public async Task A_server_on_loopback_warns_once_when_requests_come_through_a_proxy(
        string header,
        string version,
        bool warns
    )
    {
        await using var host = new TestWebHost();
        host.AddMember();
        host.App.MapSwim("/swim", new SwimDashboardOptions { RequireLoopbackHost = true });
        await host.StartAsync(Deadline.Token);
        using var client = new HttpClient { DefaultRequestVersion = Version.Parse(version) };
        client.DefaultRequestHeaders.Add(header, "en");

        await client.GetStringAsync($"{host.Url}/swim/status", Deadline.Token);
        await client.GetStringAsync($"{host.Url}/swim/status", Deadline.Token);

        Assert.Equal(
            warns ? 1 : 0,
            host.Log.Of("Swim.AspNetCore").Count(entry => entry.Message.Contains("behind a proxy"))
        );
        Assert.Equal(
            warns,
            host.Cluster.Hints.Any(hint => hint.Text.StartsWith("open-dashboard: ", StringComparison.Ordinal))
        );
    }

    private static async Task<List<string>> WarningsAsync(
        Action<WebApplication> map,
        string address = AllAddresses,
        bool hasFallbackPolicy = false
    )
    {
        await using var node = SwimNode.Start(new() { BindEndPoint = new(IPAddress.Loopback, 0) });
        await using var host = new TestWebHost();
        host.Builder.WebHost.UseServer(new AddressOnlyServer(address));
        host.Builder.Services.AddSingleton<ISwimCluster>(node);
        host.Builder.Services.AddAuthorization(options =>
            options.FallbackPolicy = hasFallbackPolicy
                ? new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build()
                : null
        );

        map(host.App);
        await host.StartAsync(Deadline.Token);
        await host.StopAsync(Deadline.Token);
        return [.. host.Log.Of("Swim.AspNetCore").Select(entry => entry.Message)];
    }

    /// <summary>A server that reports an address without listening there, so that no test opens a port to the network.</summary>
    private sealed class AddressOnlyServer : IServer
    {
        public AddressOnlyServer(string address) =>
            Features.Set<IServerAddressesFeature>(new ServerAddressesFeature { Addresses = { address } });

        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(
            IHttpApplication<TContext> application,
            CancellationToken cancellationToken
        )
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose() { }
    }
}
