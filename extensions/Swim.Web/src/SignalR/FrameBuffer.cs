namespace Swim.Web.SignalR;

/// <summary>Keeps hub messages for a time in which they cannot be sent, and then hands them over in their order. Any thread may use it.</summary>
internal sealed class FrameBuffer(int maxBytes)
{
    private readonly Lock _lock = new();

    // It is null outside of such a time.
    private volatile List<byte[]>? _frames;
    private int _bytes;
    private bool _isClosed;

    public bool IsActive => _frames is not null;

    public bool HasFrames => _frames is { Count: > 0 };

    public void Begin()
    {
        lock (_lock)
        {
            _frames ??= _isClosed ? null : [];
        }
    }

    /// <summary>Returns false if it is not active, or is full.</summary>
    public bool TryAdd(byte[] frame, out bool isFull)
    {
        lock (_lock)
        {
            isFull = _frames is not null && _bytes + frame.Length > maxBytes;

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

    /// <summary>Ends it for good. A sender may still know a peer that is forgotten, and must not keep a frame that is never reported.</summary>
    public void Close(Action<byte[]> handle)
    {
        lock (_lock)
        {
            _isClosed = true;
            End(handle);
        }
    }
}
