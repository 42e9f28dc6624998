namespace Swim.Host.Tests;

/// <summary>One name stands for members at any hosts and ports, by its SRV records.</summary>
[Trait("Tier", "Long")]
public sealed class SrvSeedTests : IDisposable
{
    private const string Service = "_swim._udp.example.org";

    private readonly LoopbackNameServer _names = new();

    public void Dispose() => _names.Dispose();

    private SwimNodeOptions Options =>
        TestCluster.Options with
        {
            Seeds = [SeedAddress.Parse(Service)],
            NameServer = _names.EndPoint,
        };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_record_is_a_host_and_a_port_and_a_silent_one_costs_no_other(
        bool addressesComeAlong
    )
    {
        _names.SendsAddressesAlong = addressesComeAlong;
        _names.Services[Service] =
        [
            ("a.example.org", 7946),
            ("silent.example.org", 1),
            ("b.example.org", 17946),
        ];
        _names.Hosts["a.example.org"] = IPAddress.Parse("10.0.0.1");
        _names.Hosts["b.example.org"] = IPAddress.Parse("10.0.0.2");

        var endPoints = await SrvRecords.ResolveAsync(Service, _names.EndPoint, Deadline.Token);

        Assert.Equal(
            ["10.0.0.1:7946", "10.0.0.2:17946"],
            endPoints.Select(endPoint => endPoint.ToString()).Order()
        );
    }

    [Fact]
    public async Task A_name_without_records_is_logged_and_joined_once_it_has_some()
    {
        await using var cluster = new TestCluster();
        var node = cluster.Start(Options);
        var entries = await cluster.Log.UntilAsync(TestLog.SeedUnresolved, 1, "there are no records");
        Assert.Equal($"Seed {Service} cannot be resolved: it has no SRV records", entries[0].Message);

        var late = cluster.Start();
        _names.Hosts["late.example.org"] = IPAddress.Loopback;
        _names.Services[Service] = [("late.example.org", late.LocalEndPoint.Port)];
        await node.SeesAsync(late);
    }

    [Fact]
    public async Task A_host_without_an_address_is_named()
    {
        _names.Services[Service] = [("gone.example.org", 7946)];
        var failure = await FailureAsync(_names.EndPoint);
        Assert.Equal(SocketError.NoData, failure.SocketErrorCode);
        Assert.Contains("gone.example.org", failure.Message);
    }

    /// <summary>The port is that of a socket that was closed.</summary>
    [Fact]
    public async Task A_name_server_that_does_not_run_is_a_failure_of_the_lookup_only()
    {
        var stopped = new LoopbackNameServer();
        var endPoint = stopped.EndPoint;
        stopped.Dispose();
        Assert.Contains("name server", (await FailureAsync(endPoint)).Message);
    }

    [Fact]
    public async Task A_refusal_is_not_taken_for_a_lack_of_records() =>
        Assert.Contains(
            "answers Refused",
            (
                await Assert.ThrowsAsync<SocketException>(() =>
                    SrvRecords.ResolveAsync("_swim._udp.refused.org", _names.EndPoint, Deadline.Token)
                )
            ).Message
        );

    private static Task<SocketException> FailureAsync(IPEndPoint nameServer) =>
        Assert.ThrowsAsync<SocketException>(() =>
            SrvRecords.ResolveAsync(Service, nameServer, Deadline.Token)
        );
}
