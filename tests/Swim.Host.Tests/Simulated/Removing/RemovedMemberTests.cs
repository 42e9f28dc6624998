namespace Swim.Host.Tests.Simulated;

/// <summary>R23.1, R23.2: a member that an operator has removed is not asked or waited for, and one that is alive comes back.</summary>
public sealed class RemovedMemberTests
{
    private const int Removed = 43;
    private const int RemovedButRuns = 44;

    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Fact]
    public void A_removal_reaches_all_members_and_none_asks_the_member_again()
    {
        var all = FormAndCrashLast(4);
        Assert.NotEqual(0, DatagramsTo(all[3], 100));

        all[1].Remove(all[3]);
        _cluster.Run(2);

        Assert.All(all[..3], one => Assert.Equal((true, 1), (one.HasRemoved(all[3]), one.Logged(Removed))));
        Assert.Equal(0, DatagramsTo(all[3], 300));
    }

    [Fact]
    public void A_member_that_was_cut_off_during_the_removal_learns_it_later()
    {
        var all = FormAndCrashLast(4);
        _cluster.Split(all[2]);
        all[0].Remove(all[3]);
        _cluster.Run(200);
        _cluster.Network.Heal();

        _cluster.Within(90, () => all[2].HasRemoved(all[3]));
    }

    [Fact]
    public void A_removal_holds_at_a_member_that_has_known_only_an_earlier_process_at_the_address()
    {
        var all = FormAndCrashLast(4);
        _cluster.Split(all[2]);
        all[3].Start();
        _cluster.Run(20);
        all[3].Crash();
        _cluster.Run(100);
        _cluster.Network.Heal();
        _cluster.Within(90, () => _cluster.IsWhole);
        Assert.Equal(Standing.Unknown, all[2].Member.Snapshot.StandingOf(all[3].Identity));

        all[0].Remove(all[3]);

        _cluster.Within(2, () => all[2].HasRemoved(all[3]));
        Assert.Equal(0, DatagramsTo(all[3], 300));
    }

    [Fact]
    public void A_removal_of_a_generation_from_the_future_replaces_no_record()
    {
        var all = FormAndCrashLast(3);
        var removal = new MemberRemoval(new(all[2].EndPoint, all[2].Identity.Generation * 10), 0);

        all[0].SetState(MemberRemovals.KeyOf(removal.Identity), MemberRemovals.Encode([removal]).ToArray());
        _cluster.Run(2);

        Assert.Equal(Standing.Silent, all[1].Member.Snapshot.StandingOf(all[2].Identity));
    }

    [Fact]
    public void A_member_that_is_alive_comes_back_under_its_identity_and_the_removal_is_over()
    {
        var all = _cluster.Form(3);
        var identity = all[2].Identity;
        _cluster.Split(all[2]);
        _cluster.Run(40);
        all[0].Remove(all[2]);
        _cluster.Run(40);
        _cluster.Network.Heal();
        _cluster.Within(90, () => _cluster.IsWhole);
        _cluster.Run(10);

        Assert.Equal(identity, all[2].Identity);
        Assert.All(all[..2], one => Assert.Equal(1, one.Logged(RemovedButRuns)));

        all[2].Crash();
        _cluster.Within(40, () => _cluster.IsWhole);
        Assert.DoesNotContain(all[..2], one => one.HasRemoved(all[2]));
    }

    [Fact]
    public void A_removal_by_a_member_with_a_wrong_view_does_not_hold_at_the_next_outage()
    {
        var all = _cluster.Form(3);
        var removal = new MemberRemoval(all[2].Identity, all[2].Member.Instance.Incarnation);
        all[0].SetState(MemberRemovals.KeyOf(removal.Identity), MemberRemovals.Encode([removal]).ToArray());
        _cluster.Run(30);
        Assert.True(_cluster.IsWhole);

        all[2].Crash();
        _cluster.Within(40, () => _cluster.IsWhole);
        _cluster.Run(1);
        Assert.DoesNotContain(all[..2], one => one.HasRemoved(all[2]));
    }

    [Fact]
    public void A_new_process_at_the_address_joins_and_is_not_removed()
    {
        var all = FormAndCrashLast(3);
        all[0].Remove(all[2]);
        all[2].Start();
        _cluster.Within(5, () => _cluster.IsWhole);
        all[2].Crash();
        _cluster.Within(40, () => _cluster.IsWhole);

        Assert.Equal((false, 0), (all[0].HasRemoved(all[2]), all[0].Logged(RemovedButRuns)));
    }

    [Fact]
    public void Two_removals_that_are_written_to_one_key_at_once_both_hold()
    {
        var all = _cluster.Form(4, prepare: one =>
            one.EndPoint = one.Number == 4 ? IPEndPoint.Parse("10.0.1.2:7946") : one.EndPoint
        );
        Assert.Equal(MemberRemovals.KeyOf(all[2].Identity), MemberRemovals.KeyOf(all[3].Identity));
        Array.ForEach(all[2..], one => one.Crash());
        _cluster.Run(60);

        all[0].Remove(all[2]);
        all[1].Remove(all[3]);
        _cluster.Run(5);

        Assert.All(all[..2], one => Assert.All(all[2..], gone => Assert.True(one.HasRemoved(gone))));
    }

    [Fact]
    public void The_last_survivor_has_no_hint_and_an_empty_members_file_once_all_others_are_removed()
    {
        var all = _cluster.Form(3, Defaults with { MembersPath = "members" });
        _cluster.Run(5);
        _cluster.Split(all[2]);
        _cluster.Run(60);

        all[2].Remove(all[0]);
        _cluster.Run(6);
        Assert.False(all[2].Parts.Permit.MayTrustCache);
        Assert.Equal([all[1].EndPoint], MembersFile.Parse(all[2].MembersLines!).Members);

        all[2].Remove(all[1]);
        _cluster.Run(30);
        Assert.Empty(all[2].Hints);
        Assert.False(all[2].Parts.Contact.MayBeUnheard);
        Assert.Empty(MembersFile.Parse(all[2].MembersLines!).Members);
    }

    [Fact]
    public void A_seed_from_the_members_file_is_not_asked_after_its_removal_but_a_configured_one_is()
    {
        var all = _cluster.Form(4, Defaults with { MembersPath = "members" });
        _cluster.Run(5);
        all[1].Start();
        _cluster.Run(5);
        all[0].Crash();
        all[3].Crash();
        _cluster.Run(60);
        all[2].Remove(all[0]);
        all[2].Remove(all[3]);
        _cluster.Run(2);

        Assert.Equal(0, DatagramsTo(all[3], 200));
        Assert.NotEqual(0, DatagramsTo(all[0], 200));
    }

    [Fact]
    public void A_rotation_of_keys_does_not_wait_for_a_removed_member()
    {
        var all = FormAndCrashLast(3, Defaults with { Keys = [_cluster.DrawKey()] });
        var key = all[0].Rotate();
        _cluster.Run(100);
        Assert.Equal([all[2].Identity], all[1].Parts.Keys.Awaited);

        all[0].Remove(all[2]);
        _cluster.Within(40, () => all[..2].All(one => one.HasOnly(key)));
    }

    [Fact]
    public void The_metric_counts_a_removed_member_as_left()
    {
        var all = FormAndCrashLast(2);
        all[0].Remove(all[1]);
        var name = Guid.NewGuid().ToString();
        using var collected = new Collected(name);
        using var telemetry = new NodeTelemetry(collected, name, TimeProvider.System);

        telemetry.Observe(
            () => all[0].Member.Snapshot,
            () => 0,
            () => 0,
            () => [],
            () => true,
            SwimSnapshotExtensions.IsRemoved
        );

        Assert.Equal(1, collected.Of("swim.members", ("swim.member.status", "left")));
        Assert.Equal(0, collected.Of("swim.members", ("swim.member.status", "down")));
    }

    [Fact]
    public void A_name_means_the_member_that_is_down_and_not_its_replacement()
    {
        var all = FormAndCrashLast(3, Defaults with { Name = "web" });
        all[0].Do(() => all[0].Parts.Removed.Remove("web"));

        Assert.True(all[0].HasRemoved(all[2]));
    }

    [Theory]
    [InlineData("web", "Several members that are down have the name web: 10.0.0.")]
    [InlineData("10.0.0.2", "10.0.0.2 is alive")]
    [InlineData("10.0.0.1:7946", "cannot remove itself")]
    [InlineData("10.0.0.9", "no member with the name or address")]
    [InlineData("db", "These are down: 10.0.0.")]
    public void A_removal_is_refused_unless_it_names_one_member_that_is_down(string member, string reason)
    {
        var all = _cluster.Form(4, Defaults with { Name = "web" });
        Array.ForEach(all[2..], one => one.Crash());
        _cluster.Run(60);

        Assert.Contains(
            reason,
            Assert.ThrowsAny<SystemException>(() => all[0].Parts.Removed.Remove(member)).Message
        );
        Assert.Equal(0, all[0].Member.Snapshot.StateCount);
    }

    [Fact]
    public void A_value_with_any_bytes_or_too_many_removals_is_read_within_its_bound()
    {
        var one = _cluster.Start();
        var key = MemberRemovals.KeyOf(one.Identity);

        foreach (var length in new[] { 1, 27, 29, 60_000 })
        {
            var bytes = new byte[length];
            _cluster.Random.NextBytes(bytes);
            one.SetState(key, bytes);
            _cluster.Run(1);
            Assert.InRange(MemberRemovals.Read(one.Member.Snapshot, key).Count, 0, MemberRemovals.MaxPerKey);
        }
    }

    private VirtualMachine[] FormAndCrashLast(int size, SwimNodeOptions? options = null)
    {
        var all = _cluster.Form(size, options);
        all[^1].Crash();
        _cluster.Run(40);
        return all;
    }

    private int DatagramsTo(VirtualMachine receiver, double seconds)
    {
        var count = 0;
        _cluster.Tap = (_, to, _) => count += to == receiver ? 1 : 0;
        _cluster.Run(seconds);
        return count;
    }
}
