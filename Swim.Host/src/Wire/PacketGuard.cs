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
    Func<NodeIdentity> identity,
    TimeProvider clock
) : IDisposable
{
    // Far more than a cluster has members: each has a session for datagrams and one for streams.
    private const int MaxSessions = 65_536;

    private readonly SendingSession _datagrams = new(clock);
    private readonly SendingSession _streams = new(clock);
    private readonly KnownSessions _known = new(MaxSessions);
    private readonly HeldPackets _held = new(clock);
    private readonly OtherKeys _otherKeys = new(clock);
    private readonly HeardElsewhere _elsewhere = new(clock);
    private readonly GuardAnswer _answer = new();
    private readonly GuardAnswer _notice = new();
    private byte[] _outgoing = new byte[2048];
    private byte[] _incoming = new byte[2048];
    private Credentials _credentials = credentials;
    private ulong _proved;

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

    /// <summary>The keys that a member told us in the envelope that was opened last, as ours are older (R18.3).</summary>
    public KeyState? ReceivedKeys { get; private set; }

    /// <summary>What another member said of a packet of ours in the envelope that was opened last.</summary>
    public PacketNotice? Notice { get; private set; }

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
            var content = packet[PacketFrame.Size..];
            var envelope = Envelope.Room(ref _outgoing, Envelope.Overhead + content.Length);
            cipher.Encrypt(Envelope.PacketKind, SessionOf(channel).Take(), content, envelope);
            return envelope;
        }

        var plain = Envelope.Room(ref _outgoing, Envelope.TagSize + packet.Length);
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
        Notice = null;
        ReceivedKeys = null;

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

        if (
            packet.Length > PacketFrame.Size
            && packet[PacketFrame.Size] == (byte)MessageKind.Announce
            && SigningCodec.Unsigned.TryDecodeHeader(packet[PacketFrame.Size..], out var header, out _)
        )
        {
            NoteAddress(header.Source, source);
            packet = MayHideWrongAddress(header, connection) ? default : packet;
        }

        return SwimError.None;
    }

    /// <summary>
    /// Takes an answer to the envelope that was opened last, if it needs one or more. They go back the way that the envelope came.
    /// </summary>
    public bool TryTakeAnswer(out NodeIdentity destination, out ReadOnlySpan<byte> envelope) =>
        _answer.TryTake(out destination, out envelope) || _notice.TryTake(out destination, out envelope);

    /// <summary>
    /// Takes a packet that waited for the proof that came last; the caller returns its buffer. Packets that arrived twice are
    /// left out and counted in <paramref name="copies"/>.
    /// </summary>
    public bool TryTakeProved(out HeldPacket packet, ref int copies)
    {
        while (_held.TryTake(_proved, out packet))
        {
            if (IsFirst(packet.Number))
            {
                return true;
            }

            packet.Return();
            copies++;
        }

        return false;
    }

    /// <summary>When to call <see cref="DropStale"/> next, as a timestamp of the clock.</summary>
    public long StaleAt => _held.StaleAt;

    /// <summary>Drops the packets whose senders did not prove in time that they are there. Returns how many.</summary>
    public int DropStale()
    {
        var dropped = 0;

        while (_held.TryTakeStale(out var packet))
        {
            packet.Return();
            dropped++;
        }

        return dropped;
    }

    public void RenewSessions()
    {
        _datagrams.Renew();
        _streams.Renew();
    }

    public void Dispose()
    {
        _credentials.Dispose();

        while (_held.TryTakeAny(out var packet))
        {
            packet.Return();
        }
    }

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
        var window = _known.Find(number.Session);

        // Before it is decrypted, as a copy costs its sender nothing. What comes back to us is a copy too.
        if (window?.IsNew(number.Number) == false || _datagrams.Is(number) || _streams.Is(number))
        {
            return SwimError.Replayed;
        }

        if (_credentials.Find(Envelope.Tag(envelope), Envelope.Key(envelope)) is not { } cipher)
        {
            return Refuse(SwimError.UnknownKey, Envelope.Key(envelope), envelope.Length, source);
        }

        var opened = Envelope.Room(ref _incoming, PacketFrame.Size + length);
        var content = opened[PacketFrame.Size..];

        if (!cipher.TryDecrypt(envelope, content))
        {
            return SwimError.Forged;
        }

        switch (envelope[Envelope.TagSize])
        {
            case Envelope.HelloKind:
                return HandleHello(content, number, window, cipher);
            case Envelope.KeysKind:
                return TakeKeys(content, number, window);
            default:
                PacketFrame.Write(opened);
                return Accept(opened, number, window, source, connection, cipher, out packet);
        }
    }

    private SwimError Accept(
        ReadOnlySpan<byte> opened,
        PacketNumber number,
        ReplayWindow? window,
        NodeIdentity source,
        StreamConnection? connection,
        PacketCipher cipher,
        out ReadOnlySpan<byte> packet
    )
    {
        packet = default;

        // The usual packet is read once, by the instance: its sender matters here only if it may need another key.
        PacketHeader<NodeIdentity> header = default;
        var isAhead = _credentials.Keys is { IsUsed: false } keys && cipher.Key == keys.Ring.Keys[0].Number;

        if (
            (window is null || !_otherKeys.AreNone || isAhead)
            && !SigningCodec.Unsigned.TryDecodeHeader(opened[PacketFrame.Size..], out header, out _)
        )
        {
            return SwimError.Decode;
        }

        // R18.3: it may have dropped the key that we send with, while we were cut off.
        if (isAhead)
        {
            _otherKeys.Need(header.Source, cipher, _credentials);
        }

        if (window is not null)
        {
            _otherKeys.Heard(header.Source, cipher, _credentials);
            window.Add(number.Number);
            packet = opened;
        }
        else if (!MayHideWrongAddress(header, connection) && _held.Add(number, opened, connection))
        {
            var session = SessionOf(connection is null ? PacketChannel.Datagram : PacketChannel.Stream);
            var age = (uint)Math.Min(session.Age.TotalMilliseconds, uint.MaxValue);
            var hello = new Hello(number, true, age, identity(), default);
            _answer.SayHello(hello, header.Source, session.Take(), cipher);
            NoteAddress(header.Source, source);
        }

        return SwimError.None;
    }

    /// <summary>Takes a Hello: its sender is there if it answers what we sent lately.</summary>
    private SwimError HandleHello(
        ReadOnlySpan<byte> content,
        PacketNumber number,
        ReplayWindow? window,
        PacketCipher cipher
    )
    {
        if (!Hello.TryRead(content, out var hello))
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

        if (hello.Asks)
        {
            var oldest = session.FirstWithin(TimeSpan.FromMilliseconds(hello.Value));
            var ring = _credentials.Keys.Ring.Id;
            var answer = new Hello(number, false, oldest, identity(), ring);
            _answer.SayHello(answer, hello.Source, session.Take(), cipher);
        }
        else
        {
            window.Lower(hello.Value);
            _proved = number.Session;

            var ring = _credentials.Keys.Ring.Id;

            // Of members without a ring each may be configured with other keys.
            if (hello.Ring.CompareTo(ring) < 0 || ring == KeyRingId.Configured)
            {
                _otherKeys.Need(hello.Source, cipher, _credentials);
            }

            if (hello.Ring.CompareTo(ring) < 0)
            {
                var keys = _credentials.Keys.ToBytes();
                _answer.Encrypt(hello.Source, Envelope.KeysKind, keys, session.Take(), cipher);
            }
        }

        return SwimError.None;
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
        ReceivedKeys = KeyState.Read(content);
        return ReceivedKeys is null ? SwimError.Decode : SwimError.None;
    }

    /// <summary>Whether a packet that was held did not arrive before; remembers it.</summary>
    private bool IsFirst(PacketNumber number)
    {
        if (_known.Find(number.Session) is not { } window || !window.IsNew(number.Number))
        {
            return false;
        }

        window.Add(number.Number);
        return true;
    }

    private SendingSession SessionOf(PacketChannel channel) =>
        channel == PacketChannel.Stream ? _streams : _datagrams;
}
