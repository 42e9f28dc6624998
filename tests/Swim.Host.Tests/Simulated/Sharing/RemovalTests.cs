namespace Swim.Host.Tests.Simulated;

/// <summary>R17.4 and R17.5: keys are removed and expire, and their room comes back.</summary>
public sealed class RemovalTests
{
    private const int Room = SharedItem.MaxItems / 2;
    private const int Hour = 3600;

    private VirtualCluster _cluster = new();

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_4_a_removed_key_is_gone_at_all_an_empty_one_stays_and_the_recordings_replay()
    {
        _cluster = new() { ChecksSteps = true };
        var all = _cluster.Form(2, Defaults with { RecordingPath = "recording" });
        all[0].SetState("empty");
        all[0].SetState("order", 1);
        Lease(all[0], "lease", 5);
        _cluster.Run(1);
        Remove(all[1], "order");
        _cluster.Run(Hour - 10);
        Assert.All(all, one => Assert.Equal("empty", Assert.Single(one.Member.Snapshot.States).Key));
        Assert.True(NoneHas("order") && AllHave("empty") && AllKeep(3));
        RemoveMany(all[1], StateSweeper.Lasting);
        _cluster.Within(100, () => AllKeep(1 + StateSweeper.Lasting));
        _cluster.Run(5);
        Assert.All(all, one => ReplayedNode.Of(new MemoryStream(one.Process.Recording.ToArray())));
    }

    [Fact]
    public void R17_4_a_lifetime_ends_on_time_whatever_the_clocks_say_and_without_its_writer()
    {
        var all = _cluster.Form(3, prepare: one => one.ClockError = TimeSpan.FromDays(400 * one.Number));
        Lease(all[0], "lease", 60);
        _cluster.Run(30);
        all[0].Crash();
        all[1].ClockError *= 2;
        _cluster.Start(Defaults, all[1]);
        _cluster.Run(29);
        Assert.True(AllHave("lease"));
        _cluster.Within(3, () => NoneHas("lease"));
    }

    /// <summary>With a clock that was set back, the renewal has the very next version (R17.6).</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(-60)]
    public void R17_4_a_member_that_missed_a_renewal_does_not_remove_it(int clockError)
    {
        var all = _cluster.Form(3);
        Lease(all[0], "lease", 10);
        _cluster.Run(2);
        _cluster.Split(all[2]);
        all[0].ClockError = TimeSpan.FromSeconds(clockError);
        Lease(all[0], "lease", 1000);
        _cluster.Within(20, () => !Has(all[2], "lease"));
        _cluster.Network.Heal();
        _cluster.Within(60, () => AllHave("lease"));
    }

    /// <summary>A member that gets a value by gossip or by a sync learns the age in no other way.</summary>
    [Fact]
    public void R17_4_each_hour_a_value_says_how_much_of_its_lifetime_is_over()
    {
        var one = _cluster.Start();
        Lease(one, "lease", 3 * Hour);

        foreach (var stage in new[] { 85, 170 })
        {
            _cluster.Run(Hour + 1);
            Assert.Equal(stage, StateMark.Of(Assert.Single(one.Member.Snapshot.States))!.Value.Stage);
        }
    }

    [Theory]
    [InlineData(5, 24)]
    [InlineData(5, 5.001)]
    [InlineData(720, 2400)]
    public void R17_4_a_lifetime_ends_with_a_pause_that_outlasts_it(int hours, double pausedHours)
    {
        var all = _cluster.Form(2);
        Lease(all[0], "lease", hours * Hour);
        _cluster.Run(1);
        Array.ForEach(all, one => one.Process.Pause(pausedHours * Hour));

        _cluster.Run((pausedHours * Hour) + 0.1);

        Assert.True(NoneHas("lease"));
    }

    [Fact]
    public void R17_4_a_pause_within_a_lifetime_moves_neither_its_end_nor_its_stages()
    {
        var one = _cluster.Start();
        Lease(one, "lease", 5 * Hour);
        one.Process.Pause(4.5 * Hour);
        _cluster.Run((4.5 * Hour) + 1);

        Assert.Equal(229, StateMark.Of(Assert.Single(one.Member.Snapshot.States))!.Value.Stage);
        Assert.InRange(_cluster.Within(Hour, () => NoneHas("lease")), 1798.9, 1799.1);
    }

