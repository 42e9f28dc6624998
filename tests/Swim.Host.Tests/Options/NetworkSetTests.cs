namespace Swim.Host.Tests;

/// <summary>R18.6: how the ranges of <see cref="SwimNodeOptions.AllowedNetworks"/> are read, and what they contain.</summary>
public sealed class NetworkSetTests
{
    [Theory]
    [InlineData("10.0.0.0/24", "10.0.0.255", true)]
    [InlineData("10.0.0.0/24", "10.0.1.0", false)]
    [InlineData("10.0.0.0/24", "::ffff:10.0.0.5", true)]
    [InlineData("::ffff:10.0.0.0/120", "10.0.0.5", true)]
    [InlineData("10.0.0.5", "10.0.0.5", true)]
    [InlineData("10.0.0.5", "10.0.0.4", false)]
    [InlineData("0.0.0.0/0", "203.0.113.9", true)]
    [InlineData("0.0.0.0/0", "fd00::1", false)]
    [InlineData("::/0", "fd00::1", true)]
    [InlineData("::/0", "10.0.0.5", false)]
    [InlineData("fd00::/64", "fd00::ffff:1", true)]
    [InlineData("fd00::/64", "fd00:0:0:1::1", false)]
    public void A_range_contains_the_addresses_of_its_family_and_prefix(
        string range,
        string address,
        bool isAllowed
    ) => Assert.Equal(isAllowed, new NetworkSet([NetworkSet.Parse(range)]).Allows(IPAddress.Parse(address)));

    [Theory]
    [InlineData("10.0.0.5/24", "Write 10.0.0.0/24 for the range, or 10.0.0.5 for the one address")]
    [InlineData("10.0.0.0/33", "from 0 to 32")]
    [InlineData("fd00::/129", "from 0 to 128")]
    [InlineData("10.0.0.0/", "from 0 to 32")]
    [InlineData("10.0.0.0/255.0.0.0", "from 0 to 32")]
    [InlineData("10/8", "as in 10.0.0.0/16")]
    [InlineData("010.0.0.0/8", "as in 10.0.0.0/16")]
    [InlineData("10.0.*.*", "as in 10.0.0.0/16")]
    [InlineData("10.0.0.1:7946", "as in 10.0.0.0/16")]
    [InlineData("eth0", "as in 10.0.0.0/16")]
    public void A_bad_range_gets_an_error_that_says_what_to_write(string range, string advice) =>
        Assert.Contains(advice, Assert.Throws<FormatException>(() => NetworkSet.Parse(range)).Message);

    [Theory]
    [InlineData("127.0.0.0/8, 10.0.0.5/24", "Write 10.0.0.0/24")]
    [InlineData(
        "10.0.0.0/8",
        "AllowedNetworks (10.0.0.0/8) does not contain 127.0.0.1, the address of this member. Add its range, or set Bind "
    )]
    public async Task A_wrong_setting_stops_the_start(string setting, string advice)
    {
        using var host = TestHost.Create(services =>
            services
                .AddSingleton(TestHost.Configuration(("Swim:AllowedNetworks", setting)))
                .AddSwim(options => TestHost.Quicken(options))
        );

        var error = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync(Deadline.Token));
        Assert.Contains(advice, error.Message);
    }
}
