namespace Swim.Host.Tests.Simulated;

/// <summary>R17.6: a wrong clock harms only the keys that it has written.</summary>
public sealed class WrongClockTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualMachine[] _all;

    public WrongClockTests()
    {
        _all = _cluster.Form(3);
        _all[2].ClockError = TimeSpan.FromDays(365.5);
        _all[2].SetState("ahead", 1);
        _all[2].ClockError = TimeSpan.Zero;
        _cluster.Run(1);
    }

    [Fact]
    public void R17_6_the_last_write_of_another_key_still_wins()
    {
        _cluster.Split(_all[1]);
        _all[0].SetState("key", 1);
        _all[0].SetState("key", 2);
        _cluster.Run(0.1);
        _all[1].SetState("key", 3);
        _cluster.Network.Heal();
        _cluster.Run(10);

        Assert.All(_all, one => Assert.Equal([3], ValueAt(one, "key")));
    }

    [Fact]
    public void R17_6_a_write_that_has_seen_the_value_of_the_wrong_clock_replaces_it()
    {
        _all[0].SetState("ahead", 2);
        _cluster.Run(1);

        Assert.All(_all, one => Assert.Equal([2], ValueAt(one, "ahead")));
    }

    [Fact]
    public void R17_6_a_hint_names_the_key_whose_version_is_far_ahead_and_no_other()
    {
        Assert.Contains("'ahead' is 365 days ahead", _all[0].Hint(SwimHintKind.VersionAhead)!.Text);
        _cluster.Run(200);

        _all[1].SetState("key", 1);
        _all[1].Do(() => _all[1].Member.Writes.UpdateState("job/Report", new byte[1]));
        _all[1].Do(() => _all[1].Member.Instance.SetState("swim:own", new byte[1], _all[1].Member.Runtime));
        _cluster.Run(1);

        Assert.Null(_all[0].Hint(SwimHintKind.VersionAhead));
    }

    [Fact]
    public void R17_6_a_watch_reports_a_key_whose_version_has_fallen_since_its_removal_was_dropped()
    {
        _all[0].Do(() => _all[0].Parts.Lifetimes.Remove("ahead"));
        var watcher = new SimulatedWatcher(_all[0].Process, "ahead", isPrefix: false);
        watcher.Read(steps: 1);
        _all[2].ClockError = TimeSpan.FromDays(366);
        RemovalTests.RemoveMany(_all[2], StateSweeper.Lasting);
        _all[2].ClockError = TimeSpan.Zero;
        _cluster.Run(3600);
        _cluster.Within(400, () => _all.All(one => one.Member.Snapshot.StateCount == StateSweeper.Lasting));

        _all[1].SetState("ahead", 3);
        _cluster.Run(1);

        Assert.Equal([3], ValueAt(_all[0], "ahead"));
        watcher.Check();
    }

    private static byte[] ValueAt(VirtualMachine machine, string key) =>
        machine.Member.Snapshot.TryGetState(key, out var value) ? value.ToArray() : [];
}
