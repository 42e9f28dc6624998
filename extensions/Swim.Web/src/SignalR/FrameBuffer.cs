namespace Swim.Web.SignalR;

/// <summary>
/// Buffers hub messages while they cannot be sent, and then hands them over in their order. The buffer is active from <see cref="Begin"/> to
/// <see cref="End"/>. Any thread may use it.
/// </summary>
internal sealed class FrameBuffer(int maxBytes)
{
    private readonly Lock _lock = new();

    // Null while the buffer is not active.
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

    /// <summary>Adds a frame. Returns false if the buffer is not active, or is full.</summary>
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

    /// <summary>
    /// Hands over the frames, and keeps the buffer from becoming active again. A sender may still refer to a forgotten peer, and a frame buffered for
    /// that peer would never be sent or reported.
    /// </summary>
    public void Close(Action<byte[]> handle)
    {
        lock (_lock)
        {
            _isClosed = true;
            End(handle);
        }
    }
}
