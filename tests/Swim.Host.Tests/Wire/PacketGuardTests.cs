namespace Swim.Host.Tests;

/// <summary>R18.1 and R18.2: what a member makes of envelopes.</summary>
public sealed class PacketGuardTests : IDisposable
{
    private static readonly SwimKey Key = SwimKey.Create();
    private static readonly SwimKey Other = SwimKey.Create();

    private readonly FakeTimeProvider _clock = new();
    private readonly List<GuardedPeer> _peers = [];

    public void Dispose() => _peers.ForEach(peer => peer.Dispose());

    [Theory]
    [InlineData(PacketChannel.Datagram)]
    [InlineData(PacketChannel.Stream)]
    public void The_first_packet_arrives_after_a_hello_each_way_and_the_next_at_once(PacketChannel channel)
    {
        var (first, second) = Pair(Key);
        var packet = first.Packet(second);

        var asking = Assert.Single(second.Receives(first.Wrap(packet, channel)).Sent);
        Assert.Empty(second.Accepted);
        var answering = Assert.Single(first.Receives(asking).Sent);
        Assert.Empty(second.Receives(answering).Sent);
        Assert.Equal(packet, Assert.Single(second.Accepted));

        Assert.Empty(second.Receives(first.Wrap(packet, channel)).Sent);
        Assert.Equal(2, second.Accepted.Count);

        // The hello that asked has proved the other way too.
        Assert.Empty(first.Receives(second.Wrap(second.Packet(first))).Sent);
        Assert.Single(first.Accepted);
    }

    [Fact]
    public void R18_2_A_packet_that_its_senders_hello_has_overtaken_arrives_once()
    {
        var (first, second) = Pair(Key);
        var overtaken = first.Wrap(first.Packet(second));
        first.Exchange(second, second.Wrap(second.Packet(first)));

        second.Exchange(first, overtaken);
        second.Exchange(first, overtaken);

        Assert.Single(second.Accepted);
    }

    [Fact]
    public void An_answer_to_a_stranger_is_no_longer_than_what_it_sent()
    {
        var (first, second) = Pair(Key);
        var envelope = first.Wrap(first.Packet(second));
        var hello = Assert.Single(second.Receives(envelope).Sent);
        Assert.InRange(hello.Length, 1, envelope.Length);
    }

    [Fact]
    public void An_encrypted_packet_of_the_presets_passes_where_ipv6_passes()
    {
        var (first, _) = Pair(Key);
        const int Headers = 40 + 8;
        Assert.Equal(SwimConfig.Lan().MaxPacketSize, SwimConfig.Wan().MaxPacketSize);
        var envelope = first.Wrap(new byte[SwimConfig.Lan().MaxPacketSize]);
        Assert.InRange(envelope.Length + Headers, SwimConfig.Lan().MaxPacketSize, 1280);
    }

