namespace Swim.Host.Tests;

/// <summary>The traits at the end of a member's metadata, as the previous release writes and reads them.</summary>
public sealed class TraitBytesTests
{
    [Theory]
    [InlineData("40", true, false)]
    [InlineData("80", false, true)]
    [InlineData("c0", true, true)]
    public void The_two_highest_bits_are_about_query_handlers_and_draining_owners(
        string listing,
        bool hasNoQueryHandler,
        bool skipsDrainingOwners
    )
    {
        var traits = new MemberTraits(
            HasNoQueryHandler: hasNoQueryHandler,
            SkipsDrainingOwners: skipsDrainingOwners
        );
        var writer = new ContentWriter();
        var reader = new FieldReader(GoldenBytes.Parse(listing));

        traits.Write(writer);

        GoldenBytes.AssertEqual(listing, writer.Written.Span);
        Assert.Equal(traits, MemberTraits.Read(ref reader));
    }
}
