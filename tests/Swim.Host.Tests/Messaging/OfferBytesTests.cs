namespace Swim.Host.Tests;

/// <summary>The text of the tag <c>swim:offer</c>, as the previous release writes and reads it.</summary>
public sealed class OfferBytesTests
{
    [Theory]
    [InlineData(false, "v1 can=swim:channels joint pub=a%20b sub=news/eu=7 udp")]
    [InlineData(true, "v1 can=swim:channels joint pub=a%20b strict sub=news/eu=7 udp")]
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
    }
}
