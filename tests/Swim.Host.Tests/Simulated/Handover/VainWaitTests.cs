namespace Swim.Host.Tests.Simulated;

/// <summary>R17.7: a joining member does not wait for what cannot come, however long <c>AloneAfter</c> is.</summary>
public sealed class VainWaitTests
{
    private static readonly SwimNodeOptions Patient = Defaults with { AloneAfter = TimeSpan.FromHours(1) };

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void R17_7_a_late_sidecar_is_awaited_on_a_path_that_loses_long_datagrams()
    {
        var old = _cluster.Start();
        Enumerable.Range(0, 100).ToList().ForEach(key => old.SetState($"{key}", new byte[100]));
        old.SetState("key", new byte[2000]);
        _cluster.Run(30);
        _cluster.MaxPacketBytes = 600;
        old.RejectsTcp = true;
        var next = _cluster.Start(Patient, old);
        _cluster.Run(45);
        Assert.False(next.Process.IsReady);

        (old.RejectsTcp, _cluster.MaxPacketBytes) = (false, null);

        _cluster.Within(30, () => next.Process.IsReady);
        Assert.True(next.Member.Snapshot.TryGetState("key", out _));
    }

    [Fact]
    public void R17_7_the_time_in_which_a_source_is_silent_does_not_count_as_a_wait_in_vain()
    {
        var old = _cluster.Start(Defaults with { Config = Defaults.Config with { Syncs = false } });
        _cluster.Start(old.Options, old);
        old.SetState("key", new byte[2000]);
        _cluster.Run(30);
        var next = _cluster.Start(Patient, old);
        _cluster.Run(5);

        old.Process.Pause(2.5);
        _cluster.Run(2.5);

        Assert.InRange(_cluster.Within(15, () => next.Process.IsReady), 7, 15);
    }

    [Fact]
    public void R17_7_a_member_does_not_wait_for_a_source_whose_syncs_are_off()
    {
        var old = _cluster.Start(Defaults with { Config = Defaults.Config with { Syncs = false } });

        // The gossip about the value ends when another member has it.
        _cluster.Start(old.Options, old);
        old.SetState("key", new byte[2000]);
        _cluster.Run(30);

        var next = _cluster.Start(Patient, old);

        _cluster.Within(15, () => next.Process.IsReady);
        AssertNames("No sync with a ready member has completed", next);
    }

    [Fact]
    public void R17_7_members_that_join_together_do_not_wait_for_the_values_of_a_holder_that_has_crashed()
    {
        var (old, both) = BeginTwoJoins();

        old.Crash();

        _cluster.Within(20, () => both.All(one => one.Process.IsReady));
        Assert.All(both, one => AssertNames("Values have not arrived", one));
    }

    [Fact]
    public void R17_7_members_that_join_together_wait_for_the_values_of_a_holder_that_is_only_silent()
    {
        var (old, both) = BeginTwoJoins();

        old.Process.Pause(25);

        _cluster.Within(90, () => both.Any(one => one.Process.IsReady));
        Assert.Equal(40, both.First(one => one.Process.IsReady).Member.Snapshot.StateCount);
    }

    [Fact]
    public void R17_7_a_member_that_rejoins_with_its_state_is_ready_once_its_peers_are_Down()
    {
        var old = _cluster.Start();
        old.SetState("key", 1);
        var next = _cluster.Start(Patient, old);
        _cluster.Within(5, () => next.Process.IsReady);

        RejoinAfterLoss(next, old);

        _cluster.Within(1, () => next.Process.IsReady);
    }

    [Fact]
    public void R17_7_a_member_that_has_left_before_it_was_ready_waits_for_a_silent_holder_after_its_rejoin()
    {
        var (old, both) = BeginTwoJoins();
        both[1].Crash();

        RejoinAfterLoss(both[0], old);
        _cluster.Run(20);

        Assert.False(both[0].Process.IsReady);
    }

    private static void AssertNames(string missing, VirtualMachine machine) =>
        Assert.Contains(missing, Assert.Single(machine.Process.Log.Entries(TestLog.JoinIncomplete)).Message);

    private (VirtualMachine Old, VirtualMachine[] Both) BeginTwoJoins()
    {
        var old = _cluster.Start();
        Enumerable.Range(0, 40).ToList().ForEach(key => old.SetState($"{key}", new byte[60_000]));
        old.BitsPerSecond = 4e6;
        _cluster.Run(30);
        VirtualMachine[] both = [_cluster.Start(Patient, old), _cluster.Start(Patient, old)];
        _cluster.Run(2);
        return (old, both);
    }

    /// <summary>Lets a member leave and rejoin while another machine is lost, and waits until the member has declared all others Down.</summary>
    private void RejoinAfterLoss(VirtualMachine member, VirtualMachine lost)
    {
        member.Process.Leave();
        _cluster.Run(0.5);
        lost.IsUnplugged = true;
        _cluster.Run(2);
        member.Process.Rejoin();
        _cluster.Run(0.1);
        Assert.True(member.Member.Life.Now.IsFetching);
        _cluster.Within(30, () => member.Member.Snapshot.Members.Count == 0);
    }
}
