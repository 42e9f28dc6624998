using Swim.Core.Leases;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: what the leases of keyed workers cost when instances are added.</summary>
public sealed class WorkerScaleOutTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;
    private int _steps;
    private int _polls;

    public WorkerScaleOutTests()
    {
        _workers = new VirtualWorkers(_cluster, keys: 60);
        _workers.Options.LeaseObserver = (_, _, happened, _) =>
        {
            _steps++;
            _polls += happened is LeaseEvent<NodeIdentity>.Requested { request.Kind: RequestKind.Poll }
                ? 1
                : 0;
        };
    }

    [Fact]
    public void A_member_without_workers_costs_the_leases_no_step()
    {
        var all = _workers.Form(3);
        _cluster.Run(10);
        _steps = 0;

        var bystander = _cluster.Start(null, all);
        _cluster.Within(1, () => _cluster.IsWhole);
        bystander.Tag(("zone", "west"));
        _cluster.Run(1);

        Assert.InRange(_steps, 0, KeyList.Groups / 2);
    }

    [Fact]
    public void R22_4_new_members_hear_the_holders_before_they_poll()
    {
        _workers.Form(3);
        _polls = 0;

        GrowTo(6);
        _cluster.Run(10);

        Assert.Equal(0, _polls);
    }

    /// <summary>The others are paused, as overloaded members would be, so no holder reaches the new member.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_4_a_new_member_gives_each_older_one_a_moment_before_it_polls()
    {
        var all = _workers.Form(8);
        var hasAsked = false;
        _workers.Options.LeaseObserver = (_, _, _, outcome) =>
            hasAsked |= outcome.Effects.Any(effect => effect.IsAsk);
        var newcomer = _workers.Add(all);

        while (!newcomer.Process.IsReady && _cluster.Seconds < newcomer.Process.StartedAt + 1)
        {
            _cluster.Run(0.0001);
        }

        Array.ForEach(all, one => one.Process.Pause(3));

        _cluster.Run(1.8);
        Assert.False(hasAsked);
        _cluster.Within(1, () => hasAsked);
    }

    [Fact]
    public void R22_11_a_new_member_that_hears_no_holder_polls_few_groups_at_once()
    {
        var all = _workers.Form(3);
        var (polling, most) = (0, 0);
        _workers.Options.LeaseObserver = (before, _, _, outcome) =>
        {
            polling += (outcome.State.Role.IsPolling ? 1 : 0) - (before.Role.IsPolling ? 1 : 0);
            most = Math.Max(most, polling);
        };
        var newcomer = _cluster.Add(null, all);
        _workers.Prepare(newcomer);
        _cluster.NeedTcp();
        newcomer.RejectsTcp = true;

        newcomer.Start();
        _cluster.Run(8);

        Assert.Equal(4, most);
    }

    [Fact, Trait("Tier", "Long")]
    public void A_scale_out_cancels_only_the_workers_that_move()
    {
        _workers.Form(3);

        GrowTo(12);
        _cluster.Run(_workers.Options.BalanceDelay.TotalSeconds + 15);

        Assert.True(_workers.AreAllRunning);
        Assert.InRange(_workers.Moves, 35, 50);
        Assert.Equal(_workers.Moves, _workers.History.Count(run => run.CancelledAt is not null));
    }

    private void GrowTo(int size)
    {
        var seeds = _cluster.Running;

        while (_cluster.Running.Length < size)
        {
            _workers.Add(seeds);
            _cluster.Run(0.06);
        }
    }
}
