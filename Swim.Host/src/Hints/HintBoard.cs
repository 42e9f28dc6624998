using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// The hints that hold now, at most 16 of each kind. Each is logged once, also if its trouble comes and goes; of strangers, whom
/// anyone can make up, one a minute. The loop of the node writes it; any thread may read it.
/// </summary>
internal sealed class HintBoard(Func<NodeIdentity> self, TimeProvider clock, ILogger logger)
{
    private const int MaxOfKind = 16;

    // The signs of a trouble that lasts come more often: two processes with one address leave each other alone for a minute.
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan StrangerPause = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long? _strangerLogged;

    // By kind, and then by the address of the member; the default value stands for this one.
    private readonly Dictionary<NodeIdentity, Entry>[] _entries =
    [
        .. Enum.GetValues<SwimHintKind>().Select(_ => new Dictionary<NodeIdentity, Entry>()),
    ];

    // Those that hold until they are withdrawn. Any thread may write these.
    private readonly Dictionary<(SwimHintKind Kind, string Subject), SwimHint> _standing = [];

    /// <summary>Gives a hint about this member that holds until it is given again without a text.</summary>
    public void Set(SwimHintKind kind, string subject, string? text)
    {
        lock (_lock)
        {
            _standing.Remove((kind, subject), out var before);

            if (text is null)
            {
                return;
            }

            _standing[(kind, subject)] = new(
                kind,
                before?.Since ?? clock.GetUtcNow(),
                self(),
                self().EndPoint,
                text
            );

            // A job has a log of its own.
            if (before?.Text == text || kind == SwimHintKind.JobWaits)
            {
                return;
            }
        }

        if (kind == SwimHintKind.NoSeeds)
        {
            Log.BeginsCluster(logger, text);
        }
        else
        {
            Log.Hint(logger, text, kind);
        }
    }

    /// <summary>The hints that hold now, the oldest first.</summary>
    public IReadOnlyList<SwimHint> Read()
    {
        lock (_lock)
        {
            return
            [
                .. _entries
                    .SelectMany(entries => entries.Values)
                    .Where(entry => !entry.IsOver && !IsOld(entry))
                    .Select(entry => entry.Hint)
                    .Concat(_standing.Values)
                    .OrderBy(hint => hint.Since),
            ];
        }
    }

    /// <summary>
    /// Notes a sign of a trouble. True if it needs a hint: there is none yet, and room for one; or it is a stranger's, and another
    /// one took its place in the log.
    /// </summary>
    public bool IsNews(SwimHintKind kind, NodeIdentity member = default)
    {
        lock (_lock)
        {
            var entries = _entries[(int)kind];

            if (entries.TryGetValue(member, out var entry) && !entry.IsOver && !IsOld(entry))
            {
                entries[member] = entry with { Noticed = clock.GetTimestamp() };
                return !entry.IsLogged && !IsStrangerLogged();
            }

            foreach (var (other, old) in entries)
            {
                if (IsOld(old))
                {
                    entries.Remove(other);
                }
            }

            return entries.Count < MaxOfKind || entries.ContainsKey(member);
        }
    }

    /// <summary>Gives a hint of a trouble that is news.</summary>
    public void Add(SwimHintKind kind, string text, NodeIdentity member = default)
    {
        var observer = self();
        var address = (member.Port == 0 ? observer : member).EndPoint;
        bool isLogged;

        lock (_lock)
        {
            var holds =
                _entries[(int)kind].TryGetValue(member, out var before) && !before.IsOver && !IsOld(before);
            var since = holds ? before.Hint.Since : clock.GetUtcNow();
            var hint = new SwimHint(kind, since, observer, address, text);
            isLogged = !before.IsLogged && MayLog(kind);
            _entries[(int)kind][member] = new Entry(
                hint,
                clock.GetTimestamp(),
                false,
                isLogged || kind != SwimHintKind.Stranger || before.IsLogged
            );
        }

        if (isLogged)
        {
            Log.Hint(logger, text, kind);
        }
    }

    private bool MayLog(SwimHintKind kind)
    {
        switch (kind)
        {
            // Those two are events, which have entries of their own.
            case SwimHintKind.AddressConflict or SwimHintKind.LostLink:
                return false;
            case SwimHintKind.Stranger when IsStrangerLogged():
                return false;
            case SwimHintKind.Stranger:
                _strangerLogged = clock.GetTimestamp();
                return true;
            default:
                return true;
        }
    }

    private bool IsStrangerLogged() =>
        _strangerLogged is { } since && clock.GetElapsedTime(since) < StrangerPause;

    /// <summary>The trouble is over, if it was there.</summary>
    public void End(SwimHintKind kind, NodeIdentity member = default)
    {
        lock (_lock)
        {
            if (_entries[(int)kind].TryGetValue(member, out var entry))
            {
                _entries[(int)kind][member] = entry with { IsOver = true };
            }
        }
    }

    // An event tells of the end of a lost link or an isolation, and nothing does meanwhile.
    private bool IsOld(Entry entry) =>
        (entry.IsOver || !(entry.Hint.Kind == SwimHintKind.LostLink || entry.Hint.IsOfIsolation))
        && clock.GetElapsedTime(entry.Noticed) >= Memory;

    private readonly record struct Entry(SwimHint Hint, long Noticed, bool IsOver, bool IsLogged);
}
