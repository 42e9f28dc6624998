using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// A stream without its socket: bytes to frames and back, and the limits of time. Both ends send frames, whichever of them
/// connected: four bytes with the length, big-endian, and that many bytes. The first fault closes it.
/// </summary>
internal sealed class StreamConnection(StreamSettings settings, bool isIncoming, TimeSpan openedAt)
{
    public const int PrefixSize = sizeof(int);

    private const int FirstBufferSize = 4096;

    private readonly Queue<(NodeIdentity Destination, byte[] Buffer, int Size)> _unsent = [];
    private readonly byte[] _prefix = new byte[PrefixSize];

    // The frame that arrives, once its length is known; and the bytes so far, of it or else of its length.
    private byte[]? _frame;
    private int _filled;
    private int _written;
    private int _untaken;
    private bool _hasReceived;
    private TimeSpan? _readingSince;
    private TimeSpan? _writingSince;
    private TimeSpan _idleSince = openedAt;

    public bool IsIncoming => isIncoming;

    /// <summary>Whether this member has opened it for a watch (R14.13), and so for no other frames.</summary>
    public bool IsWatch { get; init; }

    /// <summary>Whether datagrams carry it instead of TCP (R16.11).</summary>
    public bool IsOfDatagrams { get; init; }

    /// <summary>Whether it stays open however long it is idle, because it belongs to a watch.</summary>
    public bool IsKept { get; set; }

    /// <summary>Whether the member has accepted a packet from it.</summary>
    public bool IsFromMember { get; set; }

    /// <summary>Whether a limit of time applies to it now.</summary>
    public bool HasDeadline => !IsKept || IsBusy;

    public bool IsClosed { get; private set; }

    /// <summary>The fault of the other end for which it was closed.</summary>
    public StreamRefusal? Refusal { get; private set; }

    /// <summary>Whether it is not read until its frames are taken, for which the sender cannot be blamed.</summary>
    public bool IsPaused { get; set; }

    public int QueuedBytes { get; private set; }

    /// <summary>Counts the bytes that have arrived, so that a slow connection can be told from one that hangs. Any thread may read it.</summary>
    public uint ReadBytes { get; set; }

    /// <summary>The bytes to write next.</summary>
    public ReadOnlySpan<byte> Unwritten =>
        _unsent.TryPeek(out var first) ? first.Buffer.AsSpan(_written..first.Size) : default;

    /// <summary>Where the next bytes that arrive belong.</summary>
    public Span<byte> Room =>
        (_frame is null ? _prefix : _frame.AsSpan(0, Math.Min(_frame.Length, Length)))[_filled..];

    private bool IsBusy => _readingSince is not null || _writingSince is not null || _untaken > 0;

    private int Length => BinaryPrimitives.ReadInt32BigEndian(_prefix);

    /// <summary>Copies a frame into the queue, if there is room for it.</summary>
    public bool TryQueue(NodeIdentity destination, ReadOnlySpan<byte> data, TimeSpan now)
    {
        var size = PrefixSize + data.Length;

        if (QueuedBytes + size > settings.MaxQueuedBytes)
        {
            return false;
        }

        var buffer = settings.Buffers.Rent(size);
        BinaryPrimitives.WriteInt32BigEndian(buffer, data.Length);
        data.CopyTo(buffer.AsSpan(PrefixSize));
        _unsent.Enqueue((destination, buffer, size));
        QueuedBytes += size;
        _writingSince ??= now;
        return true;
    }

    /// <summary>So many bytes of <see cref="Unwritten"/> were written.</summary>
    public void Wrote(int count, TimeSpan now)
    {
        _written += count;

        if (_written == _unsent.Peek().Size)
        {
            Dequeue();
            (_written, _idleSince) = (0, now);
            _writingSince = _unsent.Count > 0 ? now : null;
        }
    }

    /// <summary>So many bytes arrived in <see cref="Room"/>. Returns the frame that they complete.</summary>
    public StreamFrame? Read(int count, TimeSpan now)
    {
        _filled += count;
        ReadBytes += (uint)count;
        _readingSince ??= now;

        if (!Room.IsEmpty)
        {
            return null;
        }

        if (Length is < 1 or > StreamSettings.MaxFrameSize)
        {
            Close(StreamRefusal.FrameSize);
        }
        else if (_frame is null)
        {
            (_frame, _filled) = (settings.Buffers.Rent(Math.Min(Length, FirstBufferSize)), 0);
        }
        else if (_filled < Length)
        {
            // The buffer grows with the bytes that arrived, whatever the length claims.
            var larger = settings.Buffers.Rent(Math.Min(Length, 2 * _filled));
            _frame.CopyTo(larger, 0);
            settings.Buffers.Return(_frame);
            _frame = larger;
        }
        else
        {
            var frame = new StreamFrame(_frame, Length, this, settings.Buffers);
            (_frame, _filled, _readingSince, _hasReceived) = (null, 0, null, true);
            _untaken++;
            return frame;
        }

        return null;
    }

    /// <summary>The member took one of its frames.</summary>
    public void Taken(TimeSpan now)
    {
        _idleSince = now;
        IsPaused &= --_untaken > 0;
    }

    /// <summary>Closes it if a limit of time is exceeded.</summary>
    public void CheckDeadlines(TimeSpan now)
    {
        var idleTimeout = isIncoming ? settings.IncomingIdleTimeout : settings.OutgoingIdleTimeout;

        if (now - _readingSince >= settings.FrameTimeout)
        {
            Close(StreamRefusal.SlowFrame);
        }
        else if (now - _writingSince >= settings.WriteTimeout)
        {
            Close(StreamRefusal.SlowReader);
        }
        else if (!IsBusy && !IsKept && now - _idleSince >= idleTimeout)
        {
            Close(isIncoming && !_hasReceived ? StreamRefusal.Silent : null);
        }
    }

    public void Close(StreamRefusal? refusal = null) =>
        (IsClosed, Refusal) = (true, IsClosed ? Refusal : refusal);

    /// <summary>Frees its buffers, once, at its end. Returns the members whose frames were not written.</summary>
    public HashSet<NodeIdentity> Release()
    {
        if (_frame is not null)
        {
            settings.Buffers.Return(_frame);
        }

        return [.. Enumerable.Range(0, _unsent.Count).Select(_ => Dequeue())];
    }

    private NodeIdentity Dequeue()
    {
        var (destination, buffer, size) = _unsent.Dequeue();
        settings.Buffers.Return(buffer);
        QueuedBytes -= size;
        return destination;
    }
}
