namespace Swim.Host.Tests;

/// <summary>R16.10: the check of a seed's ports on real sockets.</summary>
public sealed class SeedCheckTests : NodeTests
{
    [Fact]
    public async Task R16_10_A_running_seed_is_open_and_logs_nothing_and_a_stopped_one_is_closed()
    {
        var (asker, seed) = (Cluster.Start(), Cluster.Start());
        var (address, streams) = (seed.LocalEndPoint, Private.Read<NodeLoop>(seed, "_loop").Streams!);
        await Deadline.UntilAsync(() => asker.Life.CanServe && seed.Life.CanServe, () => "both have started");
        var entries = Cluster.Log.Entries().Count;

        Assert.Equal(SeedPorts.Open, await CheckAsync(asker, address));
        await Deadline.UntilAsync(
            () => streams.IsIdle() && streams.OpenConnections == 0,
            () => "the seed has closed the connection"
        );

        // The check lasts for a second, in which the other tests of this process may cause a long garbage collection.
        Assert.DoesNotContain(Cluster.Log.Entries().Skip(entries), entry => entry.Id != TestLog.RunsLate);

        await seed.DisposeAsync();
        Assert.Equal(SeedPorts.Closed, await CheckAsync(asker, address));
    }

    [Fact]
    public async Task R16_10_A_seed_is_silent_for_a_member_that_a_test_has_cut_off()
    {
        var (asker, seed) = (Cluster.Start(), Cluster.Start());
        asker.IsCutOff = true;

        Assert.Equal(SeedPorts.Silent, await CheckAsync(asker, seed.LocalEndPoint));
    }

    [Theory]
    [InlineData(true, "Closed")]
    [InlineData(false, "Open")]
    public async Task R16_10_A_seed_without_UDP_is_closed_if_a_sidecar_closes_the_connection(
        bool closes,
        string expected
    )
    {
        var (asker, seed) = (Cluster.Start(), Cluster.Start());
        var address = seed.LocalEndPoint;
        await seed.DisposeAsync();
        using var sidecar = new System.Net.Sockets.TcpListener(address);
        sidecar.Start();

        var ports = CheckAsync(asker, address);
        using var accepted = await sidecar.AcceptSocketAsync(Deadline.Token);

        if (closes)
        {
            accepted.Close();
        }

        Assert.Equal(expected, $"{await ports}");
    }

    private static Task<SeedPorts> CheckAsync(SwimNode asker, IPEndPoint seed)
    {
        var ports = new TaskCompletionSource<SeedPorts>(TaskCreationOptions.RunContinuationsAsynchronously);
        var judge = Private.Read<AssembledMember>(asker, "_parts").Member.Judge;
        Private
            .Read<NodeLoop>(asker, "_loop")
            .Post(() =>
                judge.CheckSeeds([NodeIdentity.Unknown(seed)], one =>
                    ports.SetResult(judge.PortsOf(one)!.Value)
                )
            );
        return ports.Task.WaitAsync(Deadline.Token);
    }
}
