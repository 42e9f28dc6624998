namespace Swim.Host.Tests.Simulated;

/// <summary>R17.7: a join that stalls or takes long ends when the state is there, or after <c>AloneAfter</c> without progress.</summary>
public sealed class SlowJoinTests
{
    private const int Values = 96;

    private readonly VirtualCluster _cluster = new();
    private readonly VirtualMachine _old;

    public SlowJoinTests()
    {
        _old = _cluster.Start();
        Enumerable.Range(0, Values).ToList().ForEach(key => _old.SetState($"{key}", new byte[60_000]));
        _cluster.Run(10);
    }

    // After 12 seconds the new member has declared the old one Down.
    [Theory]
    [InlineData(1.5)]
    [InlineData(12)]
    public void R17_7_a_stall_of_the_old_member_delays_the_readiness_of_the_new_one(double seconds)
    {
        var next = StartBehind(megabits: 6);
        _cluster.Run(3.2);

        _old.Process.Pause(seconds);

        AssertReadyWithAll(next, within: 40);
    }

    [Fact]
    public void R17_7_a_transfer_that_advances_may_take_longer_than_AloneAfter()
    {
        var next = StartBehind(megabits: 1);

        Assert.InRange(AssertReadyWithAll(next, within: 70), Defaults.AloneAfter.TotalSeconds, 70);
    }

    [Fact]
    public void R17_7_later_writes_do_not_prolong_the_wait()
    {
        var next = StartBehind(megabits: 20);
        _cluster.Run(0.5);

        // The writes come faster than the link carries them.
        for (var count = 0; count < 400; count++)
        {
            var key = $"later {count}";
            _cluster.After(count * 0.02, () => _old.SetState(key, new byte[60_000]));
        }

        AssertReadyWithAll(next, within: 5);
    }

    [Fact]
    public void R17_7_a_sidecar_that_starts_late_costs_no_value()
    {
        var next = _cluster.Add(Defaults, _old);
        next.RejectsTcp = true;
        next.Start();
        _cluster.After(6, () => next.RejectsTcp = false);

        AssertReadyWithAll(next, within: 9);
    }

    [Theory]
    [InlineData(0.01)]
    [InlineData(2)]
    public void R17_7_a_member_waits_for_the_handover_of_one_that_leaves_meanwhile(double seconds)
    {
        var next = StartBehind(megabits: 6);
        _cluster.Run(seconds);

        // The old member's port stays open, so only its message ends the wait. Its pause is longer than the wait for that message.
        _old.Process.Stop(finishSeconds: 60);
        _cluster.After(1, () => _old.Process.Pause(1.2));

        AssertReadyWithAll(next, within: 15);
    }

    [Fact]
    public void R17_7_a_member_says_at_once_what_it_lacks_if_the_only_holder_has_crashed()
    {
        var next = StartBehind(megabits: 6);
        _cluster.Run(2);

        _old.Crash();

        _cluster.Within(15, () => next.Process.IsReady);
        var missing = Values - next.Member.Snapshot.States.Count();
        Assert.Contains(
            $"({missing} in all",
            Assert.Single(next.Process.Log.Entries(TestLog.JoinIncomplete)).Message
        );
    }

    [Fact]
    public void R17_7_a_member_whose_TCP_is_off_gets_all_long_values()
    {
        var next = _cluster.Start(Defaults with { Streams = false }, _old);

        _cluster.Within(3, () => next.Process.IsReady);

        Assert.Equal(Values, next.Member.Snapshot.StateCount);
    }

    [Fact]
    public void R17_7_a_member_that_lets_an_older_one_in_fetches_its_state()
    {
        var next = _cluster.Start();
        _cluster.Run(70);

        _old.Do(() =>
            _old.Member.Instance.Announce(NodeIdentity.Unknown(next.EndPoint), _old.Member.Runtime)
        );
        _cluster.Within(0.1, () => next.Sees(_old));

        AssertReadyWithAll(next, within: 2);
    }

    [Fact]
    public void R17_7_two_members_that_start_while_the_old_one_stalls_do_not_take_themselves_for_a_new_cluster()
    {
        var next = StartTwoWhileOldStalls(seconds: 2);

        AssertReadyWithAll(next, within: 4);
    }

    [Fact]
    public void R17_7_two_members_wait_for_their_silent_seed_however_long_it_stalls()
    {
        var next = StartTwoWhileOldStalls(seconds: 60);

        Assert.InRange(AssertReadyWithAll(next, within: 75), 59, 75);
    }

    [Fact]
    public void R17_7_a_member_that_still_seeks_a_cluster_is_not_ready_when_it_lets_a_newcomer_in()
    {
        _old.Process.Pause(60);
        var both = new[] { _cluster.Start(Defaults, _old), _cluster.Start(Defaults, _old) };
        _cluster.Run(5);

        both[0]
            .Do(() =>
                both[0]
                    .Member.Instance.Announce(NodeIdentity.Unknown(both[1].EndPoint), both[0].Member.Runtime)
            );
        _cluster.Run(0.1);

        Assert.All(both, one => Assert.False(one.Process.IsReady));
    }

    [Fact]
    public void R17_7_a_member_keeps_fetching_from_one_that_leaves_and_rejoins()
    {
        var next = StartBehind(megabits: 2);
        _cluster.Run(1);

        _old.Process.Leave();
        _cluster.After(1, _old.Process.Rejoin);

        AssertReadyWithAll(next, within: 50);
    }

    /// <summary>Starts two members while the old member is paused, and returns the one that started first.</summary>
    private VirtualMachine StartTwoWhileOldStalls(double seconds)
    {
        _old.Process.Pause(seconds);
        var first = _cluster.Add(Defaults, _old);
        var second = _cluster.Add(Defaults, _old, first);
        first.Start();
        _cluster.Run(0.01);
        second.Start();
        return first;
    }

    private VirtualMachine StartBehind(double megabits)
    {
        var next = _cluster.Add(Defaults, _old);
        next.BitsPerSecond = megabits * 1e6;
        return next.Start();
    }

    /// <summary>Returns the seconds until the member was ready.</summary>
    private double AssertReadyWithAll(VirtualMachine next, double within)
    {
        int? lacking = null;
        _cluster.Happened = () =>
            lacking ??= next.Process.IsReady
                ? Enumerable.Range(0, Values).Count(key => !next.Member.Snapshot.TryGetState($"{key}", out _))
                : null;

        var seconds = _cluster.Within(within, () => lacking is not null);

        Assert.Equal((0, 0), (lacking, next.Logged(TestLog.JoinIncomplete)));
        return seconds;
    }
}
