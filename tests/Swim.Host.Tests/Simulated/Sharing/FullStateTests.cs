namespace Swim.Host.Tests.Simulated;

/// <summary>R17.10: what members do whose state is full.</summary>
public sealed class FullStateTests
{
    private const int Room = 40;

    private readonly VirtualCluster _cluster = new() { Room = Room, ChecksSteps = true };

    [Fact]
    public void R17_10_keys_that_two_members_have_acknowledged_at_once_reach_all_members()
    {
        var all = FillApart(2);

        _cluster.Within(30, () => all.All(one => CountKeys(one) == 2 * Room));
    }

    [Fact]
    public void R17_10_a_full_member_removes_a_key_that_only_others_have()
    {
        var all = FillApart(3);
        _cluster.Run(30);
        var key = all.SelectMany(KeysOf).Except(KeysOf(all[0])).First();

        all[0].Do(() => all[0].Parts.Lifetimes.Remove(key));

        _cluster.Within(2, () => !all.SelectMany(KeysOf).Contains(key));
    }

    [Fact]
    public void R17_10_members_that_overflow_warn_and_stay_quiet_and_agree_once_there_is_room()
    {
        var all = FillApart(3);
        _cluster.Run(30);
        var frames = all.Sum(one => one.Process.Frames.Count);
        _cluster.Run(120);

        Assert.InRange(all.Sum(one => one.Process.Frames.Count) - frames, 1, 60);
        Assert.All(all, one =>
            Assert.Contains(one.Hints, hint => hint.Text.Contains("drops further values"))
        );

        foreach (var key in all.SelectMany(KeysOf).Distinct().Take(Room + 5).ToList())
        {
            all[0].Do(() => all[0].Parts.Lifetimes.Remove(key));
        }

        _cluster.Within(150, () => all.All(one => CountKeys(one) == (2 * Room) - 5));
        _cluster.Within(10, () => !all[0].Hints.Any(hint => hint.Text.Contains("drops further values")));
    }

    [Fact]
    public void R17_10_a_new_member_does_not_wait_for_values_that_it_has_no_room_for()
    {
        var seed = _cluster.Start();
        Fill(seed, bytes: 9000);
        _cluster.Room = Room / 4;

        var newcomer = _cluster.Start(null, seed);

        _cluster.Within(5, () => newcomer.Process.IsReady);
        Assert.Equal(0, newcomer.Logged(TestLog.JoinIncomplete));
        _cluster.Within(5, () => newcomer.Hints.Any(hint => hint.Text.Contains("drops further values")));
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(9000, false)]
    [InlineData(9000, true)]
    public void R17_10_a_stop_logs_the_values_for_which_its_successor_has_no_room(int bytes, bool lacksTcp)
    {
        var all = _cluster.Form(3);
        _cluster.Split(all[0]);
        Fill(all[0], bytes);
        all[1]
            .Do(() =>
                Enumerable.Range(0, (2 * Room) - 30).ToList().ForEach(number => SetPastLimit(all[1], number))
            );
        all[2].Crash();
        all[1].RejectsTcp = lacksTcp;
        _cluster.Network.Heal();

        all[0].Process.DisposeNode();
        _cluster.Within(30, () => !all[0].IsRunning);

        Assert.Equal(2 * Room, CountKeys(all[1]));
        var warning = Assert.Single(all[0].Process.Log.Entries(TestLog.DataNotHandedOver)).Message;
        Assert.Contains($"values: {Room - 30},", warning);
        Assert.Contains("no room", warning);

        static void SetPastLimit(VirtualMachine machine, int number) =>
            machine.Member.Writes.UpdateState($"other {number}", new byte[1]);
    }

    [Fact]
    public void R17_10_a_full_state_stops_neither_a_rotation_of_keys_nor_the_removal_of_a_member()
    {
        var all = _cluster.Form(3, Defaults with { Keys = [_cluster.DrawKey()] });
        Fill(all[0], bytes: 1);
        all[2].Crash();
        _cluster.Within(30, () => all[0].Member.Snapshot.Members.Count == 1 && CountKeys(all[1]) == Room);

        all[0].Remove(all[2]);
        var key = all[0].Rotate();

        _cluster.Within(90, () => all[1].HasRemoved(all[2]) && all[1].HasOnly(key));
    }

    private static IEnumerable<string> KeysOf(VirtualMachine machine) =>
        machine.Member.Snapshot.States.Select(state => state.Key);

    private static int CountKeys(VirtualMachine machine) => KeysOf(machine).Count();

    private static void Fill(VirtualMachine machine, int bytes)
    {
        for (var number = 0; number < Room; number++)
        {
            machine.SetState($"{machine.Number}/{number}", new byte[bytes]);
        }

        var refusal = Assert.Throws<SwimException>(() => machine.SetState("one more", 1));
        Assert.Equal(SwimError.NoRoom, refusal.Error);
    }

    /// <summary>Each member fills its state before it hears of the keys of the others.</summary>
    private VirtualMachine[] FillApart(int count)
    {
        var all = _cluster.Form(count);
        Array.ForEach(all, one => Fill(one, bytes: 100));
        return all;
    }
}
