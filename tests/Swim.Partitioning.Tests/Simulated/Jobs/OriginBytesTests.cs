namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.18: the origin in a member's offer, as the previous release writes and reads it.</summary>
public sealed class OriginBytesTests
{
    private const string Text = "AQAAAAIAAAADAAAABAAAAAUAAAAAAAAA";

    private static readonly WorkMark Mark = new(Name: 2, Class: 3, FirstClass: 4, Lease: 5);

    [Fact]
    public void An_origin_has_the_hash_of_its_application_and_then_its_marks()
    {
        Assert.Equal(Text, $"{new Origin(application: 1, [Mark])}");
        Assert.Equal(Mark, Origin.Parse(Text)!.MarkOf(Mark.Name));
    }
}
