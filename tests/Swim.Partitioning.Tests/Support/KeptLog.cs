using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Support;

/// <summary>Keeps the messages of a log.</summary>
internal sealed class KeptLog : ILogger, ILoggerProvider
{
    private readonly ConcurrentQueue<(LogLevel Level, string Text)> _entries = [];

    /// <summary>Waits for a message with these words, and returns its level.</summary>
    public async Task<LogLevel> SaysAsync(string words)
    {
        await Deadline.UntilAsync(() => Has(words), () => $"the log says '{words}'. {this}");
        return _entries.First(entry => entry.Text.Contains(words)).Level;
    }

    public bool Has(string words) => _entries.Any(entry => entry.Text.Contains(words));

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => _entries.Enqueue((logLevel, formatter(state, exception)));

    public void Dispose() { }

    public override string ToString() => string.Join('\n', _entries.Select(entry => entry.Text));
}
