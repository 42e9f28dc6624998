using Swim.Web;
using Swim.Web.Presence;

namespace Swim.Web.Tests.Presence;

/// <summary>The frames of presence. Each begins with the version and its kind.</summary>
public sealed class PresenceBytesTests
{
    private const string SlotsBytes = """
        04000000
        03010000 02000000 0400 'room' 0400 'zoë' 01 0400 'busy' f8f7f6f5f4f3f2f1 // slot, connections, group, user, data, timestamp
        04000000 00000000                                                        // a free slot
        ff083d00 70110100 0000 0300 'bob' 00 0900000000000000                    // no group and no data
        00000000 01000000 0100 'g' 0100 'u' 01 0000 0000000000000000             // empty data
        """;

    private const string PlaceBytes = "0807060504030201 feffffffffffffff";

    private static readonly SlotContent[] Slots =
    [
        new(Slot: 259, Connections: 2, "room", "zoë", "busy", Timestamp: 0xf1f2f3f4f5f6f7f8),
        SlotContent.Free(4),
        new(Slot: 3_999_999, Connections: 70_000, "", "bob", null, Timestamp: 9),
        new(Slot: 0, Connections: 1, "g", "u", "", Timestamp: 0),
    ];

    private static readonly LeaverPlace Place = new(EndsAt: 0x0102030405060708, Number: -2);

    [Fact]
    public void A_batch_has_its_version_and_its_slots()
    {
        AssertGolden(new SlotBatch(0x8182838485868788, Slots), $"01 01 8887868584838281 {SlotsBytes}");
        AssertGolden(new SlotBatch(1, []), "01 01 0100000000000000 00000000");
    }

    [Fact]
    public void A_request_for_slots_has_the_first_one() =>
        AssertGolden(new SlotRequest(66_051), "01 02 03020100");

    [Fact]
    public void A_page_of_slots_has_its_version_the_first_slot_and_the_slots() =>
        AssertGolden(new SlotPage(7, 384, Slots), $"01 03 0700000000000000 80010000 {SlotsBytes}");

    [Fact]
    public void A_request_for_leavers_has_a_place() =>
        AssertGolden(new LeaverRequest(Place), $"01 04 {PlaceBytes}");

    [Fact]
    public void A_page_of_leavers_has_a_place_and_the_leavers() =>
        AssertGolden(
            new LeaverPage(
                Place,
                [
                    new("room", "zoë", "away", TimeSpan.FromMilliseconds(4_500)),
                    new("", "bob", null, TimeSpan.FromMinutes(10)),
                ]
            ),
            $"""
            01 05 {PlaceBytes} 02000000
            0400 'room' 0400 'zoë' 01 0400 'away' 94110000 // group, user, data, remaining milliseconds
            0000        0300 'bob' 00             c0270900
            """
        );

    [Fact]
    public void A_request_to_close_has_the_user_with_a_length_of_two_bytes()
    {
        var longest = new string('u', 256);

        AssertGolden(new CloseRequest("zoë"), "01 06 0400 'zoë'");
        AssertGolden(new CloseRequest(longest), $"01 06 0001 '{longest}'");
    }

    [Fact]
    public void A_reply_to_that_request_has_the_number_of_connections() =>
        AssertGolden(new CloseReply(258), "01 07 02010000");

    [Theory]
    [InlineData(null, "swim:presence.default")]
    [InlineData("Shop", "swim:presence.Shop")]
    [InlineData("Café", "swim:presence.189727aa31da6598")]
    public void The_topic_has_the_name_of_the_application_or_its_hash(string? application, string topic) =>
        Assert.Equal(topic, new SwimPresenceOptions().TopicOf(application));

    /// <summary>The release also ignores bytes after the last field, and later ones may rely on that.</summary>
    private static void AssertGolden(PresenceFrame frame, string listing)
    {
        GoldenBytes.AssertEqual(listing, PresenceCodec.Write(frame));

        foreach (var received in new[] { listing, $"{listing}\nff" })
        {
            var read = PresenceCodec.Read(GoldenBytes.Parse(received));
            Assert.IsType(frame.GetType(), read);
            Assert.Equivalent(frame, read, strict: true);
            GoldenBytes.AssertEqual(listing, PresenceCodec.Write(read));
        }
    }
}
