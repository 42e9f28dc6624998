namespace Swim.Host;

/// <summary>The deadline that the steps of a disposal share. It can be extended, so that the steps after a long handover still have time.</summary>
internal sealed class StopDeadline(TimeProvider clock, TimeSpan time) : IDisposable
{
    private long _setAt = clock.GetTimestamp();
    private TimeSpan _time = time;
    private CancellationTokenSource _source = new(time, clock);

    /// <summary>Is cancelled when the time is up.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Extends the deadline so that at least the given time remains. An extension replaces <see cref="Token"/>.</summary>
    public void Ensure(TimeSpan least)
    {
        if (_time - clock.GetElapsedTime(_setAt) < least)
        {
            _source.Dispose();
            _source = new(least, clock);
            _setAt = clock.GetTimestamp();
            _time = least;
        }
    }

    public void Dispose() => _source.Dispose();
}
