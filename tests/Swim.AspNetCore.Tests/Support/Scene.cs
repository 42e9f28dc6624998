using Microsoft.Extensions.Time.Testing;
using Swim.Core;

namespace Swim.AspNetCore.Tests.Support;

/// <summary>
/// The dashboard of api-1 in a cluster with web-1, web-2 and so on, by a clock that begins at 03:10 UTC and that the test moves. A
/// page shows what happened before it was loaded.
/// </summary>
internal sealed class Scene(FakeCluster cluster, DashboardServer server, FakeTimeProvider clock)
    : IAsyncDisposable
{
    private readonly Random _random = new(1);
    private long _sent;
    private long _received;

    public FakeTimeProvider Clock => clock;

    public string Url => server.Page.ToString();

    /// <summary>A cluster of that many members, all alive.</summary>
    public static FakeCluster ClusterOf(int members)
    {
        var cluster = new FakeCluster { LocalEndPoint = FakeCluster.IdentityOf(0).EndPoint };
        cluster.Describe(cluster.Identity, "api-1", ("zone", "eu-1"));

        for (var number = 1; number < members; number++)
        {
            cluster.Learn(FakeCluster.IdentityOf(number), MemberStatus.Alive);
            Describe(cluster, number);
        }

        return cluster;
    }

    public static async Task<Scene> StartAsync(int members, int eventCapacity = 500)
    {
        var cluster = ClusterOf(members);
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 1, 5, 3, 10, 0, TimeSpan.Zero));

        // The stream is silent while the clock stands, and a page bears four periods of that.
        var options = new SwimDashboardOptions
        {
            RefreshPeriod = TimeSpan.FromMinutes(1),
            EventCapacity = eventCapacity,
        };
        var scene = new Scene(
            cluster,
            await DashboardServer.StartAsync(cluster, options, clock: clock),
            clock
        );
        await scene.IsCountedAsync();
        return scene;
    }

    /// <summary>Lets seconds pass, each with a probe and with that many packets, or with a few.</summary>
    public async Task RunAsync(int seconds, int? packets = null)
    {
        for (var second = 0; second < seconds; second++)
        {
            _sent += packets ?? (_random.Next(8) == 0 ? 5 : 3);
            _received += packets ?? (_random.Next(8) == 0 ? 4 : 2);
            cluster.Statistics = cluster.Statistics with
            {
                Messages = [new(MessageKind.Ping, _sent, _sent * 60, _received, _received * 60)],
            };
            Probe(FakeCluster.IdentityOf(1), TimeSpan.FromMilliseconds(0.4 / (0.2 + _random.NextDouble())));
            clock.Advance(TimeSpan.FromSeconds(1));
            await IsCountedAsync();
        }
    }

    public async Task JoinAsync(int number)
    {
        await BecomeAsync(MemberStatus.Alive, [number]);
        Describe(cluster, number);
        cluster.Resynchronize();
        await UntilAsync("members", row => row.Text("name") == $"web-{number}");
    }

    /// <summary>These members miss a probe, are suspected, and are down four seconds later.</summary>
    public async Task CrashAsync(params int[] numbers)
    {
        var first = FakeCluster.IdentityOf(numbers[0]);
        Probe(first, null);
        Notice(first, EvidenceKind.ProbeFailed);
        Notice(first, EvidenceKind.Suspected);
        await BecomeAsync(MemberStatus.Suspect, numbers);
        await RunAsync(seconds: 4);
        Notice(first, EvidenceKind.Expired);
        await BecomeAsync(MemberStatus.Down, numbers);
    }

    /// <summary>Changes the status of these members, and waits until the dashboard knows.</summary>
    public Task BecomeAsync(MemberStatus status, int[] numbers, ushort incarnation = 0)
    {
        foreach (var number in numbers)
        {
            cluster.Publish(FakeCluster.IdentityOf(number), status, incarnation);
        }

        var last = new MemberRecord<NodeIdentity>(
            FakeCluster.IdentityOf(numbers[^1]),
            incarnation,
            status,
            null
        );
        return UntilAsync("members", row =>
            row.Text("identity") == last.Identity.ToString()
            && row.Text("status") == ViewConversion.StatusOf(last)
        );
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private static void Describe(FakeCluster cluster, int number) =>
        cluster.Describe(FakeCluster.IdentityOf(number), $"web-{number}", ("zone", $"eu-{1 + number % 2}"));

    private void Probe(NodeIdentity member, TimeSpan? roundTrip) =>
        cluster.RecentProbes = [
            .. cluster.RecentProbes,
            new(member, clock.GetUtcNow(), roundTrip, false, 60),
        ];

    private void Notice(NodeIdentity member, EvidenceKind kind) =>
        cluster.Evidence = [
            .. cluster.Evidence,
            new(
                clock.GetUtcNow(),
                cluster.Identity,
                kind,
                member,
                member,
                0,
                1,
                [],
                [],
                0,
                TimeSpan.FromSeconds(4),
                true
            ),
        ];

    private Task IsCountedAsync() =>
        UntilAsync("counters", counters =>
            counters.GetProperty("time").GetDateTimeOffset() == clock.GetUtcNow()
        );

    private Task UntilAsync(string path, Func<JsonElement, bool> isAwaited) =>
        Deadline.UntilAsync(
            () => server.GetAsync(path).GetAwaiter().GetResult().EnumerateArray().Any(isAwaited),
            () => $"the {path} of the dashboard follow the scene"
        );
}
