namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.7: beside an instance without channels, removals also travel as events.</summary>
public sealed class CacheEventTests : CacheTest
{
    private static readonly SwimNodeOptions WithoutChannels = Defaults with { Streams = false };

    [Fact]
    public void Removals_go_both_ways_until_the_last_such_instance_has_gone()
    {
        var (old, current) = Mixed();
        old.Memory.Remove(Price);
        Read(2);
        Assert.False(current.Has(Price));

        Fill(old);
        current.Memory.Remove(Price);
        Read(60);
        Assert.False(old.Has(Price));
        AssertNoClearings();

        old.Stop();
        Read(3);
        current.Memory.Remove(Price);
        Read(3);
        Assert.Single(current.SentEvents);
    }

    [Fact]
    public void After_such_an_instance_has_left_entries_expire_for_as_long_as_it_may_finish_requests()
    {
        var (old, current) = Mixed();
        old.Stop();
        Read(120);

        Assert.Matches("^(Unconfirmed ){2,3}Recovered$", ClearingsOf(current));
    }

    [Fact]
    public void An_instance_that_is_cut_off_from_it_expires_its_entries_also_before_it_takes_it_for_down()
    {
        var patient = SwimConfig.Lan() with
        {
            SuspectToDownAfter = TimeSpan.FromMinutes(10),
            AccountableAccusers = false,
        };
        var caches = Form(2, WithoutChannels with { Config = patient });
        Cluster.Split(caches[0].Machine);
        Cluster.Run(10);

        Assert.False(caches[1].Has(Price));
    }

    [Fact]
    public void An_instance_that_joins_beside_it_clears_its_memory_once()
    {
        Form(1, WithoutChannels);
        var newcomer = Start();
        Read(60);

        Assert.Equal("Recovered", ClearingsOf(newcomer));
    }

    [Fact]
    public void After_a_failed_event_only_instances_without_channels_clear_their_memory_and_only_once()
    {
        var (old, current) = Mixed();
        current.Process.AreEventsRefused = true;
        current.Memory.Remove(Price);
        Read(2);
        current.Process.AreEventsRefused = false;
        Read(2);
        current.Memory.Remove(Price);
        Read(10);

        Assert.Equal(["Gap", "", ""], new[] { old, current, Caches[1] }.Select(ClearingsOf));
        Assert.Single(current.Log.Entries(2));
    }

    [Fact]
    public void An_empty_event_clears_all_memories()
    {
        var caches = Form(2);
        caches[0].Machine.Publish(VirtualCache.Topic);
        Read(2);

        Assert.All(caches, cache => Assert.Equal("Requested", ClearingsOf(cache)));
    }

    [Theory]
    [InlineData(true, "Gap")]
    [InlineData(false, "")]
    public void Missed_events_clear_the_memory_only_beside_such_an_instance(bool isMixed, string clearings)
    {
        var cache = isMixed ? Mixed().Current : Form(2)[0];
        cache.Inject(keeper => keeper.Received(new ClusterEvent("", default, default, 0, Missed: 1)));

        Assert.Equal(clearings, ClearingsOf(cache));
    }

    [Fact]
    public void Events_carry_the_removals_while_a_firewall_blocks_TCP()
    {
        Cluster.NeedTcp();
        var caches = Form(2);
        Cluster.Network.HasStreams = false;
        Read(31);
        Fill(caches[1]);
        caches[0].Memory.Remove(Price);
        Cluster.Run(1);

        Assert.Equal((false, true), (caches[1].Has(Price), caches[1].Has(Stays)));
    }

    private (VirtualCache Old, VirtualCache Current) Mixed()
    {
        var current = Form(2)[0];
        var old = Start(WithoutChannels);
        Cluster.Run(20);
        Fill(old);
        return (old, current);
    }
}
