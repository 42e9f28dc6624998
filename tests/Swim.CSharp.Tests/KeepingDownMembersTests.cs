namespace Swim.CSharp.Tests;

public sealed class KeepingDownMembersTests
{
    public static TheoryData<TimeSpan> Never => [Timeout.InfiniteTimeSpan, TimeSpan.MaxValue];

    [Theory]
    [MemberData(nameof(Never))]
    public void R3_2_a_Down_record_that_stays_for_ever_gets_no_timer_and_replays(TimeSpan never)
    {
        var config = SwimConfig.Lan() with { RemoveDownAfter = never, PeriodicAnnounceToDown = null };
        var recorded = new RecordedCluster<NodeIdentity>(NodeIdentityCodec.Instance);
        var node = recorded.Add(new(At(1), config, NodeIdentityCodec.Instance, 7), 7);

        node.Instance.ApplyMany([Down(At(2))], disseminate: false, node);
        recorded.Cluster.Run(TimeSpan.FromDays(1000).TotalSeconds);

        Assert.Equal([Down(At(2))], node.Instance.MembershipState);
        recorded.AssertReplays();
    }
}