    [Fact]
    public void R17_4_a_stage_that_arrives_late_does_not_prolong_a_lifetime()
    {
        var one = _cluster.Start();
        Lease(one, "lease", 1000);
        _cluster.Run(900);
        var state = Assert.Single(one.Member.Snapshot.States);
        var owner = (StateMark.Of(state)!.Value with { Stage = 1 }).ToOwner(
            one.Member.Snapshot.FingerprintOf
        );
        SharedItem<NodeIdentity> late = new(
            state.Kind,
            state.Key,
            owner,
            state.Version,
            state.Length,
            state.Content
        );

        one.Do(() => one.Member.Instance.Restate(late, one.Member.Runtime));

        Assert.Equal(owner, Assert.Single(one.Member.Snapshot.States).Owner);
        Assert.InRange(_cluster.Within(1000, () => NoneHas("lease")), 99.9, 100.1);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_5_hours_apart_bring_no_key_back_and_lose_no_write()
    {
        var all = _cluster.Form(2);
        all[0].SetState("order", 1);
        _cluster.Run(1);
        _cluster.Split(all[1]);
        Remove(all[0], "order");
        all[1].SetState("written apart", 1);
        _cluster.Run(2 * Hour);

        _cluster.Network.Heal();

        _cluster.Within(300, () => AllHave("written apart"));
        _cluster.Run(60);
        Assert.True(NoneHas("order"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_5_a_member_that_got_all_removals_at_once_forgets_the_oldest_after_an_hour()
    {
        var first = _cluster.Start();
        Remove(first, "oldest");
        _cluster.Run(1);
        RemoveMany(first, StateSweeper.Lasting);
        var next = _cluster.Start(Defaults, first);
        _cluster.Within(30, () => AllKeep(StateSweeper.Lasting + 1));
        first.Stop();

        Assert.InRange(_cluster.Within(Hour + 100, () => AllKeep(StateSweeper.Lasting)), Hour, Hour + 100);
        Assert.DoesNotContain(next.Member.Snapshot.Data.Items, item => item.Key == "oldest");
    }

    [Fact]
    public void R17_4_a_lifetime_ends_although_no_member_lasts_as_long()
    {
        var first = _cluster.Start();
        Lease(first, "lease", 3 * Hour);

        for (var deployment = 0; deployment < 2; deployment++)
        {
            _cluster.Run(Hour + 10);
            var next = _cluster.Start(Defaults, first);
            _cluster.Within(10, () => AllHave("lease"));
            first.Stop();
            first = next;
        }

        Assert.InRange(_cluster.Within(Hour + 10, () => NoneHas("lease")), Hour - 21, Hour - 20);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_5_a_full_table_is_seen_coming_and_has_room_again_after_removals()
    {
        var first = _cluster.Start();
        Fill(first, 0, Room * 3 / 4);
        Assert.Null(first.Hint(SwimHintKind.StateFills));
        Fill(first, Room * 3 / 4, Room * 7 / 8);
        Assert.NotNull(first.Hint(SwimHintKind.StateFills));
        Fill(first, Room * 7 / 8, Room);
        var second = _cluster.Start(Defaults, first);
        _cluster.Within(30, () => AllKeep(Room));
        var refusal = Assert.Throws<SwimException>(() => first.SetState("new"));
        Assert.Contains("RemoveStateAsync", refusal.Message);
        Remove(second, "unknown");
        Enumerable.Range(0, 10_000).ToList().ForEach(key => Remove(second, $"{key}"));
        _cluster.Within(120, () => AllKeep(Room - 10_000));
        second.SetState("new");
        _cluster.Within(10, () => AllHave("new") && first.Hint(SwimHintKind.StateFills) is null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public void R17_5_nine_minutes_apart_bring_no_key_back(bool newcomerSweeps)
    {
        var all = HalfFull();
        _cluster.Split(all[2]);
        _cluster.Run(newcomerSweeps ? 60 : 0);

        if (newcomerSweeps)
        {
            var newcomer = _cluster.Add(Defaults, all[0]);
            newcomer.ClockError = TimeSpan.FromDays(-1);
            newcomer.Start();
        }

        Remove(all[1], "0");
        _cluster.Run(newcomerSweeps ? 480 : 540);
        _cluster.Network.Heal();
        _cluster.Within(300, () => NoneHas("0") && AllKeep(Room / 2));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_5_a_key_that_is_set_while_its_removal_is_forgotten_stays()
    {
        var all = HalfFull();
        Remove(all[1], "0");
        _cluster.Run(30);
        var late = _cluster.Start(Defaults, all[0]);
        _cluster.Run(5);
        Assert.Equal(Room / 2, late.Member.Snapshot.StateCount);
        late.SetState("0");
        _cluster.Within(5, () => AllHave("0"));
        _cluster.Run(120);
        Assert.True(AllHave("0"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_5_a_member_that_does_not_confirm_keeps_the_room_taken_and_causes_no_syncs()
    {
        var all = HalfFull();

        // Without features it passes states on, and answers no query.
        all[2].Do(() => all[2].Member.Start([]));
        Remove(all[1], "0");
        _cluster.Run(5);
        var frames = Exchanges();
        _cluster.Run(700);
        Assert.Equal(frames, Exchanges());

        // A few quick tries, and then one in a minute.
        Assert.InRange(
            all[1]
                .Process.Items.Count(item =>
                    QueryFormat.Decode(item.Content)?.Name == RemovalsFormat.Confirm
                ),
            10,
            15
        );
        Assert.True(AllKeep((Room / 2) + 1));
        all[2].Stop();
        _cluster.Within(180, () => AllKeep(Room / 2));

        int Exchanges() => all.Sum(one => one.Process.Frames.Count(frame => frame == StreamPurpose.Exchange));
    }

    [Fact]
    public void R17_5_a_member_takes_the_removals_that_it_confirms_but_none_of_the_library_or_the_future()
    {
        var one = _cluster.Start();
        Array.ForEach(["order", "swim:own", "future"], key => one.SetState(key, 1));
        one.Publish("later");
        var now = one.Process.Published[^1].Time;
        var removal = one.Parts.Lifetimes.RemovalOf;
        var query = RemovalsFormat.Encode(
            RemovalsFormat.Confirm,
            [removal("order", now), removal("swim:own", now), removal("future", now + 99)]
        );
        one.Do(() => one.Parts.Asking.Ask(query, _ => { }));
        _cluster.Run(1);
        Assert.True(NoneHas("order") && AllHave("swim:own") && AllHave("future"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_5_a_confirmation_counts_for_one_list_only()
    {
        var all = HalfFull();
        all[0].SetState("more");
        Remove(all[1], "0");
        _cluster.Run(120);
        Assert.True(AllKeep((Room / 2) + 1));
        all[2].Do(() => all[2].Member.Start([]));
        Remove(all[1], "1");
        _cluster.Run(120);
        Assert.Single(all[1].Process.Items, item =>
            QueryFormat.Decode(item.Content)?.Name == RemovalsFormat.Forget
        );
    }

    [Theory]
    [InlineData(300, 300)]
    [InlineData(9000, 600)]
    public void R17_5_the_longest_wait_that_a_member_asks_for_counts_up_to_ten_minutes(int asked, int waited)
    {
        var one = _cluster.Start();
        var removed = new RemovedStates(one.Member, one.Parts.Lifetimes);
        foreach (var seconds in new[] { 5, asked, 0 })
        {
            var answer = new ContentWriter();
            answer.Write(seconds);
            removed.TakeWait(new(one.Identity, answer.Written, default));
        }

        Assert.Equal(TicksOf(waited), removed.WaitsUntil);
    }

    [Fact]
    public void R17_5_the_hint_of_a_filling_state_begins_at_80_percent_and_ends_below_70()
    {
        var (one, filled) = (_cluster.Start(), 0);
        foreach (
            var (percent, stands) in new[] { (79, false), (81, true), (71, true), (69, false), (79, false) }
        )
        {
            // The room is that of 1,024 such values.
            while (filled != percent * 1024 / 100)
            {
                var grows = filled < percent * 1024 / 100;
                one.SetState($"{(grows ? filled++ : --filled)}", new byte[grows ? SharedItem.MaxLength : 0]);
            }

            _cluster.Run(6);
            Assert.Equal(stands, one.Hint(SwimHintKind.StateFills) is not null);
        }
    }

    internal static void Remove(VirtualMachine one, string key) =>
        one.Do(() => one.Parts.Lifetimes.Remove(key));

    internal static void RemoveMany(VirtualMachine one, int count) =>
        Enumerable.Range(0, count).ToList().ForEach(key => Remove(one, $"{key}"));

    private static void Lease(VirtualMachine one, string key, int seconds) =>
        one.Do(() => one.Parts.Lifetimes.Set(key, new byte[] { 1 }, TimeSpan.FromSeconds(seconds)));

    private static void Fill(VirtualMachine one, int from, int to) =>
        Enumerable.Range(from, to - from).ToList().ForEach(key => one.SetState($"{key}", 1));

    private static bool Has(VirtualMachine one, string key) => one.Member.Snapshot.TryGetState(key, out _);

    private bool AllHave(string key) => _cluster.Running.All(one => Has(one, key));

    private bool NoneHas(string key) => !_cluster.Running.Any(one => Has(one, key));

    private bool AllKeep(int keys) => _cluster.Running.All(one => one.Member.Snapshot.StateCount == keys);

    /// <summary>Three members with one key more than half. The writer is gone, so that no gossip waits, and is not missed any more.</summary>
    private VirtualMachine[] HalfFull()
    {
        var writer = _cluster.Start();
        Fill(writer, 0, (Room / 2) + 1);
        _cluster.Form(3);
        _cluster.Within(30, () => AllKeep((Room / 2) + 1));
        writer.Stop();
        _cluster.Run(630);
        return _cluster.Running;
    }
}
