namespace Swim.Host.Tests;

/// <summary>A member that listens at all addresses is known by the one that others can reach.</summary>
public sealed class OwnAddressTests : NodeTests
{
    /// <summary>Behind an address, S marks the route to the seeds, R the default route, and D the bridge of Docker.</summary>
    [Theory]
    [InlineData("172.32.0.1 172.16.0.1", null, "172.16.0.1")]
    [InlineData("172.15.0.1 172.31.255.255", null, "172.31.255.255")]
    [InlineData("192.169.1.2 192.168.1.2 203.0.113.9R", null, "192.168.1.2")]
    [InlineData("172.17.0.1D 203.0.113.9", null, "203.0.113.9")]
    [InlineData("10.0.0.5 10.0.2.5R", null, "10.0.2.5")]
    [InlineData("10.0.0.5R fd00::5S", null, "fd00::5")]
    [InlineData("10.0.0.5 10.0.0.5", null, "10.0.0.5")]
    [InlineData("169.254.7.7 fe80::7", null, "127.0.0.1")]
    [InlineData("2001:db8::5 fd00::5", null, "fd00::5")]
    [InlineData("fd00::5 203.0.113.9", null, "203.0.113.9")]
    [InlineData("10.0.0.5S 10.0.2.5", "10.0.2.0/24", "10.0.2.5")]
    [InlineData("10.0.0.5S 10.0.2.5", "eth2", "10.0.2.5")]
    [InlineData("10.0.0.5", "fd00::9", "fd00::9")]
    public void The_best_address_is_advertised_and_its_family_listened_to(
        string machine,
        string? advertise,
        string expected
    )
    {
        var (bind, advertised) = Choose(machine, advertise);
        var hasIPv6 = expected.Contains(':') || (expected == "127.0.0.1" && Socket.OSSupportsIPv6);
        Assert.Equal((expected, hasIPv6 ? "::" : "0.0.0.0"), ($"{advertised.Address}", $"{bind.Address}"));
    }

    [Theory]
    [InlineData(":1", null, "several addresses: 10.0.0.5 (eth1), 10.0.2.5 (eth2)")]
    [InlineData(":1", "eht1", "10.0.0.5 (eth1)")]
    [InlineData(":1", "010.0.2.0/24", "must be ADDRESS")]
    [InlineData("127.0.0.1:1", "eth1", "needs 0.0.0.0:1")]
    [InlineData("10.0.0.5:1", "fd00::5", "[::]:1")]
    public void What_only_the_user_can_tell_is_asked_for(string bind, string? advertise, string advice) =>
        Assert.Contains(
            advice,
            Assert.Throws<ArgumentException>(() => Choose("10.0.0.5 10.0.2.5", advertise, bind)).Message
        );

    [Fact]
    public void The_system_tells_from_where_it_reaches_a_seed() =>
        Assert.Equal(
            IPAddress.Loopback,
            Assert.Single(MachineAddresses.List([IPAddress.Loopback]), own => own.ReachesSeeds).Address
        );

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public async Task Datagrams_leave_from_the_advertised_address(string any)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Other systems choose the source.");
        Needs.Addresses(any, "127.0.0.7");
        using var seed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var node = Cluster.Start(
            TestCluster.Options with
            {
                BindEndPoint = new(IPAddress.Parse(any), 0),
                AdvertiseEndPoint = IPEndPoint.Parse("127.0.0.7:0"),
                Seeds = [SeedAddress.Parse($"{seed.Client.LocalEndPoint}")],
            }
        );
        Assert.Equal(node.Identity.EndPoint, (await seed.ReceiveAsync(Deadline.Token)).RemoteEndPoint);
    }

    private static (IPEndPoint, IPEndPoint) Choose(string machine, string? advertise, string bind = ":7946")
    {
        var all = $"127.0.0.1 {machine}"
            .Split(' ')
            .Select(
                (text, index) =>
                    new OwnAddress(
                        IPAddress.Parse(text.TrimEnd('S', 'R', 'D')),
                        text[^1] == 'D' ? "docker0" : $"eth{index}",
                        text[^1] == 'S',
                        text[^1] == 'R'
                    )
            );
        return MachineAddresses.Choose(
            new SwimOptions { Bind = bind, Advertise = advertise }.ToNodeOptions() with
            {
                ListAddresses = _ => [.. all],
            }
        );
    }
}
