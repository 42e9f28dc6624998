namespace Swim.Host.Tests;

/// <summary>How seeds are written.</summary>
public sealed class SeedAddressTests
{
    [Theory]
    [InlineData("10.0.0.1:7946", "10.0.0.1", 7946)]
    [InlineData("127.0.0.1:1", "127.0.0.1", 1)]
    [InlineData("255.255.255.254:65535", "255.255.255.254", 65535)]
    [InlineData("[fd00::1]:7946", "fd00::1", 7946)]
    [InlineData("[::1]:7946", "::1", 7946)]
    [InlineData("[::ffff:10.0.0.1]:7946", "::ffff:10.0.0.1", 7946)]
    [InlineData("localhost:7946", "localhost", 7946)]
    [InlineData("seed.example.org:80", "seed.example.org", 80)]
    [InlineData("seed.example.org.:80", "seed.example.org.", 80)]
    [InlineData("seed_1:80", "seed_1", 80)]
    [InlineData("node-0.swim.default.svc:65535", "node-0.swim.default.svc", 65535)]
    [InlineData("_swim._udp.example.org", "_swim._udp.example.org", 0)]
    [InlineData("_swim._tcp.service.consul.", "_swim._tcp.service.consul.", 0)]
    [InlineData("_s._u.local", "_s._u.local", 0)]
    public void Addresses_stand_for_themselves_names_are_resolved_later_and_SRV_records_have_no_port(
        string text,
        string host,
        int port
    )
    {
        var seed = SeedAddress.Parse(text);
        var literal = IPAddress.TryParse(host, out var address) ? new IPEndPoint(address, port) : null;
        Assert.Equal(
            (text, host, port, literal),
            ($"{seed}", seed.Host.Trim('[', ']'), seed.Port, seed.Literal)
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData(":")]
    [InlineData("localhost:")]
    [InlineData(":7946")]
    [InlineData("localhost:0")]
    [InlineData("localhost:65536")]
    [InlineData("localhost:-1")]
    [InlineData("localhost:+1")]
    [InlineData("localhost: 1")]
    [InlineData("localhost:0x10")]
    [InlineData("localhost:1,000")]
    [InlineData("local host:7946")]
    [InlineData("udp://localhost:7946")]
    [InlineData("fd00::1:7946")]
    [InlineData("[fd00::1:7946")]
    [InlineData("[fd00::xyz]:7946")]
    [InlineData("[localhost]:7946")]
    [InlineData("_swim._udp.example.org:7946", "no port")]
    [InlineData("_swim._udp.two words", "host name")]
    [InlineData("_swim._udp", "HOST:PORT")]
    [InlineData("_swim.example.org", "HOST:PORT")]
    [InlineData("_._udp.example.org", "HOST:PORT")]
    [InlineData("0.0.0.0:7946", "")]
    [InlineData("[::]:7946", "")]
    public void Anything_else_is_refused_with_the_text_and_what_it_should_be(
        string text,
        string reason = "HOST:PORT|host name"
    )
    {
        var refused = Assert.Throws<FormatException>(() => SeedAddress.Parse(text));
        Assert.Contains($"'{text}'", refused.Message);
        Assert.Matches(reason, refused.Message);
    }

    [Fact]
    public void Nothing_and_a_name_that_is_too_long_to_be_resolved_are_refused()
    {
        Assert.Throws<ArgumentNullException>(() => SeedAddress.Parse(null!));
        Anything_else_is_refused_with_the_text_and_what_it_should_be($"{Names.TooLong}:7946", "");
    }
}
