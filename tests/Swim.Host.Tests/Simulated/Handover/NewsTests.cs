namespace Swim.Host.Tests.Simulated;

/// <summary>R17.9: what a member learns after its leave, while its application still stops.</summary>
public sealed class NewsTests
{
    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Fact]
    public void R17_9_a_stopping_member_learns_of_a_newcomer_and_its_tags_and_its_recording_replays()
    {
        var all = _cluster.Form(3, Defaults with { RecordingPath = "recording" });
        all[2].Process.Stop(finishSeconds: 10);
        _cluster.Run(1);

        var newcomer = _cluster.Start(Defaults, all[0]);
        newcomer.Tag(("role", "web"));

        _cluster.Within(2, () => Knows(all[2], newcomer));
        Assert.True(all[2].Member.Snapshot.HasLeft);
        Assert.False(newcomer.Member.IsActive(all[2].Identity));
        ReplayedNode.Of(new MemoryStream(all[2].Process.Recording.ToArray()));
    }

    // After 40 seconds its leave is no longer recent, so the others know of it only from its questions.
    [Theory]
    [InlineData(0)]
    [InlineData(40)]
    public void R17_9_a_stopping_member_stays_informed_while_all_others_are_replaced(int secondsSinceLeave)
    {
        var all = _cluster.Form(2);
        all[1].Process.Stop(finishSeconds: secondsSinceLeave + 20);
        _cluster.Run(secondsSinceLeave);
        var serving = all[0];

        for (var round = 0; round < 4; round++)
        {
            _cluster.Run(1);
            var next = _cluster.Start(Defaults, serving);
            next.Tag(("role", "web"));
            _cluster.Run(0.1);
            serving.Process.Stop(finishSeconds: 0);
            serving = next;
        }

        _cluster.Within(2, () => Knows(all[1], serving));
    }

    [Fact]
    public void R17_9_a_member_that_stops_as_soon_as_it_has_rejoined_gets_the_tags_of_the_members_that_it_meets()
    {
        var all = _cluster.Form(2);
        _cluster.Split(all[1]);
        var newcomer = _cluster.Start(Defaults, all[0]);
        newcomer.Tag(("role", "web"));
        _cluster.Run(20);
        _cluster.Network.Heal();

        // Gossip can bring a record long before a sync brings the metadata.
        var member = all[1].Member;
        member.Instance.ApplyMany([newcomer.Member.Instance.OwnRecord], disseminate: false, member.Runtime);
        Assert.False(Knows(all[1], newcomer));

        all[1].Process.Stop(finishSeconds: 10);

        _cluster.Within(2, () => Knows(all[1], newcomer));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(5, SharedItem.MaxLength)]
    [InlineData(900, 10)]
    public void R17_9_a_stopping_member_gets_values_removals_and_events_and_does_not_hand_them_back(
        int count,
        int size
    )
    {
        _cluster.ChecksSteps = count < 10;
        var all = _cluster.Form(2, Defaults with { RecordingPath = "recording" });
        all[0].SetState("switch", 1);
        _cluster.Run(1);
        all[1].Process.Stop(finishSeconds: 5);
        _cluster.Run(2);

        all[0].Do(() => all[0].Parts.Lifetimes.Remove("switch"));
        all[0].Do(() => all[0].Member.Writes.Publish("halt", new byte[size]));
        Enumerable.Range(0, count).ToList().ForEach(key => all[0].SetState($"{key}", new byte[size]));

        _cluster.Within(1, () => all[1].Member.Snapshot.Data.Digest == all[0].Member.Snapshot.Data.Digest);
        Assert.Equal(size, Assert.Single(all[1].Process.Published).Payload.Length);
        all[0].IsUnplugged = true;
        _cluster.Within(6, () => !all[1].IsRunning);
        Assert.Equal(0, all[1].Logged(TestLog.DataNotHandedOver));
        ReplayedNode.Of(new MemoryStream(all[1].Process.Recording.ToArray()));
    }

    [Fact]
    public void R17_9_a_member_that_stops_while_it_is_cut_off_meets_the_others_when_the_network_heals()
    {
        var all = _cluster.Form(3);
        _cluster.Split(all[0]);
        _cluster.Run(20);
        all[0].Process.Stop(finishSeconds: 20);
        _cluster.Run(5);
        all[1].SetState("key", 1);

        _cluster.Network.Heal();

        _cluster.Within(1, () =>
            all[0].Sees(all[1], all[2]) && all[0].Member.Snapshot.TryGetState("key", out _)
        );
    }

    private static bool Knows(VirtualMachine stopping, VirtualMachine newcomer) =>
        stopping.Member.IsActive(newcomer.Identity)
        && stopping.Member.Snapshot.HasMetadataOf(newcomer.Identity);
}
