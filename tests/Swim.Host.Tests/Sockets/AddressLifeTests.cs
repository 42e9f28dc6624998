namespace Swim.Host.Tests;

/// <summary>A member is known by a stable IPv6 address, although the system sends from a temporary one.</summary>
public sealed class AddressLifeTests
{
    /// <summary>Behind an address, T marks a temporary one, X a deprecated one, and O one of another interface.</summary>
    [Theory]
    [InlineData("fd00:1::aT fd00:1::5", "fd00:1::a", "fd00:1::5")]
    [InlineData("fd00:1::aT fd00:1::5", null, "fd00:1::5")]
    [InlineData("fd00:1::9X fd00:2::5", null, "fd00:2::5")]
    [InlineData("fd00:1::9X 2001:db8::5", null, "2001:db8::5")]
    [InlineData("fd00:1::9X fd00:2::aT", null, "fd00:2::a")]
    [InlineData("fd00:1::aT fd00:1::5 fd00:1::7", "fd00:1::a", "fd00:1::5")]
    [InlineData("fd00:2::aT fd00:3::5 fd00:2::5", "fd00:2::a", "fd00:2::5")]
    [InlineData("fd00:1::aT fd00:1::9X", "fd00:1::a", "fd00:1::a")]
    [InlineData("fd00:1::aT", "fd00:1::a", "fd00:1::a")]
    [InlineData("fd00:1::9X 2001:db8::5 2001:db8::7", null, "2001:db8::5")]
    public void A_stable_address_is_preferred_with_and_without_a_seed(
        string machine,
        string? source,
        string expected
    )
    {
        Assert.Equal(expected, Choose(machine, source, TestCluster.Options));
        Assert.Equal(expected, Choose(machine, source, WithSeed));
    }

    [Theory]
    [InlineData("fd00:2::aT fd00:2::5 fd00:1::5", "fd00:2::a", "fd00:1::5")]
    [InlineData("fd00:1::aT fd00:1::5 10.0.0.5", "fd00:1::a", "fd00:1::5")]
    [InlineData("fd00:1::aT fd00:9::5O", "fd00:1::a", "fd00:1::a")]
    [InlineData("2001:db8::aT fd00:9::5 fe80::5 203.0.113.9", "2001:db8::a", "2001:db8::a")]
    public void Only_an_address_that_reaches_the_seed_takes_the_place_of_the_source(
        string machine,
        string source,
        string expected
    ) => Assert.Equal(expected, Choose(machine, source, WithSeed));

    [Fact]
    public void The_source_is_still_preferred_if_the_stable_address_is_not_allowed() =>
        Assert.Equal(
            "fd00:1::a",
            Choose(
                "fd00:1::aT fd00:1::5 fd00:9::5O",
                "fd00:1::a",
                WithSeed with
                {
                    AllowedNetworks =
                    [
                        IPNetwork.Parse("fd00:1::a/128"),
                        IPNetwork.Parse("fd00:1::6/128"),
                        IPNetwork.Parse("fd00:9::/64"),
                    ],
                }
            )
        );

    [Theory]
    [InlineData("00", "Stable")]
    [InlineData("80", "Stable")]
    [InlineData("c0", "Stable")]
    [InlineData("01", "Temporary")]
    [InlineData("21", "Deprecated")]
    [InlineData("a0", "Deprecated")]
    [InlineData("c8", "Deprecated")]
    [InlineData("??", "Stable")]
    public void The_flags_of_Linux_tell_the_life_of_an_address(string flags, string expected)
    {
        var lives = new AddressLives(["", $"fd00000100000000000000000000000a 03 40 00 {flags}     eth0"]);
        Assert.Equal(expected, $"{lives.Of(IPAddress.Parse("fd00:1::a"))}");
        Assert.Equal(AddressLife.Stable, lives.Of(IPAddress.Parse("fd00:1::b")));
    }

    private static SwimNodeOptions WithSeed =>
        TestCluster.Options with
        {
            Seeds = [SeedAddress.Parse("[fd00:1::6]:7946")],
        };

    /// <summary>The system sends everything of IPv6 from the source.</summary>
    private static string Choose(string machine, string? source, SwimNodeOptions options)
    {
        var listed = Array.ConvertAll(machine.Split(' '), text => new OwnAddress(
            IPAddress.Parse(text.TrimEnd('T', 'X', 'O')),
            text[^1] == 'O' ? "eth1" : "eth0",
            Life: text[^1] switch
            {
                'T' => AddressLife.Temporary,
                'X' => AddressLife.Deprecated,
                _ => AddressLife.Stable,
            }
        ));
        var onAll = options with
        {
            BindEndPoint = new(IPAddress.IPv6Any, 7946),
            ListAddresses = seeds => MachineAddresses.List(listed, seeds, SourceOf),
        };
        return $"{MachineAddresses.Choose(onAll).Advertised.Address}";

        IPAddress? SourceOf(IPAddress to) =>
            source is null || to.AddressFamily == AddressFamily.InterNetwork ? null : IPAddress.Parse(source);
    }
}
