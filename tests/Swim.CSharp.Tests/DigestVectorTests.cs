namespace Swim.CSharp.Tests;

/// <summary>
/// What members compare (R16.1), by <c>spec/vectors/digests.json</c>: other programs must compute the same from the text
/// of the wire format alone.
/// </summary>
public sealed class DigestVectorTests
{
    private static readonly IdentityOperations<NodeIdentity> Identities = new(NodeIdentityCodec.Instance);

    public static TheoryData<string> Names => [.. DigestVector.All.Keys];

    public static TheoryData<string> ItemNames => [.. ItemDigestVector.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_numbers_of_a_record_are_those_of_the_vector(string name)
    {
        var vector = DigestVector.All[name];
        var identity = Parse(name);
        var fingerprint = Identities.Fingerprint(identity);
        Assert.Equal(vector.Fingerprint, $"{fingerprint:x16}");
        Assert.Equal(vector.Adds, $"{DigestModule.ofRecord(fingerprint, vector.Incarnation):x16}");
        Assert.Equal(vector.HashCode, $"{identity.GetAddressHashCode():x8}");
    }

    /// <summary>A member is told to one that has all records up to the place before, and not to one that has its place.</summary>
    [Theory]
    [MemberData(nameof(Names))]
    public void The_place_of_an_address_is_that_of_the_vector(string name)
    {
        var place = (uint)VectorFile.Number(DigestVector.All[name].Place);
        Assert.Contains(Parse(name), ToldBehind(name, place - 1));
        Assert.DoesNotContain(Parse(name), ToldBehind(name, place));
    }

    [Theory]
    [MemberData(nameof(ItemNames))]
    public void The_numbers_of_a_shared_item_are_those_of_the_vector(string name)
    {
        var vector = ItemDigestVector.All[name];
        var item = new ItemVector(vector.Kind, vector.Owner, vector.Version, 0, vector.Key).ToItem();
        var hash = ItemTable.hashOf(Identities, item);
        Assert.Equal(vector.Adds, $"{ItemTable.digestOf(Identities, item):x16}");
        Assert.Equal(vector.HashCode, $"{hash:x8}");
    }

    /// <summary>As for addresses. Metadata has the place of its member.</summary>
    [Theory]
    [MemberData(nameof(ItemNames))]
    public void The_place_of_a_shared_item_is_that_of_the_vector(string name)
    {
        var vector = ItemDigestVector.All[name];
        var place = (uint)VectorFile.Number(vector.Place);

        if (vector.Kind == SharedItemKind.Metadata)
        {
            Assert.Equal(DigestVector.All[vector.Owner].Place, vector.Place);
            return;
        }

        Assert.Single(ItemsToldBehind(vector, place - 1));
        Assert.Empty(ItemsToldBehind(vector, place));
    }

    /// <summary>The golden packets are those of a member in the situation that the prose describes.</summary>
    [Fact]
    public void A_member_that_knows_the_first_three_sends_the_golden_packets()
    {
        var known = DigestVector
            .All.Values.Take(3)
            .Select(vector => Alive(Parse(vector.Identity), vector.Incarnation))
            .ToList();
        var self = known[0].Identity;
        var peer = known[1].Identity;
        var instance = new SwimInstance<NodeIdentity>(self, SwimConfig.Lan(), NodeIdentityCodec.Instance, 1);
        var runtime = new ScriptedRuntime();

        // It refutes the suspicion by the next incarnation, and then begins a sync, as it has just joined.
        var suspicion = Suspect(self, (ushort)(known[0].Incarnation - 1));

        instance.HandleData(
            Wire.Encode(Wire.Of(Header(MessageKind.Gossip, peer, self), [known[2], suspicion])),
            runtime
        );
        var digest = Assert.Single(runtime.Streamed).Data;
        Assert.Equal(
            PacketVector.All["sync-digest-of-256-ranges"].Hex,
            Convert.ToHexStringLower(digest.Span)
        );

        runtime.Datagrams();
        var golden = PacketVector.All["ack"].ToPacket();
        var ping = Wire.Of(Header(MessageKind.Ping, peer, self, golden.Header.ProbeNumber), [Alive(peer)]);
        instance.HandleData(Wire.Encode(ping), runtime);
        var ack = Wire.Decode(Assert.Single(runtime.Datagrams()));
        Assert.Equal((golden.Header.Kind, golden.Digest), (ack.Header.Kind, ack.Digest));
    }

    /// <summary>The members that are told to one that says that it has all records up to a place.</summary>
    private static IEnumerable<NodeIdentity> ToldBehind(string name, uint last)
    {
        var driver = new Driver(SwimConfig.Lan(), At(100));
        driver.Knowing(Alive(Parse(name)), Alive(At(101)));
        return AnswerBehind(driver, last).Updates.Select(record => record.Identity);
    }

    private static IReadOnlyList<SharedItem<NodeIdentity>> ItemsToldBehind(ItemDigestVector vector, uint last)
    {
        var driver = new Driver(SwimConfig.Lan(), At(100));
        driver.Knowing(Alive(At(101)));
        var item = new ItemVector(vector.Kind, vector.Owner, vector.Version, 0, vector.Key).ToItem();
        driver.Receive(Wire.Of(Header(MessageKind.Items, At(101), At(100))).With(items: [item]));
        return AnswerBehind(driver, last).Items;
    }

    private static Packet<NodeIdentity> AnswerBehind(Driver driver, uint last)
    {
        // With enough records that there is room for the answer (R18.4).
        var reply = Wire.Of(
            Header(MessageKind.SyncReply, At(101), At(100)),
            [.. Enumerable.Repeat(Alive(At(101)), 8)]
        );
        driver.Receive(reply.With(sync: SyncPart.OfRanges([true], 0, last)));
        return Assert.Single(driver.Packets());
    }
}
