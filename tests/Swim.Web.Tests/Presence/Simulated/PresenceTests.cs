using Swim.Simulation;
using Swim.Web;
using Swim.Web.Presence;

namespace Swim.Web.Tests.Simulated;

/// <summary>R28: presence among instances that start, stop, crash and lose touch.</summary>
public sealed class PresenceTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void R28_1_A_user_with_several_connections_joins_and_leaves_once_at_each_instance()
    {
        var all = VirtualPresence.Form(_cluster, 3);
        ISwimPresenceHandle[] handles =
        [
            all[0].Api.Track("ann"),
            all[0].Api.Track("ann"),
            all[1].Api.Track("ann"),
        ];
        handles[1].Join("room");
        _cluster.Run(0.1);
        Assert.All(all, one =>
            Assert.Equal((3, 1), (one.Find("ann")!.Connections, one.Find("ann", "room")!.Connections))
        );

        handles[0].Dispose();
        handles[0].Dispose();
        handles[0].Join("ended");
        handles[2].Dispose();
        _cluster.Run(10);
        Assert.All(all, one => Assert.Equal(1, one.Find("ann")!.Connections));
        handles[1].Dispose();
        _cluster.Run(5.2);

        Assert.All(all, one =>
            Assert.Equal("Joined ann, Joined ann room, Left ann room, Left ann", one.TakeStory())
        );
        Assert.All(all, one => Assert.Equal((0, 0), (one.Parts.Table.Groups, one.Parts.Own.Count)));
    }

    [Fact]
    public void R28_1_A_member_without_presence_gets_none_of_its_traffic()
    {
        var other = _cluster.Start();
        var all = VirtualPresence.Form(_cluster, 2);
        all[0].TrackMany(300);
        _cluster.Run(15);

        Assert.Equal(300, all[1].Count());
        Assert.True(_cluster.IsWhole);
        Assert.Equal(0, other.Messages.BytesSent);
    }

    [Fact]
    public void R28_2_A_slot_that_changes_often_is_sent_once_in_a_batch()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        var handle = all[0].Api.Track("ann");
        Array.ForEach(["a", "b", "c"], handle.SetData);
        _cluster.Run(0.1);

        Assert.Equal("Joined ann c", all[1].TakeStory());
    }

    [Fact]
    public void R28_2_No_callback_handles_more_than_a_fixed_number_of_entries()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        var entries = 8 * PresenceLimits.TickItems;
        var most = 0;
        all[0].TrackMany(entries);
        _cluster.Happened = () => most = Math.Max(most, all[1].TakeChanges().Count);
        _cluster.Within(1, () => all[1].Count() == entries);
        all[0].Process.Stop();
        _cluster.Within(8, () => all[1].Count() == 0);

        // The driver takes up to 16 turns in a row, each with one frame.
        Assert.InRange(most, 1, 16 * PresenceLimits.FrameItems);
    }

    [Fact]
    public void R28_3_A_lost_batch_is_repaired_and_no_other_user_leaves()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        var handles = all[0].TrackMany(1000);
        _cluster.Run(1);
        all[1].TakeChanges();

        all[0].Api.Track("new");
        handles[999].Dispose();
        all[0].LoseBatch();
        _cluster.Run(7);

        Assert.Equal("Joined new, Left user999", all[1].TakeStory());
    }

    [Fact]
    public void R28_3_A_lost_batch_is_repaired_as_soon_as_the_next_one_shows_the_loss()
    {
        var all = VirtualPresence.Form(_cluster, 2);

        // The second loss comes too soon after the first for the periodic request to repair it.
        foreach (var user in (string[])["ann", "bob"])
        {
            all[0].Api.Track(user);
            all[0].LoseBatch();
            all[0].Api.Track($"friend of {user}");

            _cluster.Within(0.1, () => all[1].Find(user) is not null);
        }
    }

    [Fact]
    public void R28_3_A_request_for_pages_that_gets_no_answer_is_repeated_within_three_seconds()
    {
        var asker = VirtualPresence.Form(_cluster, 1)[0];
        var silent = _cluster.Start(null, asker.Machine).Messages.Subscribe(asker.Api.Driver.Topic.Name);
        _cluster.Within(5, () => Requests() == 1);

        _cluster.Within(3, () => Requests() == 2);

        int Requests() => silent.Read.Count(message => PresenceCodec.Read(message.Payload) is SlotRequest);
    }

    [Fact]
    public void R28_4_A_user_who_reconnects_in_a_rolling_restart_is_never_offline()
    {
        var serving = VirtualPresence.Form(_cluster, 3).ToList();
        var handle = Connect(serving[0]);
        _cluster.Run(1);
        _cluster.Happened = () =>
            Assert.All(serving.Where(one => one.IsReady), one => Assert.NotNull(one.Find("ann", "room")));
        List<VirtualPresence> all = [.. serving];

        for (var round = 0; round < 6; round++)
        {
            // The new instance starts while the user has no connection, and the user then moves to the next that will stop.
            handle.Dispose();
            serving[0].Process.Stop();
            serving.RemoveAt(0);
            _cluster.Run(1);
            all.Add(new(_cluster.Add(null, serving[0].Machine)));
            serving.Add(all[^1]);
            _cluster.Run(3.5);
            Assert.True(serving[^1].IsReady);
            handle = Connect(serving[0]);
            _cluster.Run(6);
        }

        Assert.All(all, one =>
            Assert.Equal(
                "Joined ann, Joined ann room",
                string.Join(", ", one.TakeStory().Split(", ").Order())
            )
        );

        static ISwimPresenceHandle Connect(VirtualPresence instance)
        {
            var connection = instance.Api.Track("ann");
            connection.Join("room");
            return connection;
        }
    }

    [Fact]
    public void R28_5_The_data_that_was_set_last_wins_although_its_clock_is_behind()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        all[1].Machine.ClockError = TimeSpan.FromSeconds(-20);
        all[0].Api.Track("ann", "busy");
        _cluster.Run(1);
        var later = all[1].Api.Track("ann", "away");
        all[1].Api.Track("ann");
        _cluster.Run(1);
        later.Dispose();
        _cluster.Run(1);

        Assert.All(all, one =>
            Assert.Equal("Joined ann busy, Updated ann away, Updated ann busy", one.TakeStory())
        );
    }

    [Fact]
    public void R28_6_A_new_instance_is_ready_when_it_has_all_users_and_leavers_and_ends_those_on_time()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        all[0].TrackMany(1000);
        Array.ForEach(all[1].TrackMany(300, "leaver"), handle => handle.Dispose());
        _cluster.Run(2);

        var newcomer = VirtualPresence.Start(_cluster);
        int? countWhenReady = null;
        _cluster.Happened = () => countWhenReady ??= newcomer.IsReady ? newcomer.Count() : null;
        _cluster.Run(2.9);
        Assert.Equal((1300, 1300), (countWhenReady, newcomer.Count()));
        _cluster.Run(0.2);
        Assert.Equal(1000, newcomer.Count());
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(4, 1)]
    public void R28_6_A_user_who_has_left_several_instances_stays_until_the_latest_of_their_times(
        int first,
        int second
    )
    {
        var table = new PresenceTable(new(), () => 0, _ => { });

        table.Inherit(new("", "ann", null, TimeSpan.FromSeconds(first)));
        table.Inherit(new("", "ann", null, TimeSpan.FromSeconds(second)));

        Assert.Equal(TimeSpan.FromSeconds(4).Ticks, table.NextEnd);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R28_6_A_new_instance_gets_the_users_who_come_while_it_subscribes() =>
        RandomRuns.Play(1, 30, randomSeed =>
        {
            var cluster = new VirtualCluster(randomSeed);
            cluster.Degrade(0);
            var all = VirtualPresence.Form(cluster, 3);
            var newcomer = VirtualPresence.Start(cluster);

            // A later batch would show the gap, so each writer has only one.
            Array.ForEach(all, one =>
                cluster.After(0.15 * cluster.Random.NextDouble(), () => one.Api.Track($"at {one}"))
            );
            cluster.Within(2, () => newcomer.IsReady);
            cluster.Run(0.4);

            Assert.Equal(all.Length, newcomer.Count());
        });

    [Fact]
    [Trait("Tier", "Slow")]
    public void R28_6_A_new_instance_waits_for_a_large_table_while_its_pages_arrive()
    {
        var entries = 32 * PresenceLimits.TickItems;
        VirtualPresence.Form(_cluster, 1)[0].TrackMany(entries);
        _cluster.Run(1);
        var newcomer = VirtualPresence.Start(_cluster);
        var delay = TimeSpan.FromMilliseconds(200);
        var slow = new Quality(Latency.NewUniform(delay, delay), 0, null, 0, 0, TimeSpan.Zero, 0);
        _cluster.Happened = () =>
            _cluster.Network.Quality = newcomer.Count() > 0 ? slow : _cluster.Network.Quality;

        var seconds = _cluster.Within(30, () => newcomer.IsReady);
        Assert.Equal(entries, newcomer.Count());
        Assert.InRange(seconds, 6.5, 20);
    }

    [Fact]
    public async Task R28_6_A_question_waits_five_seconds_at_a_new_instance_if_another_is_silent()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        all[0].Api.Track("ann");
        all[1].Process.Pause(60);
        var newcomer = VirtualPresence.Start(_cluster);
        var counting = newcomer.Api.CountAsync(null, Deadline.Token).AsTask();
        _cluster.Run(4);
        Assert.False(newcomer.IsReady || counting.IsCompleted);

        _cluster.Within(4, () => newcomer.IsReady);
        Assert.Equal(1, await counting.Within("the answer"));
    }

    [Theory]
    [InlineData(false, 7)]
    [InlineData(true, 17)]
    public void R28_7_The_users_of_a_crashed_instance_go_offline(bool isMachineGone, double seconds)
    {
        var all = VirtualPresence.Form(_cluster, 3);
        all[0].Api.Track("ann");
        all[1].Api.Track("bob");
        _cluster.Run(1);
        all[0].Machine.HasRoute = !isMachineGone;
        all[0].Machine.Crash();

        Assert.InRange(_cluster.Within(seconds, () => all[1..].All(one => one.Users() == "bob")), 5, seconds);
    }

    [Fact]
    public void R28_7_An_active_member_whose_presence_is_silent_loses_its_users()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        all[0].Api.Track("ann");
        _cluster.Run(30);
        all[0].Api.Driver.Dispose();

        Assert.InRange(_cluster.Within(17, () => all[1].Users() == ""), 13, 17);
    }

    [Fact]
    public void R28_7_Each_side_of_a_partition_has_its_own_users_until_it_heals()
    {
        var all = VirtualPresence.Form(_cluster, 3);
        var ann = all[0].Api.Track("ann");
        all[1].Api.Track("bob");
        _cluster.Run(1);
        _cluster.Split(all[0].Machine);
        _cluster.Within(17, () => all.Select(one => one.Users()).SequenceEqual(["ann", "bob", "bob"]));

        ann.Dispose();
        all[0].Api.Track("eve");
        _cluster.Network.Heal();
        _cluster.Within(45, () => all.All(one => one.Users() == "bob eve"));
        Assert.Equal(
            "Joined ann, Joined bob, Left ann, Joined eve",
            string.Join(
                ", ",
                all[1].TakeStory().Split(", ").OrderBy(change => change is "Joined ann" ? 0 : 1)
            )
        );
    }

    [Fact]
    public void R28_7_Two_instances_whose_link_fails_drop_each_others_users_and_the_third_has_all()
    {
        var all = VirtualPresence.Form(_cluster, 3);
        all[0].Api.Track("ann");
        all[1].Api.Track("bob");
        _cluster.Run(1);

        _cluster.Network.Cut([all[0].Machine.Number], [all[1].Machine.Number]);
        _cluster.Network.Cut([all[1].Machine.Number], [all[0].Machine.Number]);

        _cluster.Within(17, () => all.Select(one => one.Users()).SequenceEqual(["ann", "bob", "ann bob"]));
        Assert.True(_cluster.IsWhole);
    }

    [Fact]
    public void R28_7_An_instance_that_was_paused_does_not_think_that_the_users_of_others_have_left()
    {
        var all = VirtualPresence.Form(_cluster, 3);
        var ann = all[1].Api.Track("ann");
        all[2].Api.Track("bob");
        _cluster.Run(1);
        ann.Dispose();
        _cluster.Run(0.1);
        all[0].TakeChanges();
        all[0].Process.Pause(20);
        all[2].Api.Track("ann");
        _cluster.Run(60);

        Assert.Equal(("", "ann bob"), (all[0].TakeStory(), all[0].Users()));
    }

    [Fact]
    public void R28_7_An_instance_that_stops_reports_no_leave()
    {
        var all = VirtualPresence.Form(_cluster, 2);
        var ann = all[0].Api.Track("ann");
        _cluster.Run(1);
        ann.Dispose();
        all[0].Process.Stop(finishSeconds: 20);
        _cluster.Run(30);

        Assert.Equal(("Joined ann", "Joined ann, Left ann"), (all[0].TakeStory(), all[1].TakeStory()));
    }

    [Fact]
    public void R28_9_Closing_reaches_all_connections_of_the_user_and_names_an_instance_that_is_silent()
    {
        var all = VirtualPresence.Form(_cluster, 3);
        List<string> closed = [];
        Array.ForEach(all, one => one.Api.Track("ann", close: () => closed.Add($"{one.Machine.Number}")));
        all[1].Api.Track("ann", close: () => throw new InvalidOperationException());
        all[1].Api.Track("ann");
        all[1].Api.Track("bob", close: () => closed.Add("bob"));

        var closing = all[0].Api.Read(parts => parts.Closer.CloseEverywhereAsync("ann"));
        _cluster.Run(1);
        Assert.Equal((4, "1 2 3"), (ResultOf(closing), string.Join(' ', closed.Order())));
        Assert.Equal(1, all[1].Machine.Logged(282));

        _cluster.Split(all[2].Machine);
        closing = all[0].Api.Read(parts => parts.Closer.CloseEverywhereAsync("ann"));
        _cluster.Within(40, () => closing.IsCompleted);
        Assert.Contains(
            "10.0.0.3:7946",
            Assert.IsType<IOException>(closing.Exception?.InnerException).Message
        );
        Assert.Equal("1 1 2 2 3", string.Join(' ', closed.Order()));

        static int? ResultOf(Task<int> task) => task.IsCompletedSuccessfully ? task.Result : null;
    }
}
