namespace Swim.Host.Tests.Simulated;

/// <summary>R16.10: what a closed port proves.</summary>
public sealed class ClosedPortTests : PathTest
{
    [Theory]
    [InlineData("", true, 0.01)]
    [InlineData("", false, 0.1)]
    [InlineData(Rejected, true, 0.01)]
    [InlineData(Forwarded, true, 0.01)]
    public void R16_10_A_process_has_ended_if_its_port_is_closed_and_no_stream_says_otherwise(
        string how,
        bool hasTcp,
        double seconds
    )
    {
        var all = Cluster.Form(2, prepare: one => BlockUdp(one, how));
        var vacant = Cluster.Add();
        Cluster.Network.HasStreams = hasTcp;
        all[1].Crash();

        Assert.True(HasEnded(all[0], all[1].Identity, seconds));
        Assert.True(HasEnded(all[0], NodeIdentity.Unknown(vacant.EndPoint), seconds));
    }

    [Theory]
    [InlineData(Rejected, false)]
    [InlineData(Rejected, true)]
    [InlineData(Forwarded, false)]
    [InlineData(Forwarded, true)]
    public void R16_10_A_process_that_answers_over_a_stream_has_not_ended(string how, bool isSeed)
    {
        var all = Cluster.Form(2);
        BlockUdp(all[1], how);

        Assert.False(HasEnded(all[0], isSeed ? NodeIdentity.Unknown(all[1].EndPoint) : all[1].Identity));
    }

    [Fact]
    public void R16_10_Where_datagrams_do_not_pass_a_process_that_stalls_has_not_ended()
    {
        var all = Cluster.Form(3, prepare: one => one.ForwardsOnlyTcp = one.Number == 3);
        all[2].Process.Pause(5);

        Assert.False(HasEnded(all[0], all[2].Identity));
    }

    [Fact]
    public void R16_10_A_refused_connection_alone_is_no_end()
    {
        var all = Cluster.Form(2);
        all[1].RejectsTcp = true;

        Assert.False(HasEnded(all[0], all[1].Identity));
    }

    [Fact]
    public void R16_10_A_member_with_datagrams_does_not_take_one_without_for_ended_when_its_sidecar_dies()
    {
        var all = Cluster.Form(3, prepare: one => one.ForwardsOnlyTcp = one.Number == 3);
        all[2].Messages.AddPublication("topic");
        all[0].Messages.Subscribe("topic");
        Cluster.Run(10);

        all[2].KillSidecar();
        all[2].Process.Pause(2);
        Cluster.Run(1.9);

        Assert.Equal(Fate.Unknown, all[0].Messages.Logic.Closures.FateOf(all[2].Identity));
    }

    private bool HasEnded(VirtualMachine asker, NodeIdentity other, double seconds = 4)
    {
        var hasEnded = false;
        asker.Do(() => asker.Member.Judge.AwaitVacancy(other, () => hasEnded = true));
        Cluster.Run(seconds);
        return hasEnded;
    }
}
