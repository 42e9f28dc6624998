namespace Swim.Web.SignalR;

/// <summary>The hub messages for other instances that were sent before this one had joined. Any thread may use it.</summary>
internal sealed class HeldBackFrames(HubBackplaneTelemetry telemetry)
{
    private const int MaxBytes = 16 << 20;

    private readonly Lock _lock = new();

    // It is null once the start is over.
    private volatile List<byte[]>? _frames = [];
    private int _bytes;

    public bool IsHolding => _frames is not null;

    public bool HasFrames => _frames is { Count: > 0 };

    /// <summary>Returns false if the start is over. A frame that does not fit is reported.</summary>
    public bool TryAdd(byte[] frame)
    {
        using var scope = _lock.EnterScope();

        if (_frames is null)
        {
            return false;
        }

        if (_bytes + frame.Length > MaxBytes)
        {
            telemetry.NotJoined(1);
        }
        else
        {
            _frames.Add(frame);
            _bytes += frame.Length;
        }

        return true;
    }

    /// <summary>Hands over the frames in their order. It holds the lock meanwhile, so that no later frame overtakes them.</summary>
    public void End(Action<byte[]> send)
    {
        using var scope = _lock.EnterScope();
        _frames?.ForEach(send);
        _frames = null;
    }

    public void Drop() => End(_ => telemetry.NotJoined(1));
}
