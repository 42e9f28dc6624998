using System.Diagnostics.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.TestKit;

/// <summary>
/// The host of a service in a test, which keeps its log. A suite derives from it to add what its feature needs. The host is built
/// at the first use of its services. <see cref="DisposeAsync"/> stops it first, and <see cref="Dispose"/> does not.
/// </summary>
public class TestHost : IHost, IAsyncDisposable
{
    /// <summary>
    /// The <c>SettleTime</c> of an instance that joins the holder of a job. With a short time it would begin a second lease on a busy
    /// machine, before it has learned of the holder's job. An orderly handover does not wait for this time.
    /// </summary>
    public static readonly TimeSpan JoinerSettleTime = Deadline.Longest;

    private readonly Lazy<IHost> _host;
    private Meters? _meters;
    private int _hasEnded;

    public TestHost()
        : this(Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null)) { }

    protected TestHost(IHostApplicationBuilder builder, Func<IHost> build)
    {
        Builder = builder;
        builder.Logging.ClearProviders().AddProvider(new FakeLoggerProvider(Log));
        _host = new Lazy<IHost>(build);
    }

    private TestHost(HostApplicationBuilder builder)
        : this(builder, builder.Build) { }

    public IHostApplicationBuilder Builder { get; }

    public KeptLog Log { get; } = new();

    public IServiceProvider Services => Built.Services;

    public ISwimCluster Cluster => Services.GetRequiredService<ISwimCluster>();

    protected IHost Built => _host.Value;

    /// <summary>A host with a quick member that joins through the seeds.</summary>
    public static TestHost Create(Action<ISwimBuilder> configure, params ISwimCluster?[] seeds) =>
        Create(services => configure(services.AddSwim(options => Quicken(options, seeds))));

    /// <summary>A host with only these services.</summary>
    public static TestHost Create(Action<IServiceCollection> configure)
    {
        var host = new TestHost();
        configure(host.Builder.Services);
        return host;
    }

    /// <summary>Starts a host that has a quick member and nothing else.</summary>
    public static Task<TestHost> StartMemberAsync(params ISwimCluster?[] seeds) =>
        Create((ISwimBuilder _) => { }, seeds).StartedAsync();

    /// <summary>Gives a member a free loopback port, <see cref="Nodes.Patient"/>, and the seeds that are not null.</summary>
    public static void Quicken(SwimOptions options, params ISwimCluster?[] seeds)
    {
        OnLoopback(options);
        options.ConfigureNode = node => node with { Config = Nodes.Patient };
        options.LeaveTimeout = Deadline.Generous;
        options.JoinRetryMax = TimeSpan.FromMilliseconds(200);

        foreach (var seed in seeds.OfType<ISwimCluster>())
        {
            options.Seeds.Add(seed.LocalEndPoint.ToString());
        }
    }

    /// <summary>Gives a member a free loopback port, and lets it start without seeds and without a key.</summary>
    public static void OnLoopback(SwimOptions options)
    {
        options.Bind = "127.0.0.1:0";
        options.AcknowledgedChecks.Add("no-key");
        options.AcknowledgedChecks.Add("no-seeds");

        // This variable sets the number of random runs.
        options.IgnoredSettings.Add("SWIM_SEEDS");
    }

    /// <summary>A configuration of these values.</summary>
    public static IConfiguration Configuration(params (string Key, string Value)[] values) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(values.ToDictionary(entry => entry.Key, entry => (string?)entry.Value))
            .Build();

    /// <summary>Adds a member with the options of <see cref="Quicken"/>.</summary>
    public ISwimBuilder AddMember(params ISwimCluster?[] seeds) =>
        Builder.Services.AddSwim(options => Quicken(options, seeds));

    /// <summary>Collects the metrics whose names begin like this, until the host ends. Call it at most once.</summary>
    public Meters Measure(string prefix) =>
        _meters = new Meters(Services.GetRequiredService<IMeterFactory>(), prefix);

    public async Task<HealthReportEntry> HealthAsync(string check = "swim")
    {
        var report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Deadline.Token);
        return report.Entries[check];
    }

    public Task StartAsync(CancellationToken cancellationToken) => Built.StartAsync(cancellationToken);

    /// <summary>Returns the message with which the start fails.</summary>
    public async Task<string> FailsToStartAsync()
    {
        try
        {
            await StartAsync(Deadline.Token);
        }
        catch (Exception error) when (error is InvalidOperationException or OptionsValidationException)
        {
            await AbandonAsync();
            return error.Message;
        }

        throw new InvalidOperationException("The host has started.");
    }

    public Task StopAsync(CancellationToken cancellationToken) => Built.StopAsync(cancellationToken);

    /// <summary>Disposes the host without stopping it, as a program does that ends by an exception.</summary>
    public Task AbandonAsync() => EndAsync(stops: false);

    /// <summary>Disposes the host, and by choice stops it first. Only the first call has an effect.</summary>
    public async Task EndAsync(bool stops)
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 1 || !_host.IsValueCreated)
        {
            return;
        }

        if (stops)
        {
            await StopAsync(Deadline.Token).Within("the host stops", Deadline.Longest);
        }

        await ((IAsyncDisposable)Built).DisposeAsync().Within("the host is disposed", Deadline.Longest);
        _meters?.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync(stops: true);
        GC.SuppressFinalize(this);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0 && _host.IsValueCreated)
        {
            Built.Dispose();
            _meters?.Dispose();
        }

        GC.SuppressFinalize(this);
    }
}

public static class TestHostExtensions
{
    /// <summary>Starts a host and returns it. If the start fails, it disposes the host, because the caller never gets it.</summary>
    public static async Task<T> StartedAsync<T>(this T host)
        where T : TestHost
    {
        try
        {
            await host.StartAsync(Deadline.Token).Within("the host starts", Deadline.Longest);
            return host;
        }
        catch
        {
            await host.AbandonAsync();
            throw;
        }
    }

    /// <summary>Waits until a member sees so many others.</summary>
    public static Task SeesAsync(this ISwimCluster cluster, int others) =>
        Deadline.UntilAsync(
            () => cluster.Members.Count == others,
            () => $"{cluster.Identity} sees {cluster.Members.Count} of {others}"
        );
}
