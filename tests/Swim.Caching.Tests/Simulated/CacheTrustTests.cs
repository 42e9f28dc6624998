using Microsoft.Extensions.Caching.Memory;
using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.1, R21.2, R21.3: a memory is cleared when removals are or may be missing, and at no other time.</summary>
public sealed class CacheTrustTests : CacheTest
{
    [Fact]
    public void R21_2_An_instance_that_is_late_makes_the_others_ping_only_that_instance()
    {
        var caches = Form(5);
        var before = FramesOf(caches[0], seconds: 2);

        caches[4].Process.Pause(10);
        Cluster.Run(2.6);

        // Four further pings go to the late instance, in place of its two heartbeats.
        Assert.InRange(FramesOf(caches[0], seconds: 2), 1, before + 6);

        int FramesOf(VirtualCache cache, double seconds)
        {
            var frames = 0;
            cache.Machine.Messages.Tap = _ => frames++;
            Cluster.Run(seconds);
            return frames;
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R21_4_The_rarer_heartbeats_of_a_large_cluster_cause_no_catch_up_and_no_expiry()
    {
        Form(Heartbeats.ManyConnections + 2);
        var calls = Calls();

        Read(20);

        Assert.Equal(calls, Calls());
        Assert.All(Caches, one => Assert.True(one.Has(Price)));

        long Calls() =>
            Caches.Sum(one => one.Process.Context.Messenger.Telemetry.Counts.Read().Sum(count => count.Sent));
    }

    [Fact]
    public void A_removal_reaches_all_others_at_once_and_drops_nothing_else()
    {
        var caches = Form(4);
        caches[0].Memory.Remove(Price);
        Cluster.Run(0.001);

        Assert.All(caches, cache => Assert.Equal((false, true), (cache.Has(Price), cache.Has(Stays))));
    }

    [Fact]
    public void An_instance_keeps_the_value_that_it_loads_right_after_its_own_removal()
    {
        var cache = Form(2)[0];
        cache.Memory.Remove(Price);
        cache.Get(Price, 2);
        Cluster.Run(1);

        Assert.True(cache.Has(Price));
    }

    [Fact]
    public void A_rolling_restart_clears_nothing()
    {
        foreach (var old in Form(5))
        {
            Fill(Start());
            Read(2);
            old.Stop(finishSeconds: 1);
            Read(2);
        }

        Read(200);
        AssertNoClearings();
        Assert.All(Caches, cache => Assert.Empty(cache.Log.Entries(3)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void A_crash_clears_each_memory_once(int size)
    {
        var caches = Form(size);
        caches[0].Machine.Crash();
        Read(200);

        Assert.All(caches[1..], cache => Assert.Equal("Vanished", ClearingsOf(cache)));
        Assert.Contains("has ended", Assert.Single(caches[1].Log.Entries(1)).Message);
    }

    [Fact]
    public void After_another_has_left_the_last_survivor_of_a_crash_still_clears_its_memory()
    {
        var caches = Form(3);
        caches[2].Stop();
        Cluster.Run(5);
        Cluster.Split(caches[1].Machine);
        caches[1].Memory.Remove(Price);
        caches[1].Process.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: true));
        caches[1].Machine.Crash();
        Cluster.Network.Heal();
        Read(30);

        Assert.False(caches[0].Has(Price));
    }

    [Fact]
    public void A_firewall_that_rejects_connections_is_no_sign_of_a_crash()
    {
        Cluster.NeedTcp();
        var caches = Form(3);
        Cluster.Network.HasStreams = false;
        Read(8);

        // The virtual network refuses connections to a machine without streams, while the process there continues.
        caches[2].Machine.Options = Defaults with { Streams = false };
        caches[2].Process.Pause(100);
        Cluster.Network.HasStreams = true;
        Read(60);
        Assert.Contains("cannot be heard", caches[0].Backplane.Report().Doubt);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_instance_whose_sidecar_dies_has_not_ended_whether_or_not_it_has_left(bool hasLeft)
    {
        Cluster.NeedTcp();
        var caches = Form(3);

        if (hasLeft)
        {
            caches[2].Stop(finishSeconds: 20);
            Read(1);
        }

        caches[2].Machine.KillSidecar();
        Read(15);
        Assert.NotEqual(
            Fate.Ended,
            caches[0].Process.Messages.Logic.Closures.FateOf(caches[2].Machine.Identity)
        );
        Assert.NotEmpty(caches[0].Clearings);
    }

    [Fact]
    public void A_value_that_is_loaded_during_a_clearing_is_not_kept()
    {
        var caches = Form(2);
        caches[1]
            .Memory.GetOrCreate("slow", _ =>
            {
                caches[0].Machine.Crash();
                Cluster.Run(15);
                return 1;
            });

        Assert.False(caches[1].Has("slow"));
    }

    [Fact]
    public void A_short_blackout_delays_removals_and_clears_nothing()
    {
        var caches = Form(3);
        Cluster.Split(caches[0].Machine);
        caches[1].Memory.Remove(Price);
        Read(2);
        Cluster.Network.Heal();
        Read(30);

        Assert.False(caches[0].Has(Price));
        AssertNoClearings();
    }

    [Fact]
    public void In_a_partition_both_sides_expire_their_entries_until_it_ends()
    {
        var caches = Form(5);
        Cluster.Split(caches[0].Machine, caches[1].Machine);
        Read(40);

        foreach (var (writer, reader) in new[] { (caches[0], caches[4]), (caches[4], caches[0]) })
        {
            reader.Get(Price, 1);
            writer.Memory.Remove(Price);
            Cluster.Run(10);
            Assert.False(reader.Has(Price));
            Assert.Single(reader.Log.Entries(3));
            Assert.Contains("cannot be heard", reader.Backplane.Report().Doubt);
        }

        Cluster.Network.Heal();
        Read(60);
        Assert.All(caches, cache => Assert.Single(cache.Log.Entries(4)));
        Caches.ForEach(cache => cache.Clearings.Clear());
        Read(60);
        AssertNoClearings();
    }

    [Fact]
    public void After_MaxPartitionTime_only_the_larger_side_trusts_its_memory_and_it_clears_that_when_the_others_return()
    {
        Options.MaxPartitionTime = TimeSpan.FromSeconds(30);
        var caches = Form(5);
        Cluster.Split(caches[0].Machine, caches[1].Machine);
        Read(60);
        Caches.ForEach(cache => cache.Clearings.Clear());
        Read(35);
        Assert.Equal([3, 3, 0, 0, 0], caches.Select(cache => Math.Min(3, cache.Clearings.Count)));

        Cluster.Network.Heal();
        Read(60);
        Assert.Contains(ClearReason.Recovered, caches[4].Clearings);
    }

    [Fact]
    public void With_an_infinite_MaxPartitionTime_a_silent_instance_is_feared_until_another_takes_its_address()
    {
        Options.MaxPartitionTime = Timeout.InfiniteTimeSpan;
        var caches = Form(3);
        Cluster.Split(caches[0].Machine);
        Read(300);
        Assert.InRange(caches[1].Clearings.Count, 28, 32);

        caches[0].Machine.Crash();
        Cluster.Network.Heal();
        caches[0].Machine.Options = Defaults with { Seeds = [caches[1].Machine.Seed] };
        Caches.Add(new VirtualCache(Cluster, caches[0].Machine, Options));
        Read(10);
        Assert.Equal(ClearReason.Recovered, caches[1].Clearings[^1]);
        caches[1].Clearings.Clear();
        Read(60);
        Assert.Empty(caches[1].Clearings);
    }

    [Fact]
    public void The_first_read_after_a_long_pause_finds_an_empty_memory()
    {
        var caches = Form(3);
        var hasPrice = true;
        Cluster.After(10, () => hasPrice = caches[0].Has(Price));
        caches[0].Process.Pause(10);
        Cluster.Run(11);

        Assert.False(hasPrice);
    }

    [Fact]
    public void Time_in_which_the_machine_has_slept_counts_and_a_clock_that_is_set_back_does_not()
    {
        var caches = Form(2);
        caches[0].Machine.ClockError = TimeSpan.FromHours(-1);
        Assert.True(caches[0].Has(Price));

        // The last confirmation is from before the sleep, although the monotonic clock takes it for new.
        Cluster.Split(caches[1].Machine);
        caches[0].Machine.ClockError += TimeSpan.FromSeconds(10);
        Cluster.Run(0.6);
        Assert.False(caches[0].Has(Price));
    }

    [Fact]
    public void R21_3_A_forward_jump_of_the_clock_does_not_end_an_absence()
    {
        var caches = Form(3);
        Cluster.Split(caches[2].Machine);
        Cluster.Run(15);
        Array.ForEach(caches, cache => cache.Machine.ClockError = TimeSpan.FromHours(1));
        Cluster.Run(5);
        Fill(caches[0]);

        caches[2].Memory.Remove(Price);
        Cluster.Run(10);

        Assert.False(caches[0].Has(Price));
    }

    [Fact]
    public void Removals_that_wait_unread_in_the_queue_do_not_count_as_confirmed()
    {
        var caches = Form(2);
        caches[1].Process.Scheduler.StallsWorkers = true;
        caches[0].Memory.Remove(Price);
        Cluster.Run(10);

        Assert.False(caches[1].Has(Price));
    }

    [Fact]
    public void A_short_MaxStaleTime_clears_nothing_while_all_is_well()
    {
        Options.MaxStaleTime = TimeSpan.FromSeconds(1);
        var caches = Form(3);
        Read(30);

        AssertNoClearings();

        // Channels confirm once a second by themselves, so a single look could come just after that.
        for (var tenth = 0; tenth < 10; tenth++)
        {
            Cluster.Run(0.1);
            Assert.InRange(caches[0].ConfirmedAge!.Value.TotalSeconds, 0, 0.5);
        }
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 6)]
    public void An_only_instance_trusts_its_memory_unless_its_seed_is_silent(bool isRefused, int clearings)
    {
        var seed = Cluster.Add();
        Cluster.BlocksDatagrams = !isRefused;
        var only = Cluster.Add(null, seed);
        only.Options = only.Options with { Seeds = [only.Seed, seed.Seed] };
        var cache = new VirtualCache(Cluster, only, Options);
        Caches.Add(cache);
        Read(55);

        Assert.Equal(clearings, cache.Clearings.Count);
    }

    [Fact]
    public void A_subscriber_that_was_skipped_clears_its_memory()
    {
        var caches = Form(
            2,
            Defaults with
            {
                Messaging = new() { BufferBytes = 256 << 10, QueueBytes = 256 << 10 },
            }
        );
        caches[1].Process.Scheduler.StallsWorkers = true;

        for (var count = 0; count < 40; count++)
        {
            caches[0].Memory.Remove(new string('k', 32_000));
            Cluster.Run(0.05);
        }

        caches[0].Memory.Remove(Price);
        caches[1].Process.Scheduler.StallsWorkers = false;
        Cluster.Run(3);
        Assert.Equal(("Gap", ""), (ClearingsOf(caches[1]), ClearingsOf(caches[0])));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Removals_that_the_messenger_refuses_clear_the_others_once()
    {
        var caches = Form(2);
        Cluster.BlocksDatagrams = true;
        var tool = Start(Defaults with { Messaging = new() { MaxWaitingBytes = 8 << 20 } });

        for (var count = 0; count < 20; count++)
        {
            tool.Memory.Remove(new string('k', 500_000));
        }

        Cluster.BlocksDatagrams = false;
        Read(30);
        Assert.Equal("Gap", ClearingsOf(caches[0]));
        Assert.Single(tool.Log.Entries(2));
    }
}
