using OwnMerge;

namespace Swim.Host.Tests;

/// <summary>The sample of replicated state does what <c>docs/moving-from-memberlist.md</c> says.</summary>
[Trait("Tier", "Long")]
public sealed class OwnMergeTests : NodeTests
{
    private readonly List<Task> _running = [];

    [Fact]
    public async Task A_late_joiner_gets_more_than_fits_into_one_reply_without_waiting_for_a_period()
    {
        const int Players = 45_000;
        using var stop = new CancellationTokenSource();
        var first = Cluster.Start();
        var early = Replicate(first, TimeSpan.FromHours(1), stop.Token);

        for (var player = 0; player < Players; player++)
        {
            await early.RecordAsync($"{player, 100}", player, stop.Token);
        }

        var late = Replicate(Cluster.Start(first), TimeSpan.FromHours(1), stop.Token);

        await Deadline.UntilAsync(
            () => late.Best.Count == Players,
            () => $"all scores, not {late.Best.Count}"
        );
        Assert.All(early.Best, entry => Assert.Equal(entry.Value, late.Best[entry.Key]));
        await StopAsync(stop);
    }

    [Fact]
    public async Task Both_sides_of_a_partition_keep_the_best_scores_when_it_heals()
    {
        using var stop = new CancellationTokenSource();
        var options = TestCluster.Hasty with { LeaveTimeout = TestCluster.UnconfirmedLeave };
        await using var toEast = new Relay();
        await using var toWest = new Relay();
        await using var east = Cluster.Start(options with { AdvertiseEndPoint = toEast.EndPoint });
        await using var west = Cluster.Start(options with { AdvertiseEndPoint = toWest.EndPoint }, east);
        Connect();
        await west.WaitWhileJoiningAsync(Deadline.Token);
        await UntilEachSeesAsync(1);
        toEast.PassOnTo();
        toWest.PassOnTo();
        await UntilEachSeesAsync(0);

        // The sides subscribe only now, so that no buffered message can do the work of the pull.
        var atEast = Replicate(east, TimeSpan.FromMilliseconds(200), stop.Token);
        var atWest = Replicate(west, TimeSpan.FromMilliseconds(200), stop.Token);
        await atEast.RecordAsync("red", 90, stop.Token);
        await atWest.RecordAsync("red", 40, stop.Token);
        await atWest.RecordAsync("blue", 70, stop.Token);
        await atEast.RecordAsync("blue", 10, stop.Token);
        Connect();

        await Deadline.UntilAsync(
            () => IsMerged(atEast) && IsMerged(atWest),
            () => "both have the best scores"
        );
        await StopAsync(stop);

        static bool IsMerged(HighScores scores) => scores.Best["red"] == 90 && scores.Best["blue"] == 70;

        void Connect()
        {
            toEast.PassOnTo(east.LocalEndPoint);
            toWest.PassOnTo(west.LocalEndPoint);
        }

        Task UntilEachSeesAsync(int others) =>
            Deadline.UntilAsync(
                () => east.Members.Count == others && west.Members.Count == others,
                () => $"each member sees {others} others"
            );
    }

    private HighScores Replicate(SwimNode node, TimeSpan pullPeriod, CancellationToken stop)
    {
        var scores = new HighScores(node, pullPeriod);
        _running.Add(scores.RunAsync(stop));
        return scores;
    }

    private async Task StopAsync(CancellationTokenSource stop)
    {
        await stop.CancelAsync();
        await Task.WhenAll(_running).Within("the replication ends");
    }
}
