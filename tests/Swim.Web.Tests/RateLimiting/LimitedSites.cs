using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.RateLimiting;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.RateLimiting;

/// <summary>The instances of an application with rate limits, on real servers.</summary>
internal sealed class LimitedSites : IAsyncDisposable
{
    private int _next;

    public Action<RateLimiterOptions> Limits { get; init; } = _ => { };

    public Action<WebApplication> Map { get; init; } = _ => { };

    /// <summary>Whether <see cref="Limits"/> is passed to <c>UseRateLimiter</c>, and not to <c>AddRateLimiter</c>.</summary>
    public bool PassesOptionsToMiddleware { get; init; }

    public bool BlocksForOwner { get; init; }

    public List<TestWebHost> All { get; } = [];

    public HttpClient Client { get; } = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Adds the rate limits with a long <c>OwnerTimeout</c>, so that a busy machine does not make an instance decide by its local quota.</summary>
    public static void Configure(ISwimBuilder swim) =>
        swim.AddClusterRateLimits(options => options.OwnerTimeout = TimeSpan.FromSeconds(2));

    public static async Task SettleAsync(params IReadOnlyList<TestHost> hosts)
    {
        await Acquaintance.WaitAsync(hosts.Select(host => host.Cluster));
        await Deadline.UntilAsync(
            () =>
                hosts.All(host =>
                {
                    using var scope = NamedLimits.In(host.Services).Driver.Enter();
                    return scope.Extension.IsSettled && scope.Extension.Instances == hosts.Count;
                }),
            () => "all instances count their keys"
        );
    }

    public async Task StartAsync(int count = 3)
    {
        for (var i = 0; i < count; i++)
        {
            var site = new TestWebHost();
            var swim = site.AddMember(All.LastOrDefault()?.Cluster);
            Configure(swim.AddClusterRateLimits(options => options.BlockForOwner = BlocksForOwner));

            if (PassesOptionsToMiddleware)
            {
                var options = new RateLimiterOptions { RejectionStatusCode = 429 };
                Limits(options);
                site.Builder.Services.AddRateLimiter(_ => { });
                site.App.UseRateLimiter(options);
            }
            else
            {
                site.Builder.Services.AddRateLimiter(limits => limits.RejectionStatusCode = 429)
                    .AddRateLimiter(Limits);
                site.App.UseRateLimiter();
            }

            Map(site.App);
            All.Add(await site.StartedAsync());
        }

        await SettleAsync(All);
    }

    /// <summary>Starts one server with the same limits and routes, and without Swim.</summary>
    public async Task StartWithoutSwimAsync()
    {
        var site = new TestWebHost();
        site.Builder.Services.AddRateLimiter(limits => limits.RejectionStatusCode = 429)
            .AddRateLimiter(Limits);
        site.App.UseRateLimiter();
        Map(site.App);
        All.Add(await site.StartedAsync());
    }

    /// <summary>Sends a request to the next instance in turn.</summary>
    public Task<HttpResponseMessage> GetAsync(string path) =>
        Client.GetAsync(All[_next++ % All.Count].Url + path, Deadline.Token);

    public async Task<int> GrantedAsync(string path, int requests)
    {
        var granted = 0;

        for (var i = 0; i < requests; i++)
        {
            using var response = await GetAsync(path);
            Assert.Contains((int)response.StatusCode, (int[])[200, 429]);
            granted += response.IsSuccessStatusCode ? 1 : 0;
        }

        return granted;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Task.WhenAll(All.Select(site => site.DisposeAsync().AsTask()));
    }
}
