namespace Swim.Host.Tests.Simulated.Sharing;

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

    private static bool Knows(VirtualMachine stopping, VirtualMachine newcomer) =>
        stopping.Member.IsActive(newcomer.Identity)
        && stopping.Member.Snapshot.HasMetadataOf(newcomer.Identity);
}
