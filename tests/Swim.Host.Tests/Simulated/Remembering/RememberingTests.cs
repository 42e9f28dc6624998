namespace Swim.Host.Tests.Simulated;

/// <summary>The members file, on disks that are full or slow.</summary>
public sealed class RememberingTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly SwimNodeOptions _options = Defaults with { MembersPath = "members" };

    [Fact]
    public void A_member_that_lost_all_others_and_was_killed_finds_them_again_without_seeds()
    {
        var all = _cluster.Form(3, _options);
        _cluster.Run(5);
        _cluster.Split(all[0]);
        _cluster.Run(60);
        Assert.True(all[0].Sees());
        Assert.InRange(all[0].Process.Errands.Count, 2, 3);
        _cluster.Network.Heal();
        all[0].Start();
        _cluster.Within(0.1, () => all[0].Sees(all[1..]));
    }

    [Fact]
    public void Thirty_two_members_are_remembered_and_one_that_left_is_replaced()
    {
        var all = _cluster.Form(35, _options);
        _cluster.Run(5);
        var before = File(all[0]).Members;
        all.Single(one => one.EndPoint.Equals(before[0])).Stop();
        _cluster.Run(7);
        Assert.Equal(before.Skip(1), File(all[0]).Members.SkipLast(1));
        Assert.Equal(32, before.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public void A_clock_that_was_set_back_makes_no_older_identity(int seconds)
    {
        var one = _cluster.Start(_options);
        var before = one.Identity.Generation;
        _cluster.Run(1);
        one.ClockError = TimeSpan.FromSeconds(-seconds);
        one.Start();
        _cluster.Run(1);
        Assert.Equal((before + 1, before + 1), (one.Identity.Generation, File(one).Generation));
    }

    [Fact]
    public void A_full_disk_is_logged_once_and_tried_until_it_has_room()
    {
        var one = _cluster.Form(2, _options, machine => machine.IsDiskFull = true)[0];
        _cluster.Run(60);
        one.IsDiskFull = false;
        _cluster.Run(6);
        Assert.Equal((1, 1), (File(one).Members.Count, one.Logged(TestLog.MembersNotSaved)));
    }

    [Fact]
    public void The_hint_about_a_full_disk_ends_also_if_the_failed_change_was_undone()
    {
        var all = _cluster.Form(3, _options);
        _cluster.Within(10, () => File(all[0]).Members.Count == 2);
        all[0].IsDiskFull = true;
        all[2].Stop();
        _cluster.Within(30, () => all[0].Hint(SwimHintKind.NotSaved) is not null);
        all[2].Start();
        _cluster.Within(10, () => all[0].Member.Snapshot.Members.Count == 2);

        all[0].IsDiskFull = false;

        _cluster.Within(30, () => all[0].Hint(SwimHintKind.NotSaved) is null);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void A_member_that_stops_saves_what_it_knew_last_with_one_write_at_a_time(int diskSeconds)
    {
        var one = _cluster.Form(3, _options, machine => machine.DiskSeconds = diskSeconds)[0];
        _cluster.Run(diskSeconds / 2);
        Assert.Single(one.Process.Errands);
        one.Stop();
        _cluster.Within(61, () => !one.Member.IsSaving);
        Assert.Equal(2, File(one).Members.Count);
    }

    private static MembersFile File(VirtualMachine at) => MembersFile.Parse(at.MembersLines!);
}
