using System.Collections.Concurrent;
using System.Net;

namespace Swim.Host.Tests.Security;

/// <summary>R18.3: rotations of real members under load. <c>SimulatedRotationTests</c> has many more of them.</summary>
[Collection(nameof(Alone))]
public sealed class LoadedRotationTests
{
    private const int Rounds = 3;

    // By then a member that started has the keys of the others.
    private const int GracePeriods = 15;

    private static readonly SwimKey Old = SwimKey.Create();

    private static readonly SwimNodeOptions Options = TestCluster.Options with
    {
        Keys = [Old],
        LeaveOnDispose = false,
        // A rotation waits for a member that is killed, by default for an hour.
        KeyRetention = TimeSpan.FromSeconds(4),
    };

    private readonly ConcurrentQueue<string> _heard = new();
    private readonly List<NodeIdentity> _killed = [];
    private int _published;

    /// <summary>
    /// In each round one member joins, one is killed, and the one that was killed before returns, while another publishes
    /// events. All have the key that is being replaced.
    /// </summary>
    [Fact]
    public async Task Twenty_members_rotate_three_times_and_lose_neither_a_member_nor_an_event()
    {
        await using var cluster = new TestCluster();
        var nodes = (await cluster.FormAsync(20, Options)).ToList();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Deadline.Token);
        var hearing = HearAsync(nodes[^1], over.Token);
        var publishing = PublishAsync(nodes[0], over.Token);
        var configured = Old;
        var absent = await KillAsync(nodes);

        for (var round = 0; round < Rounds; round++)
        {
            var next = SwimKey.Create();
            await nodes[0].Keys.RotateAsync(next, Deadline.Token);
            var options = Options with { Keys = [configured] };
            // First, or the newcomer may be given its port.
            nodes.Add(cluster.Start(options with { BindEndPoint = absent }, nodes[0]));
            nodes.Add(cluster.Start(options, nodes[0]));
            absent = await KillAsync(nodes);

            await Deadline.UntilAsync(
                () => nodes.All(node => node.Statistics.ProbesAnswered >= GracePeriods),
                () => "the members that started have been there for a while"
            );
            var unknown = UnknownKeys(nodes);

            await Deadline.UntilAsync(
                () => nodes.All(node => node.Keys.Uses is [var only] && only.Id == next.Id),
                () =>
                    $"all have {next} alone, and do not wait for [{string.Join(", ", nodes[0].Keys.Awaited)}]"
            );
            Assert.Equal(unknown, UnknownKeys(nodes));
            configured = next;
        }

        foreach (var node in nodes)
        {
            await node.SeesAsync(nodes.Where(other => other != node));
        }

        var published = Volatile.Read(ref _published);
        await Deadline.UntilAsync(
            () => _heard.Distinct().Count() >= published,
            () => $"all {published} events arrive, not {_heard.Count}"
        );
        await over.CancelAsync();
        await Task.WhenAll(hearing, publishing);
        Assert.All(
            cluster.Log.Entries(TestLog.MemberDown),
            entry =>
                Assert.Contains(
                    _killed,
                    identity => entry.Message.Contains($"{identity}", StringComparison.Ordinal)
                )
        );
    }

    /// <summary>Ends the second member without a word. Returns where it was.</summary>
    private async Task<IPEndPoint> KillAsync(List<SwimNode> nodes)
    {
        var killed = nodes[1];
        nodes.RemoveAt(1);
        _killed.Add(killed.Identity);
        await killed.DisposeAsync();
        return killed.LocalEndPoint;
    }

    private static long[] UnknownKeys(List<SwimNode> nodes) =>
        [.. nodes.Select(node => node.Statistics.PacketsRefused.GetValueOrDefault(SwimError.UnknownKey))];

    private async Task PublishAsync(SwimNode node, CancellationToken cancellationToken)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));

        try
        {
            while (await pace.WaitForNextTickAsync(cancellationToken))
            {
                await node.PublishAsync($"event {_published}", default, cancellationToken);
                Interlocked.Increment(ref _published);
            }
        }
        catch (OperationCanceledException)
        {
            // The test is over.
        }
    }

    private async Task HearAsync(SwimNode node, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var heard in node.SubscribeAsync(cancellationToken: cancellationToken))
            {
                _heard.Enqueue(heard.Name);
            }
        }
        catch (OperationCanceledException)
        {
            // The test is over.
        }
    }
}
