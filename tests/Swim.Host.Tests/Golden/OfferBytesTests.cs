namespace Swim.Host.Tests.Golden;

/// <summary>The text of the tag <c>swim:offer</c>, as release 0.1.0-alpha.0.1036 writes and reads it.</summary>
public sealed class OfferBytesTests
{
    [Theory]
    [InlineData(false, false, "v1 can=swim:channels pub=a%20b sub=news/eu=7 udp")]
    [InlineData(true, false, "v1 can=swim:channels joint pub=a%20b sub=news/eu=7 udp")]
    [InlineData(true, true, "v1 can=swim:channels joint pub=a%20b strict sub=news/eu=7 udp")]
    public void An_offer_says_whether_its_member_is_replaceable_and_strict(
        bool isReplaceable,
        bool isStrict,
        string tag
    )
    {
        var offer = new MemberOffer(
            new HashSet<string> { MemberOffer.Channels },
            new Dictionary<string, uint> { ["news/eu"] = 7 },
            new HashSet<string> { "a b" }
        )
        {
            SupportsDatagrams = true,
            IsReplaceableVoter = isReplaceable,
            IsStrict = isStrict,
        };

        Assert.Equal(tag, offer.ToTag());
        Assert.Equivalent(offer, MemberOffer.Parse(tag), strict: true);
    }
}
