using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// The log of a node, which neither throws nor lets its threads wait: the console logger of .NET blocks when its queue is full. Entries
/// may get lost, and a later one says how many. Control codes in a message are written as escapes.
/// </summary>
internal sealed class QueuedLog(ILogger logger, OutputThread? output = null) : ILogger
{
    public const int Capacity = 4096;

    private const int ReportPauseMilliseconds = 1000;

    // What a call of the user logs stands before what the user logs next.
    private static readonly TimeSpan CallersPatience = TimeSpan.FromMilliseconds(500);

    private readonly OutputThread _output = output ?? new("Swim log", Capacity);
    private long _lost;
    private long _reportAt;

    /// <summary>Set on the threads of nodes.</summary>
    [field: ThreadStatic]
    public static bool MustNotWait { private get; set; }

    /// <summary>Whether no caller waits for its entry to be written, because callers may hold a lock.</summary>
    public bool NeverWaits { get; init; }

    public Task FlushAsync() => _output.FlushAsync();

    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return logger.IsEnabled(logLevel);
        }
        catch (Exception)
        {
            // Other providers of the logger may work. If writing fails too, the entry counts as lost.
            return logLevel > LogLevel.Debug;
        }
    }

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
        if (!_output.TryPost(Write, size: 1, MustNotWait || NeverWaits ? default : CallersPatience))
        {
            Interlocked.Increment(ref _lost);
        }

        string Format(TState values, Exception? fault) => PrintableText.Of(formatter(values, fault));

        void Write()
        {
            try
            {
                logger.Log(logLevel, eventId, state, exception, Format);

                if (Volatile.Read(ref _lost) is > 0 and var lost && Environment.TickCount64 >= _reportAt)
                {
                    Host.Log.EntriesLost(logger, lost);
                    Interlocked.Add(ref _lost, -lost);
                    _reportAt = Environment.TickCount64 + ReportPauseMilliseconds;
                }
            }
            catch (Exception)
            {
                Interlocked.Increment(ref _lost);
            }
        }
    }
}
