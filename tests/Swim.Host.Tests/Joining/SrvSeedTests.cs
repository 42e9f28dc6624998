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
            ("legacy.example.org", 17946),
        ];
        _names.Hosts["a.example.org"] = IPAddress.Parse("10.0.0.1");
        _names.Hosts["legacy.example.org"] = IPAddress.Parse("10.0.0.2");

        var found = await _names.ResolveAsync(Service);

        Assert.Equal(
            ["10.0.0.1:7946", "10.0.0.2:17946"],
            found.EndPoints.Select(endPoint => endPoint.ToString()).Order()
        );
        Assert.Equal(
            [new(SeedAddress.Parse("silent.example.org:1"), IsMissing: false, "no name server answers")],
            found.Unresolved
        );
    }

    [Fact]
    public async Task A_name_without_records_is_logged_and_joined_once_it_has_some()
    {
        await using var cluster = new TestCluster();
        var node = cluster.Start(Options);
        var entries = await cluster.Log.UntilAsync(TestLog.SeedMissingYet, 1, "there are no records");
        Assert.Equal($"Seed {Service} cannot be resolved yet: it has no SRV records", entries[0].Message);

        var late = cluster.Start();
        _names.Hosts["late.example.org"] = IPAddress.Loopback;
        _names.Services[Service] = [("late.example.org", late.LocalEndPoint.Port)];
        await node.SeesAsync(late);
    }

    [Fact]
    public async Task R17_12_Targets_whose_lookups_fail_keep_a_member_from_founding()
    {
        await using var cluster = new TestCluster();
        var node = cluster.Start(Options);
        _names.Hosts["own.example.org"] = IPAddress.Loopback;
        (string, int) own = ("own.example.org", node.LocalEndPoint.Port);
        _names.Services[Service] = [own, ("a.failing.org", 7946), ("b.failing.org", 7946)];

        var wait = await node.HintAsync(SwimHintKind.NotAdmitted);
        Assert.Contains("a.failing.org:7946", wait.Text);
        Assert.Contains("b.failing.org:7946", wait.Text);
        Assert.True(node.IsJoining);

        _names.Services[Service] = [own];
        await node.WaitWhileJoiningAsync(Deadline.Token).Within("it founds a cluster");
    }

    [Fact]
    public async Task A_member_joins_through_the_only_target_that_resolves()
    {
        await using var cluster = new TestCluster();
        var running = cluster.Start();
        _names.Hosts["a.example.org"] = IPAddress.Loopback;
        _names.Services[Service] =
        [
            ("failing.example.org", 7946),
            ("gone.example.org", 7946),
            ("a.example.org", running.LocalEndPoint.Port),
        ];

        var node = cluster.Start(Options);
        await node.WaitWhileJoiningAsync(Deadline.Token).Within("it joins");
        await node.SeesAsync(running);
        await cluster.Log.UntilAsync(TestLog.SeedUnresolved, 1, "the target that fails is logged");
        var entries = await cluster.Log.UntilAsync(TestLog.SeedMissingYet, 1, "the missing target is logged");
        Assert.Equal(
            "Seed gone.example.org:7946 cannot be resolved yet: it has no address",
            entries[0].Message
        );
    }
}
