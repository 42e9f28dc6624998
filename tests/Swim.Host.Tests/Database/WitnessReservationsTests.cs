namespace Swim.Host.Tests;

/// <summary>R24.7: the text of the reservations in the table.</summary>
public sealed class WitnessReservationsTests
{
    private const string Golden =
        "EAAAAAAAAAAAAEAAAAQAAAAAAAAAAAAAAAAAAAAAAgAAAAAEAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQIAAAA==";

    [Fact]
    public void R24_7_The_reservations_of_a_lease_have_the_text_of_the_specification()
    {
        var reservations = WitnessReservations.Of(0x0123456789abcdef);

        Assert.Equal(Golden, $"{reservations}");
        Assert.Equal(reservations, WitnessReservations.Parse(Golden));
        Assert.Equal(WitnessReservations.None, WitnessReservations.Parse($"{WitnessReservations.None}"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AAAA")]
    [InlineData("no Base64!")]
    [InlineData($"AAAA{Golden}")]
    public void R24_7_A_damaged_text_reserves_every_lease(string text) =>
        Assert.True(WitnessReservations.Parse(text).Include(WitnessReservations.Of(0xfedcba9876543210)));

    [Fact]
    public void R24_7_Twenty_reservations_include_each_of_their_leases_and_hardly_any_other()
    {
        var random = new Random(1);
        var leases = Enumerable
            .Range(0, 10_020)
            .Select(_ => WitnessReservations.Of((ulong)random.NextInt64()))
            .ToArray();
        var reservations = WitnessReservations.Parse(
            $"{leases[..20].Aggregate((all, one) => all.With(one))}"
        );

        Assert.All(leases[..20], lease => Assert.True(reservations.Include(lease)));
        Assert.InRange(leases[20..].Count(reservations.Include), 0, 3);
    }
}
