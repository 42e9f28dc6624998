using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// The buffers of one connection of a channel. This class splits the received bytes into frames, which are length-prefixed batches of records, and
/// builds the frames to send. Both buffers grow with the traffic, and shrink again when only small frames pass.
/// </summary>
internal sealed class ChannelFrames : IDisposable
{
    /// <summary>The size in bytes at which no further record is added to a frame.</summary>
    public const int BatchSize = 128 << 10;

    /// <summary>The longest frame: a batch that is almost full, and the longest record.</summary>
    public const int MaxSize = MessagingOptions.MaxPayloadBytes + 2 * BatchSize;

    /// <summary>The longest frame of the handshake, whose sender is not authenticated yet.</summary>
    public const int MaxHandshakeSize = 128;

    private const int PrefixSize = StreamConnection.PrefixSize;
    private const int SmallSize = 4096;
    private const int SmallFramesBeforeShrinking = 16;

    private byte[] _input = new byte[SmallSize];
    private byte[] _output = new byte[SmallSize];
    private int _inputStart;
    private int _inputEnd;
    private int _outputEnd = PrefixSize;
    private int _smallReads;
    private int _smallWrites;

    /// <summary>The cipher of the connection; null while the greetings are exchanged, and on an unencrypted connection.</summary>
    public ChannelCipher? Cipher { get; set; }

    /// <summary>The free part of the receive buffer, into which the socket reads. It is never empty.</summary>
    public Memory<byte> ReceiveBuffer => _input.AsMemory(_inputEnd);

    /// <summary>The size in bytes of the frame that is being built.</summary>
    public int PendingSize => _outputEnd - PrefixSize;

    /// <summary>Records how many bytes have arrived in <see cref="ReceiveBuffer"/>. Then call <see cref="TryRead"/> until it returns false.</summary>
    public void Filled(int count)
    {
        _inputEnd += count;
        _smallReads = count < SmallSize / 2 ? _smallReads + 1 : 0;
    }

    /// <summary>Reads the next frame, and returns false if it is incomplete or faulty. The content is valid until the next call.</summary>
    /// <param name="maxSize">The longest frame that is acceptable now.</param>
    /// <param name="content">The content, decrypted.</param>
    /// <param name="isFaulty">Whether the frame is too long or does not decrypt, so that the connection must be closed.</param>
    public bool TryRead(int maxSize, out ReadOnlySpan<byte> content, out bool isFaulty)
    {
        content = default;
        var unread = _input.AsSpan(_inputStart.._inputEnd);
        var length = unread.Length < PrefixSize ? (int?)null : BinaryPrimitives.ReadInt32BigEndian(unread);
        isFaulty = length < 1 || length > maxSize;

        if (isFaulty || length is not { } size || unread.Length < PrefixSize + size)
        {
            MakeRoom();
            return false;
        }

        var frame = unread.Slice(PrefixSize, size);
        _inputStart += PrefixSize + size;
        isFaulty = Cipher?.TryDecrypt(frame) == false;
        content = Cipher is null || isFaulty ? frame : frame[..^Envelope.ProofSize];
        return !isFaulty;
    }

    /// <summary>Adds bytes to the frame that is being built.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (PendingSize == 0 && _smallWrites > SmallFramesBeforeShrinking && _output.Length > SmallSize)
        {
            _output = new byte[SmallSize];
        }

        var needed = _outputEnd + bytes.Length + Envelope.ProofSize;

        if (needed > _output.Length)
        {
            Array.Resize(ref _output, Math.Max(needed, 2 * _output.Length));
        }

        bytes.CopyTo(_output.AsSpan(_outputEnd));
        _outputEnd += bytes.Length;
    }

    /// <summary>Ends the frame that is being built. Its bytes are valid until the next <see cref="Write"/>.</summary>
    public OutgoingFrame EndFrame()
    {
        var size = PendingSize + (Cipher is null ? 0 : Envelope.ProofSize);
        BinaryPrimitives.WriteInt32BigEndian(_output, size);
        _outputEnd = PrefixSize;
        _smallWrites = size < SmallSize / 2 ? _smallWrites + 1 : 0;
        return new OutgoingFrame(_output.AsMemory(0, PrefixSize + size), Cipher);
    }

    /// <summary>Returns a whole frame in a new array. The output buffer is not used, because the socket may still be sending from that buffer.</summary>
    public byte[] FrameOf(ReadOnlySpan<byte> content)
    {
        var frame = new byte[PrefixSize + content.Length + (Cipher is null ? 0 : Envelope.ProofSize)];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - PrefixSize);
        content.CopyTo(frame.AsSpan(PrefixSize));
        Cipher?.Encrypt(frame.AsSpan(PrefixSize));
        return frame;
    }

    public void Dispose() => Cipher?.Dispose();

    /// <summary>
    /// Moves an incomplete frame to the front of the receive buffer, and resizes the buffer. The buffer grows only with the bytes that have arrived,
    /// whatever a length prefix claims.
    /// </summary>
    private void MakeRoom()
    {
        var unread = _input.AsSpan(_inputStart.._inputEnd);
        var wasFilled = _inputEnd == _input.Length;

        if (unread.Length == _input.Length || (wasFilled && _input.Length < 2 * BatchSize))
        {
            _input = new byte[2 * _input.Length];
        }
        else if (unread.IsEmpty && _smallReads > SmallFramesBeforeShrinking && _input.Length > SmallSize)
        {
            _input = new byte[SmallSize];
        }
        else if (_inputStart == 0)
        {
            return;
        }

        unread.CopyTo(_input);
        _inputStart = 0;
        _inputEnd = unread.Length;
    }
}
