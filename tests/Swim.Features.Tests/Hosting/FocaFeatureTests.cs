using Swim.Foca;
using Swim.Partitioning;

namespace Swim.Features.Tests;

/// <summary>The wire protocol of foca carries no metadata, so a member cannot say that it has an ownership or a job.</summary>
public sealed class FocaFeatureTests : NodeTests
{
    [Fact]
    public async Task All_members_own_keys()
    {
        var (first, _) = await PairAsync();

        await using var ownership = ClusterOwnership.Start(first);

        Assert.Equal(
            2,
            (await ownership.WatchAsync(Deadline.Token).FirstAsync(Deadline.Token)).After.Members.Count
        );
    }

    [Fact]
    public async Task Without_syncs_all_members_own_keys_and_may_have_a_job_without_a_lease()
    {
        var options = TestCluster.Options with { Config = TestCluster.Options.Config with { Syncs = false } };
        var younger = Cluster.Start(options, Cluster.Start(options));
        await younger.WaitUntilActiveAsync(Deadline.Token);
        var log = new KeptLog();

        await using var ownership = ClusterOwnership.Start(younger);
        _ = ClusterJob.RunAsync(
            younger,
            _ => Task.CompletedTask,
            new() { RunOnEachSide = true },
            log.Logger,
            Deadline.Token
        );

        var first = await ownership.WatchAsync(Deadline.Token).FirstAsync(Deadline.Token);
        Assert.Equal(2, first.After.Members.Count);
        await log.SaysAsync("it is the turn of the oldest member");
    }

    [Theory]
    [InlineData(true, "it is the turn of the oldest member")]
    [InlineData(false, "Set RunOnEachSide")]
    public async Task The_younger_member_runs_no_job(bool runsOnEachSide, string reason)
    {
        var (_, younger) = await PairAsync();
        var log = new KeptLog();
        var runs = 0;
        using var stop = new CancellationTokenSource();
        var options = new ClusterJobOptions { RunOnEachSide = runsOnEachSide };

        var running = ClusterJob.RunAsync(
            younger,
            _ => Task.FromResult(++runs),
            options,
            log.Logger,
            stop.Token
        );
        await log.SaysAsync(reason);
        await stop.CancelAsync();
        await running.Within("the job ends");

        Assert.Equal(0, runs);
    }

    private async Task<(SwimNode Older, SwimNode Younger)> PairAsync()
    {
        var options = TestCluster.Options with { WireProtocol = FocaProtocol.ForNodes(FocaFormat.Postcard) };
        var older = Cluster.Start(options);
        var younger = Cluster.Start(options, older);
        await Task.WhenAll(
            older.WaitUntilActiveAsync(Deadline.Token),
            younger.WaitUntilActiveAsync(Deadline.Token)
        );
        return (older, younger);
    }
}
