namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.4: an instance gets the removals of senders that did not know it, without clearing its memory.</summary>
public sealed class CatchUpTests : CacheTest
{
    [Fact]
    public void R21_4_An_instance_that_was_ready_before_it_knew_the_others_still_gets_their_earlier_removals()
    {
        var old = Form(2);
        var reader = Cluster.Add(null, old[0].Machine);
        var other = Cluster.Add(null, reader);

        // The reader meets only a newcomer without a cache, so after the wait for its silent seed it takes itself for the only instance.
        Cluster.Split(reader, other);
        var cache = new VirtualCache(Cluster, reader, Options);
        Fill(cache);
        old[0].Memory.Remove(Price);
        Cluster.Run(0.1);
        other.Start();
        Cluster.Within(JoinHandover.WriteWaitPeriods + 2, () => cache.IsReady);
        Cluster.Network.Heal();
        Cluster.Run(8);

        Assert.Equal((true, false), (cache.Has(Stays), cache.Has(Price)));
    }

    [Fact]
    public void R21_4_A_newcomer_whose_first_sync_is_late_keeps_the_bound_and_then_keeps_its_entries()
    {
        Options.MaxStaleTime = TimeSpan.FromSeconds(3);
        var remover = Form(3)[0];
        DelayFirstSync();
        var newcomer = Start();
        Fill(newcomer);
        remover.Memory.Remove(Price);
        Cluster.Run(1);

        // Without a stream the sync needs seconds anyway, and a short loss of packets delays it until the member has stopped waiting for it.
        Cluster.Split(newcomer.Machine);
        Cluster.Run(2.5);
        Assert.True(newcomer.IsReady);
        Assert.Empty(newcomer.Others);
        Assert.False(newcomer.Has(Price));

        Cluster.Network.Heal();
        Read(20);
        Fill(newcomer);
        Cluster.Run(10);
        Assert.True(newcomer.Has(Price));
    }

    [Fact]
    public void A_newcomer_drops_what_was_removed_before_it_was_known_and_keeps_the_rest()
    {
        var caches = Form(3);
        var newcomer = Start();
        Fill(newcomer);
        caches[1].Memory.Remove(Price);
        Read(3);

        Assert.False(newcomer.Has(Price));
        Read(30);
        AssertNoClearings();
    }

