namespace Swim.Host.Tests.Witness;

/// <summary>R24.7: the text of the marks in the table.</summary>
public sealed class WitnessMarksTests
{
    private const string Golden =
        "EAAAAAAAAAAAAEAAAAQAAAAAAAAAAAAAAAAAAAAAAgAAAAAEAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQIAAAA==";

    [Fact]
    public void R24_7_The_marks_of_a_lease_have_the_text_of_the_specification()
    {
        var marks = WitnessMarks.Of(0x0123456789abcdef);

        Assert.Equal(Golden, $"{marks}");
        Assert.Equal(marks, WitnessMarks.Parse(Golden));
        Assert.Equal(WitnessMarks.None, WitnessMarks.Parse($"{WitnessMarks.None}"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AAAA")]
    [InlineData("no Base64!")]
    [InlineData($"AAAA{Golden}")]
    public void R24_7_A_damaged_text_marks_every_lease(string text) =>
        Assert.True(WitnessMarks.Parse(text).Include(WitnessMarks.Of(0xfedcba9876543210)));

    [Fact]
    public void R24_7_Twenty_marks_include_each_of_their_leases_and_hardly_any_other()
    {
        var random = new Random(1);
        var leases = Enumerable
            .Range(0, 10_020)
            .Select(_ => WitnessMarks.Of((ulong)random.NextInt64()))
            .ToArray();
        var marks = WitnessMarks.Parse($"{leases[..20].Aggregate((all, one) => all.With(one))}");

        Assert.All(leases[..20], lease => Assert.True(marks.Include(lease)));
        Assert.InRange(leases[20..].Count(marks.Include), 0, 3);
    }
}
