namespace Swim.Host.Tests.Simulated;

/// <summary>R17.6 and R17.7: what a member has when it becomes ready, and which of two writes stays.</summary>
public sealed class JoinHandoverTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void R17_7_a_member_is_ready_only_with_all_values_also_if_its_seed_is_joining_too()
    {
        var first = _cluster.Start();
        Enumerable
            .Range(0, 600)
            .ToList()
            .ForEach(key => first.SetState($"{key}", new byte[key % 2 * 30_000]));
        _cluster.Run(30);
        var second = _cluster.Start(Defaults, first);
        _cluster.Run(0.005);
        var third = _cluster.Start(Defaults, second);
        _cluster.Happened = () =>
            Assert.All(_cluster.Running.Where(one => one.Process.IsReady), one =>
                Assert.Equal(600, one.Member.Snapshot.States.Count())
            );

        _cluster.Within(2, () => second.Process.IsReady && third.Process.IsReady);
    }

    /// <summary>The join lasts for several probe periods, so the new member syncs with each of the others, and the writer still gossips.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_7_a_join_gets_a_large_state_once_although_several_members_name_it()
    {
        const int Keys = 3000;
        const int Length = 4096;
        var all = _cluster.Form(3);
        Enumerable.Range(0, Keys).ToList().ForEach(key => all[0].SetState($"{key}", new byte[Length]));
        _cluster.Within(60, () => all.All(one => one.Member.Snapshot.StateCount == Keys));
        var newcomer = _cluster.Add(Defaults, all[1]);
        newcomer.BitsPerSecond = 20e6;
        var before = all.Sum(one => one.Process.FrameBytes);

        newcomer.Start();
        _cluster.Within(30, () => newcomer.Process.IsReady);

        Assert.Equal(Keys, newcomer.Member.Snapshot.StateCount);
        var sent = all.Sum(one => one.Process.FrameBytes) - before;
        Assert.InRange(sent / (double)(Keys * Length), 1, 1.5);
    }

    [Fact]
    public void R17_7_members_that_all_start_together_are_ready_as_soon_as_they_have_founded_a_cluster()
    {
        var all = Enumerable
            .Range(0, 5)
            .Select(_ => _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("service")] }))
            .ToList();
        _cluster.Names["service"] = [.. all.Select(one => one.EndPoint)];
        all.ForEach(one => one.Start());

        _cluster.Run(4.5);
        _cluster.Within(1, () => all.TrueForAll(one => one.Process.IsReady));
    }

    /// <summary>A sync by datagram skips items for a member that has not answered a probe of its peer yet.</summary>
    [Fact]
    public void R17_7_a_sync_by_datagram_does_not_make_a_member_ready_with_a_part_of_the_values()
    {
        var first = _cluster.Form(4)[0];
        Enumerable
            .Range(0, 100)
            .ToList()
            .ForEach(key => first.SetState($"{key}", new byte[_cluster.Draw([1, 300, 1024])]));
        _cluster.Run(30);
        _cluster.Happened = () =>
            Assert.All(_cluster.Running.Where(one => one.Process.IsReady), one =>
                Assert.Equal(100, one.Member.Snapshot.StateCount)
            );

        for (var count = 0; count < 6; count++)
        {
            var newcomer = _cluster.Add(Defaults, first);
            newcomer.RejectsTcp = true;
            newcomer.Start();
            _cluster.Within(10, () => newcomer.Process.IsReady);
        }
    }

    [Theory]
    [InlineData(1, 100)]
    [InlineData(200, 1024)]
    public void R17_7_a_member_without_TCP_is_soon_ready_with_all_short_values(int count, int size)
    {
        var first = _cluster.Start();
        Enumerable
            .Range(0, count)
            .ToList()
            .ForEach(key => first.SetState($"{key}", new byte[key % 2 == 0 ? size : 1]));
        _cluster.Run(30);
        _cluster.Network.HasStreams = false;
        var second = _cluster.Start(Defaults, first);
        int? arrived = null;
        _cluster.Happened = () =>
            arrived ??= second.Process.IsReady ? second.Member.Snapshot.States.Count() : null;

        _cluster.Within(4.5, () => second.Process.IsReady);

        Assert.Equal((count, 0), (arrived, second.Logged(TestLog.JoinIncomplete)));
    }

    [Fact]
    public void R17_7_a_member_gives_a_long_value_that_no_path_carries_up_after_AloneAfter_and_names_it()
    {
        _cluster.NeedTcp();
        var first = _cluster.Start();
        first.SetState("key", new byte[2000]);
        first.RejectsTcp = true;
        var second = _cluster.Start(Defaults with { AloneAfter = TimeSpan.FromSeconds(10) }, first);

        // Short values keep arriving, which is no progress.
        Enumerable.Range(1, 20).ToList().ForEach(at => _cluster.After(at, () => first.SetState($"{at}", 1)));

        Assert.InRange(_cluster.Within(14.5, () => second.Process.IsReady), 10, 14.5);
        Assert.Contains(
            "(1 in all, such as 'key')",
            Assert.Single(second.Process.Log.Entries(TestLog.JoinIncomplete)).Message
        );
    }

    [Fact]
    public void R17_4_a_member_that_joins_learns_the_age_of_a_value()
    {
        var first = _cluster.Start();
        first.Do(() => first.Parts.Lifetimes.Set("key", new byte[1], TimeSpan.FromSeconds(60)));
        _cluster.Run(35);
        var second = _cluster.Start(Defaults, first);
        _cluster.Run(1);
        first.Crash();

        _cluster.Within(70, () => !second.Member.Snapshot.TryGetState("key", out _));

        Assert.InRange(_cluster.Seconds, 60, 61.5);
    }

    [Fact]
    public void R17_6_the_later_write_stays_after_a_partition_although_the_other_side_wrote_more()
    {
        var all = _cluster.Form(2);
        _cluster.Split(all[1]);
        Enumerable.Range(0, 10).ToList().ForEach(_ => all[0].SetState("key", 1));
        _cluster.Run(20);
        all[1].SetState("key", 2);
        _cluster.Network.Heal();

        _cluster.Within(60, () => all.All(one => ValueAt(one) == 2));
    }

    [Theory]
    [InlineData(-400)]
    [InlineData(400)]
    public void R17_6_a_wrong_clock_does_not_undo_a_write_that_follows_a_received_value(int days)
    {
        var all = _cluster.Form(2);
        all[0].ClockError = TimeSpan.FromDays(days);

        for (byte value = 1; value <= 4; value++)
        {
            all[value % 2].SetState("key", value);
            _cluster.Within(2, () => all.All(one => ValueAt(one) == value));
        }
    }

    private static int ValueAt(VirtualMachine machine) =>
        machine.Member.Snapshot.TryGetState("key", out var value) ? value.Span[0] : 0;
}