    /// <summary>A minute of a conversation, again, in part and in any order: before and after each of them restarted.</summary>
    [Fact]
    public void Nothing_of_a_capture_is_accepted_again()
    {
        var (first, second) = Pair(Key);
        var capture = new List<byte[]>();

        const int Rounds = 600;

        for (var round = 0; round < Rounds; round++)
        {
            capture.AddRange(second.Exchange(first, first.Wrap(first.Packet(second))));
            capture.AddRange(first.Exchange(second, second.Wrap(second.Packet(first))));
            _clock.Advance(TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal(Rounds, second.Accepted.Count);
        Replay(capture, second, first);
        Replay(capture[200..300], second, first);

        // After a restart its windows are gone.
        Replay(capture, Peer(7, Key), first);
        Replay(capture[..100], Peer(9, Key), first);
        Replay(capture, second, Peer(8, Key));
        _clock.Advance(TimeSpan.FromDays(1));
        Replay(capture, second, first);
    }

    /// <summary>
    /// Gives a receiver all of a capture, and the other what the receiver answers. The other one is the true sender, so
    /// it proves its session, and the receiver still accepts nothing that is old.
    /// </summary>
    private void Replay(List<byte[]> capture, GuardedPeer receiver, GuardedPeer sender)
    {
        _clock.Advance(2 * SendingSession.Freshness);
        var accepted = receiver.Accepted.Count;
        var random = new Random(1);

        foreach (var envelope in capture.OrderBy(_ => random.Next()))
        {
            receiver.Exchange(sender, envelope);
        }

        _clock.Advance(SendingSession.Freshness);
        receiver.DropStale();
        Assert.Equal(accepted, receiver.Accepted.Count);
        Assert.Equal(capture.Count, receiver.Refused.Count(error => error == SwimError.Replayed));
        receiver.Refused.Clear();
        sender.Refused.Clear();
    }

    [Fact]
    public void A_packet_that_comes_back_to_its_sender_is_a_copy()
    {
        var (first, second) = Pair(Key);
        Assert.Equal(
            SwimError.Replayed,
            Assert.Single(first.Receives(first.Wrap(first.Packet(second))).Refused)
        );
    }

    [Fact]
    public void Every_byte_of_an_envelope_is_authenticated()
    {
        var (first, second) = Pair(Key);
        second.Exchange(first, first.Wrap(first.Packet(second)));
        var accepted = second.Accepted.Count;
        var envelope = first.Wrap(first.Packet(second));

        for (var place = 0; place < envelope.Length * 8; place++)
        {
            var damaged = envelope.ToArray();
            damaged[place / 8] ^= (byte)(1 << (place % 8));
            second.Receives(damaged);
        }

        for (var length = 0; length < envelope.Length; length++)
        {
            second.Receives(envelope[..length]);
        }

        Assert.Equal(accepted, second.Accepted.Count);
        Assert.Equal(envelope.Length * 9, second.Refused.Count);
        second.Receives(envelope);
        Assert.Equal(accepted + 1, second.Accepted.Count);
    }

    [Fact]
    public void What_a_member_cannot_accept_has_a_reason_of_its_own()
    {
        var member = Peer(1, Key);
        var other = Peer(2, Other);
        var plain = Peer(3);
        var foreign = Peer(
            4,
            new Credentials(["staging"], KeyState.Configured([Key]), SwimEncryption.Required)
        );

        Assert.Equal(SwimError.UnknownKey, member.Receives(other.Wrap(other.Packet(member))).Refused[^1]);
        Assert.Equal(SwimError.NotEncrypted, member.Receives(plain.Wrap(plain.Packet(member))).Refused[^1]);
        Assert.Equal(
            SwimError.ForeignCluster,
            member.Receives(foreign.Wrap(plain.Packet(member))).Refused[^1]
        );
        Assert.Equal(SwimError.UnknownKey, plain.Receives(member.Wrap(member.Packet(plain))).Refused[^1]);
        Assert.Equal(SwimError.Decode, member.Receives([1, 2, 3]).Refused[^1]);
    }

    [Fact]
    public void Packets_that_wait_for_a_proof_have_a_bound()
    {
        var (first, second) = Pair(Key);

        for (var packet = 0; packet < 4200; packet++)
        {
            var stranger = Peer(10 + packet, Key);
            second.Receives(stranger.Wrap(stranger.Packet(second)));
            second.DropStale();
        }

        Assert.Equal(4200 - 4096, second.Refused.Count);

        // One that proves it is still let in.
        second.Exchange(first, first.Wrap(first.Packet(second)));
        Assert.Single(second.Accepted);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_packet_that_is_encrypted_and_decrypted_allocates_nothing()
    {
        var (first, second) = Pair(Key);
        second.Exchange(first, first.Wrap(first.Packet(second)));
        var packet = first.Packet(second);

        // By then the times of the last packets have all the room that they get.
        Pass(100_000);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var passed = Pass(1000);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        Assert.Equal(1000, passed);

        int Pass(int packets)
        {
            var accepted = 0;

            for (var count = 0; count < packets; count++)
            {
                accepted += second.Accepts(first, packet) ? 1 : 0;
            }

            return accepted;
        }
    }

    private (GuardedPeer First, GuardedPeer Second) Pair(params SwimKey[] keys) =>
        (Peer(1, keys), Peer(2, keys));

    private GuardedPeer Peer(int number, params SwimKey[] keys) =>
        Peer(number, new Credentials(["swim"], KeyState.Configured(keys), SwimEncryption.Required));

    private GuardedPeer Peer(int number, Credentials ring)
    {
        _peers.Add(new GuardedPeer(ring, At(number), _clock));
        return _peers[^1];
    }
}
