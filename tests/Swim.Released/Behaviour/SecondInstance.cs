using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;
using Swim.ServiceDiscovery;

namespace Swim.Released.Behaviour;

/// <summary>A service has an ordinary instance, and a second one with a tag or a health check that later releases take for readiness.</summary>
internal static class SecondInstance
{
    public const string IsCalled = "it gets calls";
    public const string IsNotCalled = "it gets no call";
    public const string KeepsTags = "it keeps its tags";
    public const string LosesTags = "it loses its tags";

    private const string Readiness =
        "Microsoft.Extensions.DependencyInjection.ReadinessBuilderExtensions, Swim.ServiceDiscovery";

    // The instances are called in turn, so two calls would do if the caller's table did not follow the tags a moment later.
    private const int MostCalls = 40;
    private static readonly TimeSpan CallPeriod = TimeSpan.FromMilliseconds(250);

    public static Task<string> CallWithOwnTagAsync(CancellationToken stop) => CallAsync(AddOwnTags, stop);

    public static Task<string> CallWithFailingCheckAsync(bool turnsChecksOff, CancellationToken stop) =>
        CallAsync(
            swim =>
            {
                AddFailingCheck(swim);

                if (turnsChecksOff)
                {
                    Func<HealthCheckRegistration, bool> none = _ => false;
                    LaterApi.Call(Readiness, "ConfigureReadiness", swim, LaterApi.Setting("Predicate", none));
                }
            },
            stop
        );

    public static async Task<string> StartWithOwnTagsAndFailingCheckAsync(CancellationToken stop)
    {
        await using var app = await StartAsync(
            Guid.NewGuid().ToString(),
            null,
            swim =>
            {
                AddOwnTags(swim);
                AddFailingCheck(swim);
            },
            stop
        );
        var cluster = ClusterOf(app);
        var tags = cluster.GetMetadata(cluster.Identity).Tags;
        var isKept = tags.GetValueOrDefault("standby.region") == "eu-2" && tags["not-ready"] == "no";
        return isKept ? KeepsTags : LosesTags;
    }

    private static void AddOwnTags(ISwimBuilder swim) =>
        swim.Services.Configure<SwimOptions>(options =>
        {
            options.Tags["not-ready"] = "no";
            options.Tags["standby.region"] = "eu-2";
        });

    private static void AddFailingCheck(ISwimBuilder swim) =>
        swim.Services.AddHealthChecks().AddCheck("backups", () => HealthCheckResult.Unhealthy());

    private static async Task<string> CallAsync(Action<ISwimBuilder> configure, CancellationToken stop)
    {
        var clusterName = Guid.NewGuid().ToString();
        await using var first = await StartAsync(clusterName, null, _ => { }, stop);
        await using var second = await StartAsync(clusterName, first, configure, stop);
        var identity = ClusterOf(second).Identity;
        await Waiting.UntilAsync(() => ClusterOf(first).GetMetadata(identity).Tags.Count > 0, stop);
        var client = first.Services.GetRequiredService<HttpClient>();
        using var pace = new PeriodicTimer(CallPeriod);

        for (var call = 0; call < MostCalls; call++)
        {
            if (await client.GetStringAsync("http://catalog/", stop) == second.Urls.Single())
            {
                return IsCalled;
            }

            await pace.WaitForNextTickAsync(stop);
        }

        return IsNotCalled;
    }

    private static async Task<WebApplication> StartAsync(
        string clusterName,
        WebApplication? seed,
        Action<ISwimBuilder> configure,
        CancellationToken stop
    )
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var swim = builder.Services.AddSwim(options => PatientMember.Configure(options, clusterName, seed));
        configure(swim.AnnounceService("catalog"));
        builder.Services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
        builder.Services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());
        builder.Services.AddHttpClient(string.Empty);

        var app = builder.Build();
        app.MapGet("/", () => app.Urls.Single());
        await app.StartAsync(stop);
        return app;
    }

    private static ISwimCluster ClusterOf(IHost host) => host.Services.GetRequiredService<ISwimCluster>();
}
