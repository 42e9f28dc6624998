namespace Swim.Web.SignalR;

/// <summary>
/// The hub messages for a peer that is down but may return. The messenger keeps what it accepted before the peer was declared down, but
/// accepts nothing more, so the later messages wait here. Any thread may use it.
/// </summary>
internal sealed class OutageBuffer
{
    public const int MaxBytes = 4 << 20;

    private readonly Lock _lock = new();

    // It is null unless the peer is down.
    private volatile List<byte[]>? _frames;
    private int _bytes;
    private bool _isClosed;

    public bool IsActive => _frames is not null;

    public void Begin()
    {
        lock (_lock)
        {
            _frames ??= _isClosed ? null : [];
        }
    }

    /// <summary>Returns false if the peer is not down, or if the buffer is full.</summary>
    public bool TryAdd(byte[] frame, out bool isFull)
    {
        lock (_lock)
        {
            isFull = _frames is not null && _bytes + frame.Length > MaxBytes;

            if (_frames is null || isFull)
            {
                return false;
            }

            _frames.Add(frame);
            _bytes += frame.Length;
            return true;
        }
    }

    /// <summary>Hands over the frames in their order. It holds the lock meanwhile, so that no later frame overtakes them.</summary>
    public void End(Action<byte[]> handle)
    {
        lock (_lock)
        {
            _frames?.ForEach(handle);
            _frames = null;
            _bytes = 0;
        }
    }

    /// <summary>Ends the last outage. A sender may still know a peer that is forgotten, and must not keep a frame that is never reported.</summary>
    public void Close(Action<byte[]> handle)
    {
        lock (_lock)
        {
            _isClosed = true;
            End(handle);
        }
    }
}
