namespace Swim.Host.Tests;

/// <summary>Generic code, such as the binding of a route's parameters, parses Swim's values through <see cref="IParsable{TSelf}"/>.</summary>
public sealed class ParsableTests
{
    [Fact]
    public void A_seed_is_parsable() =>
        AssertParses("seed.example.org:7946", SeedAddress.Parse("seed.example.org"));

    [Fact]
    public void A_key_is_parsable()
    {
        var key = SwimKey.Create();
        AssertParses(key.Reveal(), key);
    }

    [Fact]
    public void An_identity_is_parsable() =>
        AssertParses("10.0.0.1:7946#5", new NodeIdentity(System.Net.IPEndPoint.Parse("10.0.0.1:7946"), 5));

    private static void AssertParses<T>(string text, T expected)
        where T : IParsable<T>
    {
        Assert.Equal(expected, T.Parse(text, null));
        Assert.True(T.TryParse(text, null, out var parsed));
        Assert.Equal(expected, parsed);
        Assert.Throws<FormatException>(() => T.Parse("not: valid", null));
        Assert.False(T.TryParse("not: valid", null, out _));
        Assert.False(T.TryParse(null, null, out _));
    }
}
