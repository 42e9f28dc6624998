namespace Swim.Host.Tests;

/// <summary>The text of the tag <c>swim:offer</c>, as the previous release writes and reads it.</summary>
public sealed class OfferBytesTests
{
    [Theory]
    [InlineData(false, "v1 can=swim:channels pub=a%20b sub=news/eu=7")]
    [InlineData(true, "v1 can=swim:channels pub=a%20b strict sub=news/eu=7")]
    public void An_offer_says_whether_its_member_is_strict(bool isStrict, string tag)
    {
        var offer = new MemberOffer(
            new HashSet<string> { MemberOffer.Channels },
            new Dictionary<string, uint> { ["news/eu"] = 7 },
            new HashSet<string> { "a b" }
        )
        {
            IsStrict = isStrict,
        };

        Assert.Equal(tag, offer.ToTag());
        Assert.Equivalent(offer, MemberOffer.Parse(tag), strict: true);
        Assert.Equivalent(offer, MemberOffer.Parse($"{tag} unknown words"), strict: true);
    }

    [Fact]
    public void An_offer_names_the_query_handlers_of_its_member()
    {
        const string Tag = "v1 query=in%20stock query=version";
        var offer = new MemberOffer(
            new HashSet<string>(),
            new Dictionary<string, uint>(),
            new HashSet<string>()
        )
        {
            Queries = new HashSet<string> { "version", "in stock" },
        };

        Assert.Equal(Tag, offer.ToTag());
        Assert.Equivalent(offer, MemberOffer.Parse(Tag), strict: true);
    }
}
