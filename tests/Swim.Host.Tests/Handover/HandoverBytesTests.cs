namespace Swim.Host.Tests;

/// <summary>The notes of handovers, as <c>spec/wire-format.md</c> describes them.</summary>
public sealed class HandoverBytesTests
{
    [Fact]
    public void A_status_has_its_kind_role_number_digest_and_time()
    {
        var status = new HandoverStatus(0x1112131415161718, TimeSpan.FromMilliseconds(258));

        var item = new HandoverNote(
            HandoverKind.Status,
            HandoverRole.Ready,
            0x01020304,
            status.Write()
        ).ToItem(default);

        Assert.Equal((SharedItemKind.Answer, "swim:handover", 0UL), (item.Kind, item.Key, item.Version));
        Assert.Equal(
            "00" + "02" + "04030201" + "1817161514131211" + "02010000",
            Convert.ToHexString(item.Content.Span)
        );
        Assert.Equal(status, HandoverStatus.Read(HandoverNote.Of(item)!.Body));
    }

    [Theory]
    [InlineData("010100000001", "Compare Fetching")]
    [InlineData("020300000001", "Store Left")]
    [InlineData("030000000001", "Ages None")]
    [InlineData("040000000001", "Collect None")]
    [InlineData("050000000001", "News None")]
    [InlineData("060000000001", " ")]
    [InlineData("000400000001", " ")]
    [InlineData("0000000000", " ")]
    public void A_note_is_read_unless_it_is_short_or_has_an_unknown_kind_or_role(string hex, string expected)
    {
        var content = Convert.FromHexString(hex);

        var note = HandoverNote.Of(
            new(SharedItemKind.Answer, "swim:handover", default, 0, content.Length, content)
        );

        Assert.Equal(expected, $"{note?.Kind} {note?.Role}");
    }

    [Fact]
    public void A_receipt_has_the_count_of_the_items_and_a_bit_for_each_that_is_lacking()
    {
        SharedItem<NodeIdentity>[] items =
        [
            .. Enumerable
                .Range(0, 9)
                .Select(number => new SharedItem<NodeIdentity>(
                    SharedItemKind.State,
                    $"{number}",
                    default,
                    1,
                    number % 2,
                    default
                )),
        ];

        var receipt = ItemReceipt.Write(items, item => item.Key is "1" or "8");

        Assert.Equal("0900" + "0201", Convert.ToHexString(receipt));
        Assert.Equal([items[1], items[8]], ItemReceipt.Read(receipt, items));
        Assert.Equal(items[1..], ItemReceipt.Read(receipt, items[1..]));
        Assert.Equal(items[..4], ItemReceipt.Read(default, items[..4]));
    }

    [Fact]
    public void An_age_has_its_key_version_and_remaining_time()
    {
        var lifetimes = new VirtualCluster().Start().Parts.Lifetimes;

        var request = AgeComparison.Request(
            lifetimes,
            [new(SharedItemKind.State, "a", default, 7, 0, default)]
        );

        Assert.Equal("010061" + "0700000000000000" + "FFFFFFFF", Convert.ToHexString(request.Body.Span));
        Assert.Equal("FFFFFFFF", Convert.ToHexString(AgeComparison.Answer(lifetimes, request.Body.Span)));
    }
}
