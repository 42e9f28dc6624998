using System.Text.Json.Nodes;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Caching;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.User;

/// <summary>A web application in a test cluster, with the features of <see cref="WebTour"/>.</summary>
internal sealed class WebSite(WebApplication app) : IAsyncDisposable
{
    public HttpClient Http { get; } = new() { BaseAddress = new Uri(app.Urls.Single()) };

    public ISwimCluster Cluster => Get<ISwimCluster>();

    public HybridCache Rates => app.Services.GetRequiredKeyedService<HybridCache>("rates");

    public static async Task<WebSite> StartAsync(string name, SwimTestCluster cluster, CancellationToken stop)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", $"--Swim:Name={name}"]);
        builder.Logging.ClearProviders();
        AddMember(builder.Services.AddSwim());
        builder.Services.IsolateSwim(cluster, options => options.InstanceOf = "tour");
        builder.Services.AddDataProtection().PersistKeysToSwim();
        builder.Services.AddSignalR().AddSwim(options => options.Name = "tour");
        builder.Services.AddFusionCache().WithSwimBackplane(WaitForAll);
        builder.Services.AddOutputCache().AddAuthorization();
        builder.Services.AddHealthChecks().AddSwimJobs();

        var app = builder.Build();
        app.MapGet("/carts/{id}", () => name).ForwardToOwner("id");
        app.MapHub<Chat>("/chat");
        app.MapSwim("/swim").RequireAuthorization(policy => policy.RequireAssertion(_ => true));
        await app.StartAsync(stop);
        return new WebSite(app);
    }

    public T Get<T>()
        where T : notnull => app.Services.GetRequiredService<T>();

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private static void AddMember(ISwimBuilder swim) =>
        swim.ConfigureMessaging(options => options.CallTimeout = TimeSpan.FromSeconds(30))
            .AddMessageHandler("shout", ShoutAsync)
            .AddKeyedClusterCache("rates", WaitForAll)
            .AddClusterOutputCache(WaitForAll)
            .AddClusterLeader("importer", options => options.LeaseTime = TimeSpan.FromSeconds(30))
            .AddClusterJob<Export>(ConfigureExport)
            .AddOwnerForwarding(options => options.RetryTimeout = TimeSpan.FromSeconds(30))
            .AnnounceService("tour")
            .ConfigureReadiness(options => options.Predicate = _ => false)
            .AddDashboardPage<GreetingsPage>()
            .AddDatabaseSeeds(
                _ => throw new InvalidOperationException("An isolated member opens no database."),
                options => options.Kind = SeedDatabaseKind.Sqlite
            );

    private static void WaitForAll(ClusterCacheOptions options)
    {
        options.WaitForAllInstances = true;
        options.MaxPartitionTime = TimeSpan.Zero;

        // No entry may expire during the tour, because that would look like a removal.
        options.MaxStaleTime = TimeSpan.FromMinutes(5);
    }

    private static void ConfigureExport(ClusterJobOptions options)
    {
        options.Name = "export";
        options.Schedule = "0 3 29 2 *";
        options.TimeLimit = TimeSpan.FromMinutes(1);
        options.HandOverAfterFailures = 2;
        options.MaxPartitionTime = TimeSpan.FromMinutes(1);
        options.AcquireLock = (_, _) => new(new JobLock(new MemoryStream()));
    }

    private static ValueTask ShoutAsync(IServiceProvider services, SwimMessage call, CancellationToken stop)
    {
        var cluster = services.GetRequiredService<ISwimCluster>();
        call.Reply($"{call.Text.ToUpperInvariant()} from {cluster.GetMetadata(cluster.Identity).Name}");
        return ValueTask.CompletedTask;
    }

    private sealed class Chat : Hub;

    private sealed class Export(JobRun run) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            run == JobRun.Current
                ? Task.CompletedTask
                : throw new InvalidOperationException("The current run is not the one that was injected.");
    }

    private sealed class GreetingsPage : IDashboardPage
    {
        public string Name => "greetings";

        public JsonNode Report() => "hello from the tour";

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
        {
            var rows = request.Reports.Select(report => new JsonObject
            {
                ["member"] = report.Member.ToJson(),
                ["text"] = report.Content.GetString(),
            });
            PageColumn[] columns = [new("member", "Member", PageColumnKind.Member), new("text", "Text")];
            return new(new PageContent("Greetings", [new("greetings", "Greetings", columns, [.. rows])]));
        }
    }
}
