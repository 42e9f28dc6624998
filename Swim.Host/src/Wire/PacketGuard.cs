using System.Buffers.Binary;
using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Puts packets into envelopes, and takes them out: refuses those of other clusters (R18.1), of strangers, and those that
/// arrive again (R18.2). Only the loop of the node uses it, and spans that it returns are valid until its next call.
/// </summary>
internal sealed partial class PacketGuard(
    Credentials credentials,
    int maxPacketSize,
    IGuardedMember member,
    TimeProvider clock
) : IDisposable
{
    // Far more than a cluster has members: each has a session for datagrams and one for streams.
    private const int MaxSessions = 65_536;

    // A buffer must hold a segment of a channel, which may be longer than the packets of membership.
    private const int MinBufferSize = 2048;

    private readonly SendingSession _datagrams = new(clock);
    private readonly SendingSession _streams = new(clock);
    private readonly KnownSessions _known = new(MaxSessions, clock);
    private readonly HeldPackets _held = new(clock);
    private readonly OtherKeys _otherKeys = new(clock);
    private readonly HeardElsewhere _elsewhere = new(clock);
    private readonly byte[] _outgoing = new byte[Math.Max(MinBufferSize, maxPacketSize + Envelope.MaxAdded)];
    private readonly byte[] _incoming = new byte[Math.Max(MinBufferSize, maxPacketSize + Envelope.MaxAdded)];
    private Credentials _credentials = credentials;

    /// <summary>Whether packets have no envelope, as those of foca (R19).</summary>
    public bool IsOff { get; init; }

    /// <summary>The names and keys in use.</summary>
    public Credentials Credentials
    {
        get => _credentials;
        set
        {
            _credentials.Dispose();
            _credentials = value;
        }
    }

    /// <summary>The envelope of a packet that is sent now.</summary>
    public ReadOnlySpan<byte> Wrap(NodeIdentity destination, ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        if (IsOff)
        {
            return packet;
        }

        if (_credentials.Sending is { } sending)
        {
            var cipher = _otherKeys.Find(destination, _credentials) ?? sending;
            return Encrypt(Envelope.PacketKind, packet[PacketFrame.Size..], SessionOf(channel), cipher);
        }

        var plain = Envelope.Room(_outgoing, Envelope.TagSize + packet.Length);
        BinaryPrimitives.WriteUInt32BigEndian(plain, _credentials.Tag);
        packet.CopyTo(plain[Envelope.TagSize..]);
        return plain;
    }

    /// <summary>Takes a packet out of its envelope.</summary>
    /// <param name="envelope">What arrived.</param>
    /// <param name="source">Where a datagram came from, as the system says; the default value if that is not known.</param>
    /// <param name="connection">The stream that it came over; null for a datagram.</param>
    /// <param name="packet">The packet; empty if it is refused, or waits, or if the envelope had none.</param>
    /// <returns>Why it is refused.</returns>
    public SwimError Open(
        ReadOnlySpan<byte> envelope,
        NodeIdentity source,
        StreamConnection? connection,
        out ReadOnlySpan<byte> packet
    )
    {
        packet = default;
        DropStale();

        if (IsOff)
        {
            packet = envelope;
            return SwimError.None;
        }

        if (envelope.Length <= Envelope.TagSize)
        {
            return SwimError.Decode;
        }

        if (!_credentials.Accepts(Envelope.Tag(envelope)))
        {
            return Refuse(SwimError.ForeignCluster, 0, envelope.Length, source);
        }

        switch (envelope[Envelope.TagSize])
        {
            case Envelope.PacketKind or Envelope.HelloKind or Envelope.KeysKind:
                return OpenEncrypted(envelope, source, connection, out packet);
            case Envelope.NoticeKind:
                return HandleNotice(envelope, source);
        }

        if (!_credentials.AcceptsPlain)
        {
            return Refuse(SwimError.NotEncrypted, 0, envelope.Length, source);
        }

        packet = envelope[Envelope.TagSize..];

        if (SigningCodec.AnnounceIn(packet) is { } header && header.Source != member.Identity)
        {
            NoteAddress(header.Source, source);
            packet = MayHideWrongAddress(header, connection) ? default : packet;
        }

        return SwimError.None;
    }

    /// <summary>When to call <see cref="DropStale"/> next, as a timestamp of the clock.</summary>
    public long StaleAt => _held.StaleAt;

    /// <summary>Drops the packets whose senders did not prove in time that they are there.</summary>
    public void DropStale()
    {
        while (_held.TryTakeStale(out _))
        {
            member.CountCopy();
        }
    }

    public void RenewSessions()
    {
        _datagrams.Renew();
        _streams.Renew();
    }

    public void Dispose() => _credentials.Dispose();

    private SwimError OpenEncrypted(
        ReadOnlySpan<byte> envelope,
        NodeIdentity source,
        StreamConnection? connection,
        out ReadOnlySpan<byte> packet
    )
    {
        packet = default;
        var length = envelope.Length - Envelope.Overhead;

        if (length <= 0)
        {
            return SwimError.Decode;
        }

        if (connection is null && length + PacketFrame.Size > maxPacketSize)
        {
            return SwimError.DataTooBig;
        }

        var number = Envelope.Number(envelope);
        var window = WindowOf(number, envelope[Envelope.TagSize]);
        var own =
            _datagrams.Is(number) ? _datagrams
            : _streams.Is(number) ? _streams
            : null;

        // A replayed packet is refused before it is decrypted, because a copy costs its sender nothing.
        if (window?.IsNew(number.Number) == false || own?.SentLately(number) == false)
        {
            return SwimError.Replayed;
        }

        if (_credentials.Find(Envelope.Tag(envelope), Envelope.Key(envelope)) is not { } cipher)
        {
            return Refuse(SwimError.UnknownKey, Envelope.Key(envelope), envelope.Length, source);
        }

        var opened = Envelope.Room(_incoming, PacketFrame.Size + length);
        var content = opened[PacketFrame.Size..];

        if (!cipher.TryDecrypt(envelope, content))
        {
            return SwimError.Forged;
        }

        PacketFrame.Write(opened);

        switch (envelope[Envelope.TagSize])
        {
            // R16.13: a seed can lead back to this member. Any other packet of ours that comes back is a copy.
            case Envelope.PacketKind when own is not null && Referral.IsRequestOf(member.Identity, opened):
                packet = opened;
                return SwimError.None;
            case var _ when own is not null:
                return SwimError.Replayed;
            case Envelope.HelloKind:
                return HandleHello(content, number, window, connection, cipher);
            case Envelope.KeysKind:
                return TakeKeys(content, number, window);
            default:
                var error = Accept(opened, number, window, source, connection, cipher);
                packet = error == SwimError.None && window is not null ? opened : default;
                return error;
        }
    }

    /// <summary>Returns the window of a session; null if the session is unknown, or if this packet must wait for a proof like one of an unknown session.</summary>
    private ReplayWindow? WindowOf(PacketNumber number, byte kind) =>
        _known.Find(number.Session) is { } window
        && !(kind == Envelope.PacketKind && window.IsUnproved(number.Number))
            ? window
            : null;

    /// <summary>Accepts a packet of a session that is known. That of another one waits, and its sender is asked for a proof.</summary>
    private SwimError Accept(
        ReadOnlySpan<byte> opened,
        PacketNumber number,
        ReplayWindow? window,
        NodeIdentity source,
        StreamConnection? connection,
        PacketCipher cipher
    )
    {
        var keys = _credentials.Keys;
        var isAhead = keys.IsAhead(cipher.Key);
        var isBehind = keys is { IsUsed: true, IsDone: false } && cipher.Key != keys.Ring.Keys[0].Number;

        // The usual packet is read once, by the instance: its sender matters here only if it may need another key.
        if (window is not null && _otherKeys.AreNone && !isAhead && !isBehind)
        {
            window.Add(number.Number);
            return SwimError.None;
        }

        var header = SigningCodec.HeaderOf(opened);

        if ((header?.Source ?? ChannelSegment.Read(opened)?.Sender) is not { } sender)
        {
            return SwimError.Decode;
        }

        // R18.3: it may have dropped the key that we send with, while we were cut off.
        if (isAhead)
        {
            _otherKeys.Need(sender, cipher, _credentials);
        }

        if (window is not null)
        {
            _otherKeys.Heard(sender, cipher, _credentials);
            window.Add(number.Number);

            // R18.3: it may have been cut off before it got our key. Its Hello names its ring, and then we send ours.
            if (isBehind && !member.IsActive(sender))
            {
                AskForHello(sender, number, connection, cipher);
            }
        }
        else if (MayHideWrongAddress(header, connection))
        {
            member.TryAddress(sender);
        }
        else if (_held.Add(number, opened, connection))
        {
            AskForHello(sender, number, connection, cipher);
            NoteAddress(sender, source);
        }

        return SwimError.None;
    }

    private void AskForHello(
        NodeIdentity sender,
        PacketNumber number,
        StreamConnection? connection,
        PacketCipher cipher
    )
    {
        var session = SessionOf(connection is null ? PacketChannel.Datagram : PacketChannel.Stream);
        var age = (uint)Math.Min(session.Age.TotalMilliseconds, uint.MaxValue);
        var hello = new Hello(number, true, age, member.Identity, default);
        member.Send(sender, Encrypt(hello, session, cipher), connection);
    }

    /// <summary>Takes a Hello: its sender is there if it answers what we sent lately.</summary>
    private SwimError HandleHello(
        ReadOnlySpan<byte> content,
        PacketNumber number,
        ReplayWindow? window,
        StreamConnection? connection,
        PacketCipher cipher
    )
    {
        if (Hello.Read(content) is not { } hello)
        {
            return SwimError.Decode;
        }

        var session = _datagrams.SentLately(hello.Answered) ? _datagrams : _streams;

        if (!session.SentLately(hello.Answered))
        {
            return SwimError.Replayed;
        }

        if (window is null)
        {
            window = new ReplayWindow(number.Number);
            _known.Add(number.Session, window);
        }

        window.Add(number.Number);
        _otherKeys.Heard(hello.Source, cipher, _credentials);
        var ring = _credentials.Keys.Ring.Id;

        if (hello.Asks)
        {
            var oldest = session.FirstWithin(TimeSpan.FromMilliseconds(hello.Value));
            var answer = new Hello(number, false, oldest, member.Identity, ring);
            member.Send(hello.Source, Encrypt(answer, session, cipher), connection);
            member.NoteHello(hello.Source, connection);
            return SwimError.None;
        }

        // Of members without a ring each may be configured with other keys.
        if (hello.Ring.CompareTo(ring) < 0 || ring == KeyRingId.Configured)
        {
            _otherKeys.Need(hello.Source, cipher, _credentials);
        }

        if (hello.Ring.CompareTo(ring) < 0)
        {
            var keys = _credentials.Keys.ToBytes();
            member.Send(hello.Source, Encrypt(Envelope.KeysKind, keys, session, cipher), connection);
        }

        window.Lower(hello.Value);
        Release(number.Session, window);
        return SwimError.None;
    }

    /// <summary>Hands on the packets that waited for the proof of their session, each once.</summary>
    private void Release(ulong session, ReplayWindow window)
    {
        while (_held.TryTake(session, out var held))
        {
            if (window.IsNew(held.Number.Number))
            {
                window.Add(held.Number.Number);
                member.Handle(held.Data, held.Connection);
            }
            else
            {
                member.CountCopy();
            }
        }
    }

    /// <summary>R18.3: a member that let us in tells us later keys than ours.</summary>
    private SwimError TakeKeys(ReadOnlySpan<byte> content, PacketNumber number, ReplayWindow? window)
    {
        // It was told by a member whose session we know, as it comes after a Hello.
        if (window is null)
        {
            return SwimError.Replayed;
        }

        window.Add(number.Number);

        if (KeyState.Read(content) is not { } keys)
        {
            return SwimError.Decode;
        }

        member.TakeKeys(keys);
        return SwimError.None;
    }

    /// <summary>Answers have the key of what they answer, which the other surely has.</summary>
    private ReadOnlySpan<byte> Encrypt(Hello hello, SendingSession session, PacketCipher cipher)
    {
        Span<byte> content = stackalloc byte[Hello.MaxSize];
        return Encrypt(Envelope.HelloKind, content[..hello.Write(content)], session, cipher);
    }

    private ReadOnlySpan<byte> Encrypt(
        byte kind,
        scoped ReadOnlySpan<byte> content,
        SendingSession session,
        PacketCipher cipher
    )
    {
        var envelope = Envelope.Room(_outgoing, Envelope.Overhead + content.Length);
        cipher.Encrypt(kind, session.Take(), content, envelope);
        return envelope;
    }

    private SendingSession SessionOf(PacketChannel channel) =>
        channel == PacketChannel.Stream ? _streams : _datagrams;
}
