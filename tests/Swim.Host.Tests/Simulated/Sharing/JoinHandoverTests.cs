namespace Swim.Host.Tests.Simulated.Sharing;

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
            Assert.All(
                _cluster.Running.Where(one => one.Process.IsReady),
                one => Assert.Equal(600, one.Member.Snapshot.States.Count())
            );

        _cluster.Within(2, () => second.Process.IsReady && third.Process.IsReady);
    }

    [Fact]
    public void R17_7_members_that_all_start_together_are_ready_without_a_wait()
    {
        var all = Enumerable
            .Range(0, 5)
            .Select(_ => _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("service")] }))
            .ToList();
        _cluster.Names["service"] = [.. all.Select(one => one.EndPoint)];
        all.ForEach(one => one.Start());

        _cluster.Within(0.2, () => all.TrueForAll(one => one.Process.IsReady));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(2000, 1)]
    public void R17_7_a_member_without_TCP_becomes_ready_and_warns_if_it_lacks_a_value(int size, int warnings)
    {
        var first = _cluster.Start();
        first.SetState("key", new byte[size]);
        _cluster.Network.HasStreams = false;
        var second = _cluster.Start(Defaults, first);

        _cluster.Within(4.5, () => second.Process.IsReady);

        Assert.Equal(warnings, second.Logged(TestLog.JoinIncomplete));
        Assert.Equal(warnings == 0, second.Member.Snapshot.TryGetState("key", out _));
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
