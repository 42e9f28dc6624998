using System.Collections.Concurrent;
using System.Text.Json;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Mixed;

/// <summary>
/// A web application that uses all features. It is driven by lines, like <see cref="DrivenMember"/>.
/// </summary>
/// <param name="settings">Those of Swim, and those that <c>ShopCluster</c> gives for its jobs, workers, witness and rate limit.</param>
internal sealed partial class ShopService(IConfiguration settings)
{
    private static readonly ConcurrentQueue<Run> Runs = [];

    // Each command gets the words after its name, and returns the reply.
    private readonly Dictionary<string, Func<string[], Task<object?>>> _commands = [];
    private WebApplication _app = null!;

    private string Name => settings["Swim:Name"]!;

    private TimeSpan SettleTime => settings.GetValue<TimeSpan>("SettleTime");

    private ISwimCluster Cluster => Get<ISwimCluster>();

    /// <param name="arguments">The settings, each as <c>KEY=VALUE</c>.</param>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var builder = WebApplication.CreateSlimBuilder([
            "Urls=http://127.0.0.1:0",
            "Swim:Bind=127.0.0.1:0",
            "Swim:Preset=Local",
            .. arguments,
        ]);
        var shop = new ShopService(builder.Configuration);
        await using var app = shop.Build(builder);
        await app.StartAsync();
        await shop.ServeAsync();
        return 0;
    }

    /// <summary>No member is declared Down because the machine is busy.</summary>
    private static SwimNodeOptions Patient(SwimNodeOptions node) =>
        node with
        {
            Config = SwimConfig.Local() with { SuspectToDownAfter = TimeSpan.FromMinutes(1) },
        };

    private static void Print(object line) => Console.WriteLine(JsonSerializer.Serialize(line));

    private static async Task HearAsync(IAsyncEnumerable<ClusterEvent> events)
    {
        await foreach (var heard in events)
        {
            Print(new { heard = heard.Name });
        }
    }

    private WebApplication Build(WebApplicationBuilder builder)
    {
        // The standard output is for replies. A test that fails shows the standard error.
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.Warning);
        builder.Logging.AddConsole(options => options.LogToStandardErrorThreshold = LogLevel.Trace);

        var swim = builder
            .Services.AddSwim()
            .Bind(settings.GetSection(SwimOptions.SectionName))
            .Configure(options => options.ConfigureNode = Patient)
            .AddClusterJob<Watch>(options => ConfigureJob(options, nameof(Watch)));
        AddCommands();
        AddSchedulesAndCaches(swim);
        AddMessagesAndWeb(swim);
        AddWorkersAndLimits(swim);
        AddWatchesAndMarks(swim);
        AddOwnCache(swim);
        AddQueriesAndDraining(swim);

        _app = builder.Build();
        MapWeb(_app);
        MapSessionsAndDashboard(_app);
        MapMarks(_app);
        return _app;
    }

    private void ConfigureJob(ClusterJobOptions options, string name)
    {
        options.SettleTime = SettleTime;
        options.Name = name;
    }

    private void AddCommands()
    {
        Answer("url", _ => _app.Urls.Single());
        Answer("runs", _ => Runs.ToArray());
        Answer("members", _ => Cluster.Members.Select(member => Cluster.GetMetadata(member.Identity).Name));
        Do("publish", async words => await Cluster.PublishAsync(words[0]));
        Do("stop", async _ => await _app.StopAsync());
    }

    private async Task ServeAsync()
    {
        _ = HearAsync(Cluster.SubscribeAsync());
        Print(new { reply = Cluster.LocalEndPoint.ToString() });

        while (await Console.In.ReadLineAsync() is { } line and not "leave")
        {
            var words = line.Split(' ');
            Print(new { reply = await _commands[words[0]](words[1..]) });
        }

        Print(new { reply = (string?)null });
    }

    private T Get<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    private void Answer(string command, Func<string[], object?> answer) =>
        _commands[command] = words => Task.FromResult(answer(words));

    private void Do(string command, Func<string[], ValueTask> act) =>
        _commands[command] = async words =>
        {
            await act(words);
            return null;
        };

    /// <summary>A run of a job. It is noted when it begins, so that a test can wait for one that does not end by itself.</summary>
    private sealed class Run(string job)
    {
        public string Job => job;

        public DateTimeOffset Began { get; } = DateTimeOffset.UtcNow;

        public DateTimeOffset? Ended { get; private set; }

        /// <summary>Whether the run's token was cancelled before the run ended.</summary>
        public bool WasCancelled { get; private set; }

        public static async Task NoteAsync(string job, Func<Task> work, CancellationToken stop = default)
        {
            var run = new Run(job);
            Runs.Enqueue(run);
            await work().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            run.Ended = DateTimeOffset.UtcNow;
            run.WasCancelled = stop.IsCancellationRequested;
        }
    }

    /// <summary>A job that runs until it is cancelled.</summary>
    private sealed class Watch : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            Run.NoteAsync(nameof(Watch), () => Task.Delay(Timeout.Infinite, cancellationToken));
    }
}
