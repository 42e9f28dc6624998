using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>A log for faults that come again and again. It writes an entry once, and when that has stopped, how often it came.</summary>
internal sealed class RepeatedLog(ILogger logger, MemberClock clock) : Feature, ILogger
{
    // Beyond that, entries with one id count as the same.
    private const int MaxTexts = 64;

    // Longer than the usual period in which seeds are asked again.
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(90);

    private readonly Dictionary<
        (int Id, string Text),
        (string Text, long FirstAt, long LastAt, long Count)
    > _open = [];

    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        var text = formatter(state, exception);
        var key = (eventId.Id, _open.Count < MaxTexts || _open.ContainsKey((eventId.Id, text)) ? text : "");
        var before = _open.GetValueOrDefault(key, (text, clock.Now, 0, 0));
        _open[key] = before with { LastAt = clock.Now, Count = before.Count + 1 };
        DueAt = Math.Min(DueAt, clock.After(Calm));

        if (before.Count == 0)
        {
            logger.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    public override void Tick()
    {
        foreach (var (key, (text, firstAt, lastAt, count)) in _open)
        {
            if (clock.GetElapsedTime(lastAt) < Calm)
            {
                DueAt = Math.Min(DueAt, lastAt + Calm.Ticks);
            }
            else if (_open.Remove(key) && count > 1)
            {
                Host.Log.Repeated(logger, count, (lastAt - firstAt) / TimeSpan.TicksPerSecond, text);
            }
        }
    }
}
