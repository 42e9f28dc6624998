namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.5: a removal that waits for all instances ends when none of them can serve the old value.</summary>
public sealed class CacheWaitingTests : CacheTest
{
    public CacheWaitingTests() => Options.WaitForAllInstances = true;

    [Fact]
    public void R21_5_More_removals_at_once_than_the_messenger_takes_calls_wait_only_for_the_answers()
    {
        var caches = Form(3);
        var waits = Enumerable.Range(0, 1500).Select(key => caches[0].RemoveAndWait($"{key}")).ToList();
        waits.Add(caches[0].RemoveAndWait(Price));
        Assert.DoesNotContain(waits, wait => wait.IsCompleted);

        Cluster.Run(0.05);
        Assert.All(waits, wait => Assert.True(wait.IsCompleted));
        Assert.All(caches, cache => Assert.False(cache.Has(Price)));
    }

    [Fact]
    public async Task It_ends_when_the_slowest_instance_has_applied_the_removal()
    {
        var caches = Form(3);
        caches[2].Process.Pause(1);
        var waiting = caches[0].RemoveAndWait(Price);

        Assert.InRange(Cluster.Within(2, () => waiting.IsCompleted), 1, 1.3);
        Assert.True(await waiting);
        Assert.All(caches, cache => Assert.False(cache.Has(Price)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public void An_instance_that_is_paused_for_long_is_waited_for_until_its_memory_has_expired(double after)
    {
        var caches = Form(3);
        var pausedAt = Cluster.Seconds;
        caches[2].Process.Pause(60);
        Cluster.Run(after);
        var waiting = caches[0].RemoveAndWait(Price);
        Cluster.Within(11, () => waiting.IsCompleted);

        Assert.True(Cluster.Seconds - pausedAt >= 10);
        Assert.Equal(after == 0 ? 1 : 0, caches[0].Log.Entries(6).Count);

        // Later removals are not held up.
        Cluster.Run(10);
        waiting = caches[0].RemoveAndWait(Price);
        Cluster.Within(0.01, () => waiting.IsCompleted);
    }

    [Fact]
    public void R21_5_A_forward_jump_of_the_clock_does_not_end_the_wait()
    {
        var caches = Form(3);
        Cluster.Split(caches[2].Machine);
        var waiting = caches[0].RemoveAndWait(Price);
        Cluster.Run(1);
        caches[0].Machine.ClockError = TimeSpan.FromMinutes(1);

        Cluster.Within(11, () => waiting.IsCompleted);

        Assert.False(caches[2].Has(Price));
    }

    [Fact]
    public void An_instance_that_is_cut_off_reads_its_memory_only_while_the_others_wait_for_it()
    {
        var caches = Form(3);
        Cluster.Split(caches[2].Machine);
        Cluster.Run(1);
        var waiting = caches[0].RemoveAndWait(Price);
        Cluster.Within(11, () => waiting.IsCompleted);
        Assert.True(caches[2].Backplane.IsMemoryOff);

        Cluster.Run(20);
        Assert.True(caches[2].Backplane.IsMemoryOff);
        Cluster.Network.Heal();
        Cluster.Within(60, () => caches.All(cache => !cache.Backplane.IsMemoryOff));
    }

    [Fact]
    public void An_instance_that_returns_during_the_wait_is_still_waited_for()
    {
        var caches = Form(3);
        Cluster.Split(caches[2].Machine);
        Cluster.Within(15, () => caches[0].Clearings.Contains(Caching.ClearReason.Vanished));
        var waiting = caches[0].RemoveAndWait(Price);
        Cluster.Network.Heal();

        Assert.InRange(Cluster.Within(11, () => waiting.IsCompleted), 9.5, 11);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_instance_that_has_crashed_or_stopped_is_not_waited_for(bool crashes)
    {
        var caches = Form(3);
        (crashes ? caches[2].Machine.Crash : (Action)(() => caches[2].Stop()))();

        Cluster.Run(0.0001);
        await ConfirmedWithinAsync(0.1);

        // Until a crashed member is Down, a call to it ends with the next attempt to connect.
        for (var second = 0; second < 15; second++)
        {
            Cluster.Run(1);
            await ConfirmedWithinAsync(2);
        }

        async Task ConfirmedWithinAsync(double seconds)
        {
            var waiting = caches[0].RemoveAndWait(Price);
            Cluster.Within(seconds, () => waiting.IsCompleted);
            Assert.True(await waiting);
        }
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 4)]
    public void No_removal_after_a_crash_waits_until_the_instance_is_down(bool hasWitness, double seconds)
    {
        Cluster.Database = hasWitness ? new VirtualDatabase(Cluster) : null;
        var caches = Form(3);
        Cluster.Run(5);
        caches[2].Machine.ResetsAtCrash = true;
        caches[2].Machine.Crash();
        List<(Task<bool> Ended, double At)> waits = [];

        for (var step = 0; step < 300; step++)
        {
            waits.Add((caches[0].RemoveAndWait(Price), Cluster.Seconds));
            Cluster.Run(0.05);
            Assert.DoesNotContain(waits, one => !one.Ended.IsCompleted && one.At < Cluster.Seconds - seconds);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1.5)]
    public void With_a_witness_a_removal_waits_for_an_instance_that_only_looks_crashed(double after)
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var caches = Form(3);
        Cluster.Run(5);
        Cluster.CutOff(caches[2].Machine, ScriptedFaults.Firewall);
        Cluster.Run(after);
        var waiting = caches[0].RemoveAndWait(Price);

        Assert.InRange(Cluster.Within(11, () => waiting.IsCompleted), 9.5, 11);
    }

    [Fact]
    public void With_a_witness_a_long_partition_does_not_turn_the_memory_on()
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var caches = Form(2);
        Cluster.Run(5);
        Cluster.Split(caches[1].Machine);
        Cluster.Run(Options.MaxStaleTime.TotalSeconds);
        var end = Cluster.Seconds + FaultRun.PartitionSeconds + 60;

        while (Cluster.Seconds < end)
        {
            Cluster.Run(0.1);
            Assert.All(caches, cache => Assert.True(cache.Backplane.IsMemoryOff));
        }
    }

    [Fact]
    public void An_instance_stops_reading_its_memory_at_the_moment_at_which_it_leaves()
    {
        var caches = Form(2);
        caches[1].Stop(finishSeconds: 5);
        Cluster.Run(0.001);

        Assert.True(caches[1].Backplane.IsMemoryOff);
    }

    [Fact]
    public void A_newcomer_waits_until_it_knows_the_others_and_uses_its_memory_only_then()
    {
        var caches = Form(2);
        var newcomer = Start();
        var waiting = newcomer.RemoveAndWait(Price);
        Assert.Equal((false, true), (waiting.IsCompleted, newcomer.Backplane.IsMemoryOff));

        Cluster.Within(3, () => waiting.IsCompleted && !newcomer.Backplane.IsMemoryOff);
        Assert.All(caches, cache => Assert.False(cache.Has(Price)));
    }

    [Fact]
    public async Task A_wait_ends_with_its_instance()
    {
        var caches = Form(2);
        caches[1].Process.Pause(60);
        var waiting = caches[0].RemoveAndWait(Price);
        caches[0].Stop();
        Cluster.Within(1, () => waiting.IsCompleted);

        Assert.False(await waiting);
    }
}
