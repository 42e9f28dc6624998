using System.Collections.Concurrent;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>Keeps the warnings of a log, by category.</summary>
internal sealed class Warnings : ILoggerProvider
{
    private readonly ConcurrentDictionary<string, ConcurrentQueue<string>> _entries = new();

    public ConcurrentQueue<string> Of(string category) => _entries.GetOrAdd(category, _ => new());

    public ILogger CreateLogger(string categoryName) => new Logger(Of(categoryName));

    public void Dispose() { }

    private sealed class Logger(ConcurrentQueue<string> entries) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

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
                entries.Enqueue(formatter(state, exception));
            }
        }
    }
}
