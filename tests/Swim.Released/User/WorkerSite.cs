using System.Collections.Concurrent;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Data.Sqlite;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.User;

/// <summary>A web application with the features of <see cref="WorkerTour"/>. Its member is not isolated, because an isolated member has no witness.</summary>
internal sealed class WorkerSite(WebApplication app) : IAsyncDisposable
{
    public static readonly string[] Tenants = ["north", "south", "west"];

    public HttpClient Http { get; } =
        new(new SocketsHttpHandler { UseCookies = false }) { BaseAddress = new Uri(app.Urls.Single()) };

    public IServiceProvider Services => app.Services;

    public ISwimCluster Cluster => Get<ISwimCluster>();

    /// <summary>The runs that have begun at this instance.</summary>
    public Begun Runs => Get<Begun>();

    /// <param name="name">The name of its member.</param>
    /// <param name="database">The connection string of the witness.</param>
    /// <param name="settings">Further settings, each as <c>KEY=VALUE</c>.</param>
    /// <param name="stop">Ends the start early.</param>
    public static async Task<WorkerSite> StartAsync(
        string name,
        string database,
        string[] settings,
        CancellationToken stop
    )
    {
        var builder = WebApplication.CreateSlimBuilder([
            "Urls=http://127.0.0.1:0",
            "Swim:Bind=127.0.0.1:0",
            "Swim:InstanceOf=tour",
            $"Swim:Name={name}",
            Tour.Acknowledged,
            .. settings,
        ]);
        builder.Logging.ClearProviders();
        var swim = builder.Services.AddSwim().Bind(builder.Configuration.GetSection(SwimOptions.SectionName));
        AddFeatures(swim, database);
        AddCacheAndLogins(swim);

        var app = builder.Build();
        app.UseRateLimiter();
        app.UseSession();
        app.MapGet("/visits", (HttpContext context) => $"{Visit(context.Session)} at {name}");
        app.MapGet("/search", () => "found").RequireRateLimiting("search");
        app.MapHub<Chat>("/chat");
        app.MapHub<LocalChat>("/local");
        app.MapSwim("/swim");
        await app.StartAsync(stop);
        return new WorkerSite(app);
    }

    public T Get<T>()
        where T : notnull => app.Services.GetRequiredService<T>();

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private static void AddFeatures(ISwimBuilder swim, string database)
    {
        swim.Configure(options => options.ConfigureNode = Patient)
            .Configure(options => options.PrivatePages = true)
            .ConfigureMessaging(options =>
            {
                options.WaitForSlowSubscribers = ["baggage"];
                options.MaxBytesInHandler = 8 << 20;
            })
            .AddMessageHandler("baggage", TellBaggageAsync)
            .AddDatabaseWitness(SqliteFactory.Instance, database, options => options.TableName = "votes")
            .ConfigureClusterJobDefaults(options =>
            {
                options.SettleTime = TimeSpan.FromSeconds(1);
                options.SpreadOverMembers = true;
            })
            .AddClusterJob<Import>(options =>
            {
                options.Name = "import";
                options.Schedule = "0 3 29 2 *";
                options.WaitAfterCrashes = false;
            })
            .AddKeyedWorkers<Tenant>((_, _) => Task.FromResult(Tenants.AsEnumerable()), ConfigureWorkers)
            .AddClusterRateLimits(options => options.OwnerTimeout = TimeSpan.FromSeconds(2))
            .AddClusterPresence(options => options.LeaveDelay = TimeSpan.Zero)
            .AddInstanceAffinity(options => options.RetryTimeout = TimeSpan.FromSeconds(30));

        swim.Services.AddSingleton<Begun>().AddDistributedMemoryCache().AddSession();
        swim.Services.AddSignalR()
            .AddSwim(options => options.MaxTotalBacklogBytes = 64 << 20)
            .ExcludeFromSwim<LocalChat>();
        swim.Services.AddRateLimiter(limits =>
        {
            limits.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
            limits.AddSwimFixedWindowLimiter("search", AllowTwo);
        });
    }

    private static void AddCacheAndLogins(ISwimBuilder swim)
    {
        swim.AddClusterCache(options => options.IncludeKeyedCaches = false)
            .AddClusterLeader("importer")
            .AnnounceService("tour");
        swim.Services.AddDataProtection().PersistKeysToSwim();
    }

    /// <summary>No member is declared Down because the machine is busy.</summary>
    private static SwimNodeOptions Patient(SwimNodeOptions node) =>
        node with
        {
            Config = SwimConfig.Local() with { SuspectToDownAfter = TimeSpan.FromMinutes(1) },
        };

    private static void ConfigureWorkers(SwimKeyedWorkerOptions options)
    {
        options.Name = "tenants";
        options.SettleTime = TimeSpan.FromSeconds(1);
        options.BalanceDelay = Timeout.InfiniteTimeSpan;
        options.WaitAfterCrashes = false;
    }

    private static void AllowTwo(FixedWindowRateLimiterOptions options)
    {
        options.PermitLimit = 2;
        options.Window = TimeSpan.FromHours(1);
    }

    private static int Visit(ISession session)
    {
        var visits = (session.GetInt32("visits") ?? 0) + 1;
        session.SetInt32("visits", visits);
        return visits;
    }

    private static ValueTask TellBaggageAsync(
        IServiceProvider services,
        SwimMessage call,
        CancellationToken stop
    )
    {
        call.Reply(string.Join(", ", call.Baggage.Select(item => $"{item.Key}={item.Value}")));
        return ValueTask.CompletedTask;
    }

    internal sealed class Begun
    {
        public ConcurrentQueue<SwimKeyedWorkerRun> Workers { get; } = [];

        public TaskCompletionSource Import { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Chat : Hub;

    private sealed class LocalChat : Hub;

    private sealed class Import(Begun begun) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken)
        {
            begun.Import.TrySetResult();
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }

    private sealed class Tenant(Begun begun) : ISwimKeyedWorker
    {
        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken)
        {
            begun.Workers.Enqueue(run);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
