using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.AspNetCore;
using Swim.Host;
using Swim.Partitioning;
using Swim.ServiceDiscovery;

namespace Swim.Released.User;

/// <summary>A service that is a member: options, health check, dashboard, calls by name, ownership and a job.</summary>
internal static class Services
{
    public static async Task RunAsync(CancellationToken stop)
    {
        await using var app = Build();
        await app.StartAsync(stop);
        var address = new Uri(app.Urls.Single());

        Tour.Say("the job runs", await app.Services.GetRequiredService<Count>().Started.WaitAsync(stop));
        var ownership = app.Services.GetRequiredService<IOwnership>();
        await ownership.WatchAsync(stop).FirstAsync(change => change.After.Members.Count == 1, stop);
        Tour.Say("the key is ours", ownership.IsMine(KeyHash.Of("key")));

        var http = app.Services.GetRequiredService<HttpClient>();
        Tour.Say("the service by its name", await http.GetStringAsync("http://catalog/", stop));
        Tour.Say(
            "the tags by which others find it",
            Tags(app.Services.GetRequiredService<ISwimCluster>(), address)
        );
        var page = await http.GetStringAsync(new Uri(address, "/swim/"), stop);
        Tour.Say("the dashboard is a page", page.Contains("<html", StringComparison.Ordinal));

        var report = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(stop);
        Tour.Say("health checks", string.Join(" ", report.Entries.Keys.Order()));
        await app.StopAsync(stop);
    }

    private static WebApplication Build()
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", Tour.Acknowledged]);
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(
            new Dictionary<string, string?>
            {
                ["Swim:Bind"] = "127.0.0.1:0",
                ["Swim:Preset"] = "Local",
                ["Swim:Tags:role"] = "cache",
            }
        );

        // The one line of Swim.Aspire: the member with its health check, metrics and traces.
        builder
            .AddSwim()
            .Configure(options => options.Name = "tour")
            .AnnounceService("catalog")
            .AddOwnership(options => options.Filter = Cache())
            .AddClusterJob<Count>(options => options.SettleTime = TimeSpan.FromMilliseconds(10));
        builder.Services.AddSingleton<Count>();
        builder.Services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
        builder.Services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());
        builder.Services.AddHttpClient(string.Empty);

        var app = builder.Build();
        app.MapGet("/", (ISwimCluster cluster) => $"{cluster.GetMetadata(cluster.Identity).Name}");
        app.MapSwim("/swim", new SwimDashboardOptions { AllowControl = false });
        return app;
    }

    /// <summary>The tags of the member, without the port, which differs from run to run.</summary>
    private static string Tags(ISwimCluster cluster, Uri address) =>
        string.Join(
                " ",
                cluster.GetMetadata(cluster.Identity).Tags.Select(tag => $"{tag.Key}={tag.Value}").Order()
            )
            .Replace($":{address.Port}", ":PORT", StringComparison.Ordinal);

    private static MemberFilter Cache() =>
        new() { Tags = new Dictionary<string, string> { ["role"] = "cache" } };

    private sealed class Count : IClusterJob
    {
        private readonly TaskCompletionSource<bool> _started = new(
            TaskCreationOptions.RunContinuationsAsynchronously
        );

        public Task<bool> Started => _started.Task;

        public Task RunAsync(CancellationToken cancellationToken)
        {
            _started.TrySetResult(true);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
