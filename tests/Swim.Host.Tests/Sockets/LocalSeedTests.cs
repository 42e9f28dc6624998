namespace Swim.Host.Tests;

/// <summary>Which address a member advertises if its seed is an address of its own machine. The default route leaves by eth0, and older addresses come first.</summary>
public sealed class LocalSeedTests
{
    [Theory]
    [InlineData("eth0=10.9.0.1/24 eth0=10.9.0.100/32", "10.9.0.100", "10.9.0.1")]
    [InlineData("eth0=10.9.0.1/24 eth0=10.9.0.100/24", "10.9.0.100", "10.9.0.1")]
    [InlineData("eth0=10.9.0.1/24 eth1=10.8.0.1/24 eth1=10.8.0.100/32", "10.8.0.100", "10.8.0.1")]
    [InlineData("eth0=10.9.0.1/32 eth0=10.7.0.100/32", "10.7.0.100", "10.9.0.1")]
    [InlineData("eth0=fd00::1/64 eth0=fd00::100/64", "fd00::100", "fd00::1")]
    [InlineData("eth0=fe80::1/64 eth0=fd00::1/64 eth0=fd00::100/128", "fd00::100", "fd00::1")]
    [InlineData("lo=127.0.0.1/8 lo=10.9.0.100/32 eth0=10.9.0.1/24", "10.9.0.100", "10.9.0.1")]
    [InlineData("lo=127.0.0.1/8 lo=10.9.0.100/32 eth0=198.51.100.1/24", "10.9.0.100", "198.51.100.1")]
    [InlineData("eth0=10.9.0.1/24", "10.9.0.100", "10.9.0.1")]
    public void A_floating_address_is_not_advertised(string machine, string seed, string advertised) =>
        Assert.Equal(advertised, Choose(machine, seed));

    [Theory]
    [InlineData("eth0=10.9.0.1/24 eth1=10.8.0.1/24", "10.8.0.1")]
    [InlineData("eth0=10.9.0.1/16 eth1=10.9.5.1/24", "10.9.5.1")]
    [InlineData("eth0=10.9.0.1/24 eth0=10.8.0.1/24", "10.8.0.1")]
    [InlineData("eth0=10.9.0.1/24 eth1=10.9.0.2/24", "10.9.0.2")]
    [InlineData("eth0=10.9.0.1/8 tunnel=10.8.0.1/32", "10.8.0.1")]
    [InlineData("eth0=10.9.0.1/24 eth0=2001:db8::5/128 eth0=fd00::9/64", "2001:db8::5")]
    [InlineData("eth0=fd00::1/64 eth0=fd00::2/64", "fd00::1")]
    public void The_own_address_of_a_second_network_is_advertised(string machine, string seed) =>
        Assert.Equal(seed, Choose(machine, seed));

    [Theory]
    [InlineData("eth0=fd00::1/64 eth0=fd00::100/64", "fd00::6", "fd00::100", "fd00::1")]
    [InlineData("lo=127.0.0.1/8 lo=10.255.0.1/32 eth0=10.9.0.1/31", "10.255.0.2", "10.255.0.1", "10.255.0.1")]
    public void The_route_to_another_machine_names_the_oldest_address_of_its_network(
        string machine,
        string seed,
        string source,
        string advertised
    ) => Assert.Equal(advertised, Choose(machine, seed, source));

    /// <param name="source">The address from which the system sends to the seed; null for the seed itself, as with a local route.</param>
    private static string Choose(string machine, string seed, string? source = null)
    {
        var listed = Array.ConvertAll(machine.Split(' '), text =>
            text.Split('=', '/') is [var name, var address, var bits]
                ? new OwnAddress(
                    IPAddress.Parse(address),
                    name,
                    PrefixLength: byte.Parse(bits, null),
                    IsOnLoopback: name == "lo"
                )
                : throw new FormatException(text)
        );
        var options = new SwimNodeOptions
        {
            BindEndPoint = new(IPAddress.IPv6Any, 7946),
            Seeds = [SeedAddress.Parse($"{new IPEndPoint(IPAddress.Parse(seed), 7946)}")],
            ListAddresses = seeds =>
                MachineAddresses.List(listed, seeds, to =>
                    $"{to}" == seed
                        ? IPAddress.Parse(source ?? seed)
                        : listed
                            .First(own => own is { Interface: "eth0", Address.IsIPv6LinkLocal: false })
                            .Address
                ),
        };
        return $"{MachineAddresses.Choose(options).Advertised.Address}";
    }
}
