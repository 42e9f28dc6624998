namespace Swim.Host.Tests.Simulated;

/// <summary>R16.4: a seed that restarts joins the cluster that finds it, and does not found another.</summary>
public sealed class ReverseJoinTests
{
    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Theory]
    [InlineData(2, true, false)]
    [InlineData(3, true, false)]
    [InlineData(3, false, false)]
    [InlineData(8, true, false)]
    [InlineData(3, true, true)]
    public void R16_4_The_only_seed_gets_no_event_again_after_its_restart(
        int size,
        bool leaves,
        bool isTcpOnly
    )
    {
        _cluster.BlocksDatagrams = isTcpOnly;
        var all = _cluster.Form(size);
        var seed = all[0];
        all[1].Publish("restart");
        _cluster.Within(20, () => NamesAt(seed) is ["restart"]);
        _cluster.Run(3);

        if (leaves)
        {
            seed.Stop();
            _cluster.Run(0.1);
        }

        seed.Start();
        _cluster.Within(30, () => _cluster.IsWhole);
        _cluster.Run(10);
        all[1].Publish("later");
        _cluster.Run(20);
        Assert.Equal(["later"], NamesAt(seed));
    }

    [Fact]
    public void The_founder_gets_what_a_newcomer_published_while_it_joined()
    {
        var founder = _cluster.Start();
        _cluster.Run(5);
        _cluster.Start(null, founder).Publish("hello");
        _cluster.Run(5);
        Assert.Equal(["hello"], NamesAt(founder));
    }

    [Fact]
    public void An_older_member_that_gets_no_announce_is_let_in_after_three_attempts()
    {
        var seed = _cluster.Add();
        var older = _cluster.Start();
        _cluster.Run(5);
        seed.Start();
        _cluster.Split(older);
        var announce = RawPacket.Encode(Header(MessageKind.Announce, older.Identity, seed.Identity));

        for (var attempt = 1; attempt <= 4; attempt++)
        {
            seed.Receive(announce, older);
            seed.Receive(announce, older);
            Assert.Equal(attempt == 4, seed.Sees(older));
            _cluster.Run(0.3);
        }
    }

    private static string[] NamesAt(VirtualMachine machine) =>
        [.. machine.Process.Published.Where(one => !one.IsGap).Select(one => one.Name)];
}
