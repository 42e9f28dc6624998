using System.Diagnostics.Metrics;

namespace Swim.Host.Tests;

/// <summary>Services on loopback sockets for the tests of handlers, with their log and their metrics.</summary>
public abstract class HandlerTest : IAsyncDisposable
{
    private protected List<TestHost> Hosts { get; } = [];
    private protected TestLog Log { get; } = new();
    private protected Collected Metrics { get; } = new(null);

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Hosts)
        {
            await host.AbandonAsync();
        }

        Metrics.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static ISwimMessenger Messenger(TestHost host) =>
        host.Services.GetRequiredService<ISwimMessenger>();

    private protected TestHost Create(Action<ISwimBuilder> configure, params ISwimCluster[] seeds)
    {
        Hosts.Add(
            TestHost.Create(
                swim =>
                {
                    swim.ConfigureMessaging(options =>
                        options.SendTimeout = options.CallTimeout = Deadline.Longest
                    );
                    swim.Services.AddSingleton<ILoggerFactory>(Log);
                    swim.Services.AddSingleton<IMeterFactory>(Metrics);
                    configure(swim);
                },
                seeds
            )
        );
        return Hosts[^1];
    }

    private protected async Task<TestHost> StartAsync(
        Action<ISwimBuilder> configure,
        params ISwimCluster[] seeds
    )
    {
        var host = Create(configure, seeds);
        await host.StartAsync(Deadline.Token);
        return host;
    }

    /// <summary>Starts a service with handlers, and then one that knows its receiver of that name.</summary>
    private protected async Task<(ISwimMessenger Sender, NodeIdentity Server)> PairAsync(
        string name,
        Action<ISwimBuilder> configure
    )
    {
        var server = await StartAsync(configure);
        var sender = Messenger(await StartAsync(_ => { }, server.Cluster));
        await MessengerTests.KnowsAsync(sender, name);
        await server.Cluster.SeesAsync(1);
        return (sender, server.Cluster.Identity);
    }
}
