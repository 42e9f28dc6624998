using System.Net;
using Microsoft.Extensions.Time.Testing;
using Swim.Core;

namespace Swim.Host.Tests.Security;

/// <summary>R18.4: no packet can claim an identity that the owner of its address cannot pass.</summary>
public sealed class PlausibleIdentityTests
{
    [Fact]
    public void A_generation_far_ahead_of_the_clock_is_refused_wherever_it_stands()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        var codec = new PlausibleIdentityCodec(clock, NodeIdentityCodec.Instance);
        var highest = PlausibleIdentityCodec.HighestAt(clock);
        var (good, bad) = (At(highest), At(highest + 1));

        Assert.True(ReadsHeader(codec, good, good, good));
        Assert.False(ReadsHeader(codec, bad, good, good));
        Assert.False(ReadsHeader(codec, good, bad, good));
        Assert.False(ReadsHeader(codec, good, good, bad));
        Assert.True(ReadsMember(codec, good, good));
        Assert.False(ReadsMember(codec, bad, good));
        Assert.False(ReadsMember(codec, good, bad));

        // The owner renews to above what was accepted, and is accepted a moment later.
        clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(ReadsMember(codec, bad, bad));
    }

    [Fact]
    public void An_item_whose_version_is_far_ahead_of_the_clock_is_left_out()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        var plausible = new PlausibleIdentityCodec(clock, NodeIdentityCodec.Instance);
        var codec = new PacketCodec<NodeIdentity>(plausible, plausible.IsPlausible);
        var highest = PlausibleIdentityCodec.HighestAt(clock);
        var header = new PacketHeader<NodeIdentity>(At(1), 0, At(2), MessageKind.Items, At(0), 0, 0);
        var items = new[] { highest, highest + 1 }.Select(version => new SharedItem<NodeIdentity>(
            SharedItemKind.State,
            "limit",
            At(1),
            version,
            0,
            default
        ));
        var packet = new Packet<NodeIdentity>(
            header,
            default,
            default,
            0,
            PacketExtras<NodeIdentity>.Of(null, items.ToArray()),
            PacketChannel.Datagram
        );
        var bytes = new byte[1000];
        Assert.True(codec.TryEncode(packet, bytes, out var length));
        Assert.Equal([highest], Read());

        // What follows a forged one that took the highest version is read a moment later.
        clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal([highest, highest + 1], Read());

        IEnumerable<ulong> Read()
        {
            Assert.Equal(SwimError.None, codec.Decode(bytes.AsSpan(0, length), out var read));
            return read.Items.Select(item => item.Version);
        }
    }

    private static NodeIdentity At(ulong generation) =>
        new(new IPEndPoint(IPAddress.Loopback, 1), generation);

    private static bool ReadsHeader(
        PlausibleIdentityCodec codec,
        NodeIdentity source,
        NodeIdentity destination,
        NodeIdentity named
    )
    {
        var header = new PacketHeader<NodeIdentity>(source, 0, destination, MessageKind.PingReq, named, 1, 0);
        var bytes = new byte[codec.GetHeaderSize(header)];
        codec.EncodeHeader(header, bytes);
        return codec.TryDecodeHeader(bytes, out _, out _);
    }

    private static bool ReadsMember(PlausibleIdentityCodec codec, NodeIdentity identity, NodeIdentity accuser)
    {
        var record = new MemberRecord<NodeIdentity>(
            identity,
            0,
            MemberStatus.Suspect,
            new Accuser<NodeIdentity>(accuser)
        );
        var bytes = new byte[codec.GetMemberSize(record)];
        codec.EncodeMember(record, bytes);
        return codec.TryDecodeMember(bytes, out _, out _);
    }
}
