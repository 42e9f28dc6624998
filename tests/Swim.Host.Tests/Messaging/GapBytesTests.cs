namespace Swim.Host.Tests;

/// <summary>The record that tells a subscriber of missed messages (R20.5), as the previous release writes it.</summary>
public sealed class GapBytesTests
{
    [Fact]
    public void A_gap_ends_with_the_number_1_if_the_receiver_is_behind() =>
        GoldenBytes.AssertEqual(
            """
            08 18000000 0600 'orders'            // kind, length, name
            0300000000000000 0100000000000000    // count, behind
            """,
            ChannelRecords.Gap("orders", 3, isBehind: true)
        );
}
