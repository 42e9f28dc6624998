namespace Swim.Host.Tests.Simulated;

/// <summary>R18.3: a running cluster changes its keys, and its members keep them.</summary>
public sealed class KeyTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly SwimKey _old = SwimKey.Create();

    [Fact]
    public void Each_stage_waits_ten_probe_periods_for_news_of_members_that_joined()
    {
        var all = Form(3);
        var key = all[0].Rotate();
        _cluster.Run(9.9);
        Assert.All(all, one => Assert.Equal([_old, key], one.KeyFile!));
        Assert.Equal([new(key.Id, true, 3, 0, 3), new(_old.Id, false, 3, 3, 3)], all[1].Parts.Keys.Uses);
        _cluster.Run(10);
        Assert.All(all, one => Assert.Equal([key, _old], one.KeyFile!));
        _cluster.Run(7);
        Assert.All(all, one => Assert.Equal([key], one.KeyFile!));

        // Each stage is saved, logged and said once, and then nothing is left to do.
        Assert.Equal((3, 3), (all[1].Process.Errands.Count, all[1].Logged(TestLog.KeysChanged)));
        Assert.Equal(13, all[1].Process.Events.Count(told => told.Kind == SwimEventKind.MetadataChanged));
        Assert.Equal(MemberClock.Never, all[1].Parts.Keys.DueAt);
    }

    [Fact]
    public void The_wait_begins_anew_when_a_member_goes_and_returns_during_it()
    {
        var all = Form(3);
        all[0].Rotate();
        _cluster.Run(6);
        (all[2].KeyFile, all[2].DiskSeconds) = ([_old], 3);
        all[2].Start();
        Assert.InRange(_cluster.Within(20, () => all[0].Keys.IsUsed), 13, 20);
    }

    [Fact]
    public void A_step_that_would_cut_a_member_off_is_refused_and_names_it()
    {
        var (all, next) = (Form(3), _cluster.DrawKey());
        var (keys, member) = (all[0].Parts.Keys, all[0].Member);
        _cluster.Split(all[2]);
        all[0].Do(() => keys.Propose(keys.Rotation.Install(next)));
        _cluster.Run(1);
        AssertRefused("installed already", () => keys.Rotation.Install(next));
        AssertRefused($"Key {_old} is in use", () => keys.Rotation.Remove(_old.Id, member.Snapshot));
        AssertRefused("do not have it: 10.0.0.3:7946.", () => keys.Rotation.Use(next.Id, member.Snapshot));
        AssertRefused(next.Id, () => keys.Rotation.Use("00000000", member.Snapshot));
        Assert.Equal([all[2].Identity], keys.Awaited);
        all[0].Do(() => keys.Propose([next, _old]));
        AssertRefused("still send with it", () => keys.Rotation.Remove(_old.Id, member.Snapshot));
        AssertRefused("has no keys", _cluster.Start().Rotate);
        all[0].Do(() => keys.Propose([.. Enumerable.Range(0, 16).Select(_ => _cluster.DrawKey())]));
        AssertRefused("at most 16 keys", () => keys.Rotation.Install(next));
        AssertRefused("can accept 32", () => Enumerable.Range(0, 15).Select(_ => all[0].Rotate()).ToList());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rotation_waits_for_a_member_that_crashed_until_it_is_back_or_the_retention_is_over(
        bool returns
    )
    {
        var all = Form(3);
        all[2].Crash();
        _cluster.Run(20);
        var key = all[0].Rotate();
        _cluster.Run(100);
        Assert.Equal([all[2].Identity], all[0].Parts.Keys.Awaited);
        Assert.False(all[0].Keys.IsUsed);
        _cluster.After(returns ? 0 : 1000, () => all[2].Start());
        _cluster.Within(returns ? 35 : 210, () => AllHave(key));
    }

    [Fact]
    public void A_rotation_does_not_wait_for_a_member_that_left()
    {
        var all = Form(3);
        all[2].Stop();
        var key = all[0].Rotate();
        _cluster.Within(30, () => AllHave(key));
    }

    [Fact]
    public void A_member_that_joins_during_a_rotation_does_not_go_ahead_of_those_that_know_who_is_absent()
    {
        var all = Form(2);
        all[1].Crash();
        _cluster.Run(20);
        var key = all[0].Rotate();
        var late = _cluster.Start(Defaults with { Keys = [_old] }, all[0]);
        _cluster.Run(100);
        Assert.Equal([_old, key], late.Keys.Accepted);
    }

    [Fact]
    public void A_member_that_left_and_returns_says_how_far_it_came_meanwhile()
    {
        var all = Form(2);
        var key = all[0].Rotate();
        _cluster.Run(18);
        all[1].Leave();
        _cluster.Run(10);
        all[1].Do(all[1].Member.Rejoin);
        _cluster.Within(5, () =>
            all[0].Parts.Keys.Uses is [{ Sending: 2 }]
            && all[0].Member.Snapshot.GetMetadata(all[1].Identity).Keys == all[1].Keys.Claim
        );
        Assert.True(AllHave(key));
    }

    [Fact]
    public void A_slow_disk_holds_up_the_rotation_and_not_the_member()
    {
        var all = Form(3);
        all[2].DiskSeconds = 60;
        var key = all[0].Rotate();
        _cluster.Run(59);
        Assert.Equal([all[2].Identity], all[0].Parts.Keys.Awaited);
        Assert.Equal((0, false), (all[0].Logged(TestLog.Suspected), all.Any(one => one.Keys.IsUsed)));
        Assert.Single(all[2].Process.Errands);
        _cluster.Within(120, () => AllHave(key));
    }

    [Fact]
    public void Keys_that_a_full_disk_did_not_take_are_saved_when_it_has_room()
    {
        var all = Form(2);
        all[1].IsDiskFull = true;
        var key = all[0].Rotate();
        _cluster.Run(200);
        Assert.Equal((true, 3), (AllHave(key), all[1].Logged(TestLog.KeyProviderFailed)));
        Assert.InRange(all[1].Process.Errands.Count, 4, 10);
        all[1].IsDiskFull = false;
        _cluster.Run(32);
        all[1].Start();
        _cluster.Within(2, () => _cluster.IsWhole);
    }

    [Fact]
    public void A_member_that_stops_saves_its_last_keys()
    {
        var one = Form(1)[0];
        SwimKey[] keys = [_old, one.Rotate(), one.Rotate()];
        one.Stop();
        _cluster.Within(1, () => !one.Member.IsSaving);
        Assert.Equal(keys, one.KeyFile);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void The_file_of_one_member_changes_the_keys_of_all(int lateSeconds)
    {
        var (all, key) = (Form(2), _cluster.DrawKey());

        // Also while it has left, and while a save is due again.
        all[0].IsDiskFull = true;
        all[0].Rotate();
        _cluster.Run(48);
        (all[0].KeyFile, all[0].IsDiskFull) = ([key], false);
        all[0].Do(all[0].Parts.Keys.ProviderChanged);
        all[0].Leave();
        _cluster.Run(lateSeconds);
        all[0].Do(all[0].Member.Rejoin);
        _cluster.Within(45, () => AllHave(key));
    }

    [Fact]
    public void What_others_write_to_a_shared_file_during_a_rotation_is_no_news()
    {
        var (all, key) = (Form(2), _cluster.DrawKey());
        all[1].KeyFile = [_old, key];
        all[1].Do(all[1].Parts.Keys.ProviderChanged);
        _cluster.Run(1);
        all[0].Do(() => all[0].Parts.Keys.Propose([key]));
        _cluster.Run(18);
        Assert.Empty(all[1].Process.Errands.OfType<ReadKeys>());
        _cluster.Run(60);
        Assert.True(AllHave(key));
        Assert.Single(all[1].Process.Errands.OfType<ReadKeys>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_that_is_missing_or_cannot_be_written_brings_no_old_key_back(bool isMissing)
    {
        var one = Form(1)[0];
        one.IsDiskFull = true;
        var key = one.Rotate();
        _cluster.Run(30);
        one.KeyFile = isMissing ? null : [_old];
        one.Do(one.Parts.Keys.ProviderChanged);
        _cluster.Run(60);
        Assert.Equal((true, isMissing ? 4 : 3), (AllHave(key), one.Logged(TestLog.KeyProviderFailed)));
    }

    [Fact]
    public void A_ring_that_cannot_be_read_is_logged_and_changes_nothing()
    {
        var one = Form(1)[0];
        one.SetState(KeyRing.StateKey, KeyRing.Encode([_cluster.DrawKey()], [_cluster.DrawKey()]));
        _cluster.Run(12);
        Assert.Equal((true, 1), (AllHave(_old), one.Logged(TestLog.KeysUnreadable)));
    }

    [Fact]
    public void A_rotation_ends_although_members_come_and_crash_without_end()
    {
        var first = Form(2)[0];

        for (var at = 0; at < 400; at += 15)
        {
            var brief = _cluster.Add(null, first);
            _cluster.After(at, () =>
            {
                (brief.KeyFile, brief.DiskSeconds) = ([first.Keys.Accepted[0]], 60);
                brief.Start();
            });
            _cluster.After(at + 2, brief.Crash);
        }

        var key = first.Rotate();
        Assert.InRange(_cluster.Within(335, () => first.HasOnly(key)), 300, 335);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_went_with_the_new_key_holds_up_nothing_and_can_return(bool hasCrashed)
    {
        var all = Form(4);

        // The last one never hears that the third has the ring, so it cannot continue by itself.
        all[2].DiskSeconds = 3;
        var key = all[0].Rotate();
        _cluster.After(1, hasCrashed ? all[3].Crash : () => _cluster.Split(all[3]));
        _cluster.Within(45, () => all[..3].All(one => one.HasOnly(key)));
        _cluster.Run(30);
        Assert.False(all[3].Keys.IsUsed);
        _cluster.After(0, hasCrashed ? () => all[3].Start() : _cluster.Network.Heal);
        _cluster.Within(90, () => _cluster.IsWhole && AllHave(key));
    }

    [Fact]
    public void A_member_that_went_with_the_new_key_can_return_with_a_later_ring()
    {
        var all = Form(4);
        var key = all[0].Rotate();
        _cluster.Run(1);
        _cluster.Split(all[3]);
        var installed = _cluster.DrawKey();
        all[3].Do(() => all[3].Parts.Keys.Propose([_old, key, installed]));
        _cluster.Within(45, () => all[..3].All(one => one.HasOnly(key)));

        _cluster.Network.Heal();

        _cluster.Within(90, () => _cluster.IsWhole && all.All(one => one.Keys.IsDone));
        Assert.All(all, one => Assert.Contains(installed, one.Keys.Accepted));
    }

    [Fact]
    public void A_file_that_is_touched_without_end_is_read()
    {
        var (one, key) = (Form(1)[0], _cluster.DrawKey());
        one.KeyFile = [key];

        for (var at = 0; at < 100; at++)
        {
            _cluster.After(at, () => one.Do(one.Parts.Keys.ProviderChanged));
        }

        _cluster.Within(60, () => AllHave(key));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_old_file_brings_no_retired_key_back_but_an_operator_can(bool hasRestarted)
    {
        var all = Form(2);
        var key = all[0].Rotate();
        _cluster.Run(30);
        var one = hasRestarted ? all[1].Start() : all[1];
        one.KeyFile = [_old];
        one.Do(one.Parts.Keys.ProviderChanged);
        _cluster.Run(60);
        Assert.True(AllHave(key));
        Assert.Equal([key], one.KeyFile);
        Assert.Contains(_old.Id, one.Hint(SwimHintKind.RetiredKey)!.Text);

        one.Do(() => one.Parts.Keys.Propose([_old]));
        _cluster.Within(30, () => AllHave(_old));
    }

    [Fact]
    public void All_know_who_cannot_save_keys_and_that_one_says_what_to_do()
    {
        var all = Form(2);
        all[1].IsDiskFull = true;
        all[1].Start();
        _cluster.Run(2);
        Assert.Equal([all[1].Identity], all[0].Parts.Keys.UnableToSave);
        all[0].Rotate();
        _cluster.Run(30);
        Assert.Contains("lock this member out", all[1].Hint(SwimHintKind.NotSaved)!.Text);

        all[1].IsDiskFull = false;
        _cluster.Run(35);
        Assert.Empty(all[0].Parts.Keys.UnableToSave);
        Assert.Empty(all[1].Hints);
    }

    [Fact]
    public void A_file_with_a_retired_key_and_a_new_one_brings_only_the_new_one()
    {
        var (one, key) = (Form(1)[0], _cluster.DrawKey());
        one.Rotate();
        _cluster.Run(30);
        one.KeyFile = [_old, key];
        one.Do(one.Parts.Keys.ProviderChanged);
        _cluster.Within(60, () => AllHave(key));
    }

    [Fact]
    public void The_retention_counts_from_the_last_crash_of_a_member()
    {
        var all = Form(2);
        all[1].Crash();
        _cluster.After(30, () => all[1].Start());
        _cluster.After(200, all[1].Crash);
        _cluster.Run(350);
        _cluster.Start(Defaults with { Keys = [_old] }, all[0]);
        _cluster.Run(2);
        all[0].Rotate();
        _cluster.Run(30);
        Assert.Equal([all[1].Identity], all[0].Parts.Keys.Awaited);
    }

    private static void AssertRefused(string words, Func<object> step) =>
        Assert.Contains(words, Assert.ThrowsAny<SystemException>(step).Message);

    private bool AllHave(SwimKey key) => _cluster.Running.All(one => one.HasOnly(key));

    private VirtualMachine[] Form(int size) =>
        _cluster.Form(size, Defaults with { KeyRetention = TimeSpan.FromMinutes(5) }, one =>
            one.KeyFile = [_old]
        );
}