    [Fact]
    public void A_newcomer_gets_the_removals_of_an_instance_that_has_stopped_before_it_joined()
    {
        var caches = Form(3);
        var newcomer = Start();
        Fill(newcomer);
        newcomer.Process.Pause(2);
        caches[2].Memory.Remove(Price);
        caches[2].Stop();
        Read(5);

        Assert.False(newcomer.Has(Price));
        AssertNoClearings();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_newcomer_gets_the_removals_of_an_instance_that_has_left_and_finishes_its_requests(
        bool getsNews
    )
    {
        var caches = Form(3);
        StopSlowly(caches[2], getsNews);
        Read(2);
        var newcomer = Start();
        Fill(newcomer);
        Read(20);

        caches[2].Memory.Remove(Price);
        Cluster.Run(0.01);
        Assert.False(newcomer.Has(Price));
        Read(60);
        Assert.All(Caches.Except([caches[2]]), cache => Assert.Empty(cache.Clearings));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_instance_that_has_left_expires_its_entries_because_newcomers_do_not_send_to_it(
        bool getsNews
    )
    {
        var caches = Form(2);
        StopSlowly(caches[1], getsNews);
        Cluster.Run(2);
        Start().Memory.Remove(Price);
        Cluster.Run(10);

        Assert.False(caches[1].Has(Price));
        Assert.Empty(caches[1].Log.Entries(3));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_newcomer_clears_its_memory_if_such_an_instance_crashes(bool getsNews)
    {
        var caches = Form(3);
        StopSlowly(caches[2], getsNews);
        Read(2);
        var newcomer = Start();
        Read(5);
        caches[2].Machine.Crash();
        Read(15);

        Assert.NotEmpty(newcomer.Clearings);
    }

    [Fact]
    public void A_tool_that_removes_and_stops_at_once_reaches_all_and_clears_nothing()
    {
        var caches = Form(3);
        var tool = Start();
        tool.Memory.Remove(Price);
        tool.Stop();
        Cluster.Within(3, () => !tool.Process.IsRunning);

        Assert.All(caches, cache => Assert.False(cache.Has(Price)));
        Read(60);
        AssertNoClearings();
        Assert.Empty(tool.Log.Entries(5));
    }

    [Fact]
    public void A_tool_that_reaches_no_instance_warns()
    {
        Form(2);
        var tool = Start();
        Cluster.Split(tool.Machine);
        tool.Memory.Remove(Price);
        tool.Stop();
        Cluster.Run(5);

        Assert.Contains("has not joined", Assert.Single(tool.Log.Entries(5)).Message);
    }

    [Fact]
    public void An_instance_that_stops_while_it_is_cut_off_warns_of_its_last_removals()
    {
        var caches = Form(3);
        Cluster.Split(caches[0].Machine, caches[1].Machine);
        Cluster.Run(3);
        caches[0].Memory.Remove(Price);
        caches[0].Stop();
        caches[1].Stop();
        Cluster.Run(5);

        Assert.Equal([1, 0], caches[..2].Select(cache => cache.Log.Entries(5).Count));
    }

    [Fact]
    public void An_instance_that_was_paused_gets_the_removals_of_a_tool_that_has_come_and_gone()
    {
        var caches = Form(3);
        caches[2].Process.Pause(5);
        var tool = Start();
        Cluster.Network.Cut([tool.Machine.Number], [caches[2].Machine.Number]);
        tool.Memory.Remove(Price);
        tool.Stop();
        Cluster.Run(8);

        Assert.False(caches[2].Has(Price));
    }

    [Fact]
    public void A_newcomer_clears_its_memory_if_more_was_removed_than_the_others_remember()
    {
        var caches = Form(2);
        var newcomer = Start();
        Fill(newcomer);
        newcomer.Process.Pause(1);
        caches[0].Memory.Remove(Price);

        for (var count = 0; count < 40; count++)
        {
            caches[0].Memory.Remove(new string('k', 32_000));
        }

        Cluster.Run(4);
        Assert.Equal(("Gap", ""), (ClearingsOf(newcomer), ClearingsOf(caches[1])));
    }

    [Fact]
    public void A_newcomer_whose_join_has_taken_long_catches_up_without_a_warning()
    {
        Form(2);
        DelayFirstSync();
        var newcomer = Start();
        Cluster.Split(newcomer.Machine);
        Cluster.Run(15);

        Cluster.Network.Heal();
        Cluster.Run(30);

        Assert.True(newcomer.Backplane.Driver.Shared.Memory.Metrics.IsTrusted);
        Assert.Empty(newcomer.Log.Entries(3));
    }

    [Fact]
    public void A_newcomer_in_a_partition_expires_its_entries_until_that_ends()
    {
        var caches = Form(3);
        Cluster.Split(caches[0].Machine);
        Read(20);
        var newcomer = Start();
        Read(35);
        Assert.Equal("Unconfirmed Unconfirmed Unconfirmed", ClearingsOf(newcomer));
        Assert.Single(newcomer.Log.Entries(3));

        Cluster.Network.Heal();
        Read(60);
        Assert.Single(newcomer.Log.Entries(4));
    }

    [Fact]
    public void Nothing_is_confirmed_while_an_instance_does_not_answer_the_catch_up()
    {
        var caches = Form(2);
        caches[0].Process.Scheduler.StallsWorkers = true;
        var newcomer = Start();
        Read(11);

        Assert.Equal("Unconfirmed", ClearingsOf(newcomer));
    }

    /// <summary>R17.9: an instance that cannot open a stream gets no news, so it keeps its channels and learns of no newcomer.</summary>
    private void StopSlowly(VirtualCache cache, bool getsNews)
    {
        cache.Stop(finishSeconds: 25);
        Cluster.Run(0.1);
        cache.Process.LacksDescriptors = !getsNews;
    }
}
