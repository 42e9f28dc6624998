namespace Swim.Host.Tests;

/// <summary>R18.4: no packet can claim an identity that the owner of its address cannot pass.</summary>
public sealed class PlausibleIdentityTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void A_number_far_ahead_of_the_clock_is_refused_wherever_it_stands_and_read_a_moment_later(
        int place
    )
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        var plausible = new PlausibleIdentityCodec(clock, NodeIdentityCodec.Instance);
        var codec = new PacketCodec<NodeIdentity>(
            plausible,
            new(plausible.IsPlausible, () => 0, () => long.MaxValue)
        );
        var highest = PlausibleIdentityCodec.HighestAt(clock);
        var ids = Enumerable.Range(0, 6).Select(at => At(1, at == place ? highest + 1 : highest)).ToArray();
        MemberRecord<NodeIdentity>[] records = [new(ids[3], 0, MemberStatus.Suspect, new(ids[4]))];
        var items = Array.ConvertAll(ids[4..], id => new SharedItem<NodeIdentity>(
            SharedItemKind.State,
            "limit",
            At(1),
            id.Generation,
            0,
            default
        ));
        var packet =
            place < 5
                ? Packet.create(Header(MessageKind.PingReq, ids[0], ids[1], 1, ids[2]), records, default)
                : new(
                    Header(MessageKind.Items, At(1), At(2)),
                    default,
                    default,
                    0,
                    PacketExtras<NodeIdentity>.Of(null, items),
                    default
                );
        var bytes = new byte[1000];
        Assert.True(codec.TryEncode(packet, bytes, out var length));

        // An item is left out, and the rest of its packet counts.
        Assert.Equal(place < 5 ? (SwimError.Decode, 0) : (SwimError.None, 1), Read());
        clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal((SwimError.None, place < 5 ? 0 : 2), Read());

        (SwimError, int) Read() => (codec.Decode(bytes.AsSpan(0, length), out var read), read.Items.Count);
    }
}
