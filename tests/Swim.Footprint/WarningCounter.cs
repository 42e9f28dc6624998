using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Footprint;

/// <summary>Counts the warnings and errors that Swim logs, and writes them to the standard error.</summary>
internal sealed class WarningCounter : ILoggerProvider, ILogger
{
    private int _count;

    public int Count => _count;

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Swim", StringComparison.Ordinal) ? this : NullLogger.Instance;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (IsEnabled(logLevel))
        {
            Interlocked.Increment(ref _count);
            Console.Error.WriteLine(formatter(state, exception));
        }
    }

    public void Dispose() { }
}
