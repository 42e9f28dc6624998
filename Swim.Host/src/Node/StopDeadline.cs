namespace Swim.Host;

/// <summary>The time that the steps of a disposal share. The steps after a long handover still get a part of it.</summary>
internal sealed class StopDeadline(TimeProvider clock, TimeSpan time) : IDisposable
{
    private long _setAt = clock.GetTimestamp();
    private TimeSpan _time = time;
    private CancellationTokenSource _source = new(time, clock);

    /// <summary>Is cancelled when the time is up.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Makes sure that so much time remains. The token may be another one afterwards.</summary>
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
