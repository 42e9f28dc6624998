namespace Swim.Host.Tests;

/// <summary>The edge cases of the parts that <see cref="PacketGuard"/> is made of.</summary>
public sealed class EnvelopePartTests
{
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public void A_packet_that_is_longer_than_the_buffer_gets_its_room()
    {
        var buffer = new byte[16];

        Assert.Equal(1000, Envelope.Room(buffer, 1000).Length);
    }

    [Fact]
    public void Each_member_that_was_heard_elsewhere_is_remembered_for_three_seconds()
    {
        var heard = new HeardElsewhere(_clock);
        heard.Add(At(1));
        _clock.Advance(TimeSpan.FromSeconds(2));
        heard.Add(At(2));

        Assert.True(heard.Contains(At(1)));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(heard.Contains(At(1)));
        Assert.True(heard.Contains(At(2)));
    }

    [Fact]
    public void A_hello_with_an_unknown_flag_is_not_read()
    {
        var hello = new Hello(new PacketNumber(1, 2), Asks: false, 3, At(1), new KeyRingId(4, 5));
        var bytes = new byte[Hello.MaxSize];
        var length = hello.Write(bytes);

        Assert.Equal(hello, Hello.Read(bytes.AsSpan(0, length)));
        bytes[Envelope.NonceSize] = 2;
        Assert.Null(Hello.Read(bytes.AsSpan(0, length)));
    }

    [Fact]
    public void A_notice_with_more_bytes_behind_it_is_not_read()
    {
        var notice = new PacketNotice(SwimError.UnknownKey, 1, 2);
        var bytes = new byte[PacketNotice.Size + 1];
        notice.Write(tag: 3, bytes);

        Assert.Equal(notice, PacketNotice.Read(bytes.AsSpan(0, PacketNotice.Size)));
        Assert.Null(PacketNotice.Read(bytes));
    }

    [Fact]
    public void A_later_proof_does_not_raise_the_oldest_number_of_a_window()
    {
        var window = new ReplayWindow(oldest: 100);
        window.Lower(50);
        window.Lower(80);

        Assert.True(window.IsNew(50));
        Assert.False(window.IsNew(49));
    }

    [Fact]
    public void A_number_that_was_not_taken_yet_was_not_sent_lately()
    {
        var session = new SendingSession(new MemberClock(Midnight));
        var sent = session.Take();

        Assert.True(session.SentLately(sent));
        Assert.False(session.SentLately(sent with { Number = sent.Number + 1 }));
    }

    [Fact]
    public void Two_clusters_with_one_key_encrypt_differently()
    {
        var key = SwimKey.Create();

        Assert.NotEqual(Encrypted("swim"), Encrypted("staging"));

        byte[] Encrypted(string cluster)
        {
            using var cipher = new PacketCipher(key, cluster);
            var envelope = new byte[Envelope.Overhead + 16];
            cipher.Encrypt(Envelope.PacketKind, default, new byte[16], envelope);
            return envelope[Envelope.ContentOffset..^Envelope.ProofSize];
        }
    }

    [Fact]
    public void A_signature_before_incarnation_zero_is_refused()
    {
        var record = new byte[NodeIdentityCodec.Instance.GetMemberSize(Alive(At(1)))];
        NodeIdentityCodec.Instance.EncodeMember(Alive(At(1)), record);
        const byte SignedMark = 31;
        byte[] signed = [SignedMark, .. new byte[ISignatures.SignatureSize], .. record];

        Assert.True(SigningCodec.Unsigned.TryDecodeMember(record, out _, out _));
        Assert.False(SigningCodec.Unsigned.TryDecodeMember(signed, out _, out _));
    }

    [Theory]
    [InlineData(PacketNotice.Size, 0)]
    [InlineData(PacketNotice.Size + 1, 1)]
    public void A_refusal_is_sent_only_if_it_is_shorter_than_the_packet(int length, int notices)
    {
        var one = new VirtualCluster().Start();
        var before = one.Member.Telemetry.Statistics.PacketsSent;

        one.Process.Call(now => one.Member.ReceiveDatagram(now, new byte[length], At(9)));

        Assert.Equal(notices, one.Member.Telemetry.Statistics.PacketsSent - before);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_member_sends_no_notice_to_a_proxy_at_its_own_address(bool isOwnAddress, int notices)
    {
        var cluster = new VirtualCluster();
        var one = cluster.Start();
        var proxy = isOwnAddress ? one : cluster.Add();
        var sent = new List<byte[]>();
        cluster.Tap = (_, _, bytes) => sent.Add(bytes);

        one.Receive(RawPacket.Encode(Header(MessageKind.Announce, At(9), one.Identity)), proxy);
        cluster.Run(0.1);

        Assert.Equal(notices, sent.Count(bytes => PacketNotice.Read(bytes) is not null));
    }
}
