using System.Collections.Concurrent;

namespace Swim.FaultSimulation;

/// <summary>One thing that a node logged.</summary>
internal sealed record LogEntry(int Id, LogLevel Level, string Message, Exception? Exception)
{
    /// <summary>What a structured logging provider gets.</summary>
    public IEnumerable<KeyValuePair<string, object?>>? Properties { get; init; }
}

/// <summary>
/// Keeps what nodes log, so that tests can wait for it. Refused packets come by the hundred thousand in some
/// tests, so those are only counted, by their text.
/// </summary>
internal sealed class TestLog : ILoggerFactory, ILogger
{
    public const int LoopFailed = 3;
    public const int MemberDown = 11;
    public const int Renamed = 12;
    public const int Idle = 14;
    public const int Defunct = 15;
    public const int Rejoined = 16;
    public const int Suspected = 18;
    public const int Refuted = 19;
    public const int AskingSeed = 20;
    public const int SeedUnresolved = 21;
    public const int SeedsUnavailable = 24;
    public const int MembersUnreadable = 25;
    public const int SelfRefuted = 27;
    public const int Updated = 28;
    public const int Forgotten = 29;
    public const int Refused = 30;
    public const int LeaveTimedOut = 32;
    public const int MemberLeft = 34;
    public const int AddressConflict = 35;
    public const int RunsLate = 36;
    public const int KeepsUp = 37;
    public const int RecordingFailed = 41;
    public const int RecordingFull = 42;
    public const int Hint = 70;
    public const int MembersNotSaved = 26;
    public const int QueryFailed = 61;
    public const int JoinIncomplete = 64;
    public const int DataNotHandedOver = 65;
    public const int KeysChanged = 73;
    public const int KeysUnreadable = 74;
    public const int KeyProviderFailed = 75;
    public const int AwaitsRenewals = 110;
    public const int SeedMissingYet = 111;
    public const int SelfRefutedAtStart = 112;

    private readonly ConcurrentQueue<LogEntry> _entries = [];

    /// <summary>How many packets were refused, by what the log said of the reason.</summary>
    public ConcurrentDictionary<string, long> RefusedByReason { get; } = new();

    /// <summary>Called for each entry, on the thread that logs; may throw.</summary>
    public Action<LogEntry> OnLog { get; set; } = _ => { };

    /// <summary>Called for each refused packet, on the node's loop; may throw.</summary>
    public Action OnRefused { get; set; } = () => { };

    public bool IsBroken { get; init; }

    public LogLevel LeastLevel { get; init; }

    public List<LogEntry> Entries(int? id = null) =>
        [.. _entries.Where(entry => id is null || entry.Id == id)];

    /// <summary>Waits until so many entries with that id are there.</summary>
    public async Task<List<LogEntry>> UntilAsync(int id, int count, string what)
    {
        await Deadline.UntilAsync(
            () => Entries(id).Count >= count,
            () => $"{what}: {count} entries with id {id}"
        );
        return Entries(id);
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public bool IsEnabled(LogLevel logLevel) =>
        IsBroken ? throw new InvalidOperationException() : logLevel >= LeastLevel;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (eventId is { Id: Refused, Name: nameof(Host.Log.Refused) })
        {
            var reason = ((IReadOnlyList<KeyValuePair<string, object?>>)state!)
                .Single(pair => pair.Key == "Reason")
                .Value!.ToString()!;
            RefusedByReason.AddOrUpdate(reason, 1, (_, count) => count + 1);
            OnRefused();
            return;
        }

        var entry = new LogEntry(eventId.Id, logLevel, formatter(state, exception), exception)
        {
            Properties = state as IEnumerable<KeyValuePair<string, object?>>,
        };
        _entries.Enqueue(entry);
        OnLog(entry);
    }

    public void Dispose() { }
}
