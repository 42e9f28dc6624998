namespace Swim.Host.Tests;

/// <summary>The text of the tag <c>swim:offer</c>. The previous release adds the words <c>joint</c> and <c>udp</c>, and does not read them.</summary>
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
        Assert.Equivalent(offer, MemberOffer.Parse($"{tag} joint udp"), strict: true);
    }
}
