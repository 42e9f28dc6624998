namespace Swim.Host.Tests.Simulated;

/// <summary>R16.9: what follows from a stream that could not be connected, where no stream of datagrams takes its place.</summary>
public sealed class FailedStreamTests : PathTest
{
    private const int Unreachable = 50;

    public FailedStreamTests() => Cluster.NeedTcp();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R16_9_A_long_value_arrives_within_seconds_after_TCP_passes(bool isRefused)
    {
        var all = Cluster.Form(2);
        var next = all[1];
        (next.RejectsTcp, Cluster.Network.HasStreams) = (isRefused, isRefused);

        // After the join, a long value travels only over a stream.
        all[0].SetState("long", new byte[2000]);
        Cluster.Run(6);
        Assert.False(Has(next, "long"));

        (next.RejectsTcp, Cluster.Network.HasStreams) = (false, true);

        Cluster.Within(5, () => Has(next, "long"));
    }

    [Fact]
    public void R16_9_The_pause_doubles_up_to_a_second_and_a_failure_is_logged_once_a_minute()
    {
        var all = Cluster.Form(2);
        all[1].RejectsTcp = true;

        Assert.InRange(DialsWhileSyncing(all, seconds: 1), 6, 8);
        Assert.InRange(DialsWhileSyncing(all, seconds: 58), 56, 59);
        Assert.Contains($"{all[1].EndPoint}", Assert.Single(all[0].Process.Log.Entries(Unreachable)).Message);

        DialsWhileSyncing(all, seconds: 3);
        Assert.Equal(2, all[0].Logged(Unreachable));
    }

    [Theory]
    [InlineData("stream")]
    [InlineData("channel")]
    [InlineData("restart")]
    public void R16_9_Any_success_ends_the_pause(string success)
    {
        var all = Cluster.Form(2);
        all[0].Messages.Subscribe("name");
        all[1].Messages.AddPublication("other");
        Cluster.Run(2);
        all[1].RejectsTcp = true;
        DialsWhileSyncing(all, seconds: 1.5);
        all[1].RejectsTcp = false;
        Assert.Equal(0, DialsWhileSyncing(all, seconds: 0.01));

        Action succeed = success switch
        {
            "stream" => () => Sync(all[1], all[0]),
            "channel" => () => all[1].Messages.Send(all[0].Identity, "name", [1]),
            _ => () => all[1].Start(),
        };
        succeed();
        Cluster.Run(0.1);

        Assert.NotEqual(0, DialsWhileSyncing(all, seconds: 0.01));
    }

    [Fact]
    public void R16_9_A_sync_continues_by_datagrams_after_a_probe_period()
    {
        var all = Cluster.Form(2);
        Cluster.Network.HasStreams = false;
        Sync(all[0], all[1]);

        Cluster.Run(Defaults.Config.ProbePeriod.TotalSeconds + 0.01);

        Assert.False(all[0].Member.Snapshot.TryGetSyncPeer(out _));
    }

    [Fact]
    public void R16_9_The_failure_of_a_new_process_at_the_address_is_logged_too()
    {
        var all = Cluster.Form(2);
        all[1].RejectsTcp = true;
        DialsWhileSyncing(all, seconds: 1);

        all[1].Start();
        Cluster.Within(5, () => Cluster.IsWhole);
        DialsWhileSyncing(all, seconds: 1);

        Assert.Equal(2, all[0].Logged(Unreachable));
    }

    [Fact]
    public void R16_9_A_seed_at_which_no_member_runs_is_not_logged()
    {
        var first = Cluster.Start(null, Cluster.Add());
        Cluster.Run(10);

        Assert.NotEqual(0, Frames(StreamPurpose.Announce, first));
        Assert.Equal(0, first.Logged(Unreachable));
    }

    [Fact]
    public void R16_9_Only_so_many_paths_are_remembered()
    {
        var table = new PathTable();
        var all = Enumerable
            .Range(1, PathTable.MaxPaths + 1)
            .Select(port => new NodeIdentity(new IPEndPoint(IPAddress.Loopback, port), 1))
            .ToList();

        all.ForEach(one => table.FindOrAdd(one));

        Assert.Equal([all[0]], all.FindAll(one => table.Find(one) is null));
    }

    private static void Sync(VirtualMachine from, VirtualMachine to) =>
        from.Do(() => from.Member.Instance.SyncWith(to.Identity, from.Member.Runtime));

    /// <summary>The first member begins a sync every 5 ms. Returns how many of those went to the transport.</summary>
    private int DialsWhileSyncing(VirtualMachine[] all, double seconds)
    {
        var before = Frames(StreamPurpose.Exchange, all[0]);

        for (var end = Cluster.Seconds + seconds; Cluster.Seconds < end; Cluster.Run(0.005))
        {
            Sync(all[0], all[1]);
        }

        return Frames(StreamPurpose.Exchange, all[0]) - before;
    }
}
