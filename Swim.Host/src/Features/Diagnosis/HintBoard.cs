namespace Swim.Host;

/// <summary>
/// The hints that hold now, at most 16 of each kind. Each is logged once, also if its trouble comes and goes; of strangers, whom
/// anyone can make up, one a minute. Any thread may read it, and set a standing hint.
/// </summary>
internal sealed class HintBoard(HostedMember member) : Feature
{
    private const int MaxOfKind = 16;

    // The signs of a trouble that lasts come more often: two processes with one address leave each other alone for a minute.
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan StrangerPause = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();

    // By the address of the member that has the trouble; the default value stands for this one.
    private readonly Dictionary<(SwimHintKind Kind, NodeIdentity Address), Entry> _entries = [];
    private readonly Dictionary<
        (SwimHintKind Kind, string Subject),
        (SwimHint Hint, string? Logged)
    > _standing = [];
    private readonly int[] _counts = new int[Enum.GetValues<SwimHintKind>().Length];
    private long _nextStrangerAt;

    /// <summary>The hints that hold now, the oldest first.</summary>
    public IReadOnlyList<SwimHint> Read()
    {
        lock (_lock)
        {
            var noticed = _entries.Values.Select(entry => entry.Hint).OfType<SwimHint>();
            return [.. noticed.Concat(_standing.Values.Select(one => one.Hint)).OrderBy(hint => hint.Since)];
        }
    }

    /// <summary>Counts the hints for their gauge. Every kind is listed, so that its time series returns to 0 when its problem ends.</summary>
    public (string Kind, int Count)[] CountByKind()
    {
        var current = Read().ToLookup(hint => hint.Kind);
        return Array.ConvertAll(Enum.GetValues<SwimHintKind>(), kind =>
            (AttributeValues.Of(kind), current[kind].Count())
        );
    }

    /// <summary>Gives a hint about this member that stands until it is given again without a text. If the trouble may be normal, a later call logs it.</summary>
    public void Set(
        SwimHintKind kind,
        string subject,
        string? text,
        DateTimeOffset? now = null,
        bool mayBeNormal = false
    )
    {
        (SwimHint? Hint, string? Logged) before;

        lock (_lock)
        {
            before = _standing.Remove((kind, subject), out var standing) ? standing : default;

            if (text is null)
            {
                return;
            }

            var hint = Create(kind, default, text, before.Hint?.Since ?? now);
            _standing[(kind, subject)] = (hint, mayBeNormal ? null : text);
        }

        if (!mayBeNormal && before.Logged != text)
        {
            Write(kind, text);
        }
    }

    /// <summary>Notes a sign of a trouble. True if it needs a hint: there is none yet, and room for one; or its turn in the log came.</summary>
    public bool IsNews(SwimHintKind kind, NodeIdentity address = default)
    {
        if (!_entries.TryGetValue((kind, address), out var entry))
        {
            return _counts[(int)kind] < MaxOfKind;
        }

        entry.ExpiresAt = member.Clock.After(Memory);
        return entry.Hint is null || (!entry.IsLogged && member.Clock.Now >= _nextStrangerAt);
    }

    /// <summary>Notes a sign of a trouble, and gives a hint if it is news. If the trouble may be normal, a later sign logs it.</summary>
    public void Add(SwimHintKind kind, string text, NodeIdentity address = default, bool mayBeNormal = false)
    {
        if (!IsNews(kind, address))
        {
            return;
        }

        lock (_lock)
        {
            _counts[(int)kind] += _entries.TryAdd((kind, address), new Entry()) ? 1 : 0;
        }

        var entry = _entries[(kind, address)];
        entry.Hint = Create(kind, address, text, entry.Hint?.Since);
        entry.ExpiresAt = member.Clock.After(Memory);
        DueAt = Math.Min(DueAt, entry.ExpiresAt);

        if (
            !entry.IsLogged
            && !mayBeNormal
            && (kind != SwimHintKind.Stranger || member.Clock.Now >= _nextStrangerAt)
        )
        {
            entry.IsLogged = true;
            _nextStrangerAt =
                kind == SwimHintKind.Stranger ? member.Clock.After(StrangerPause) : _nextStrangerAt;
            Write(kind, text);
        }
    }

    public void Add(Trouble trouble, NodeIdentity address = default) =>
        Add(trouble.HintKind, trouble.Text, address);

    /// <summary>The trouble is over, if it was there.</summary>
    public void End(SwimHintKind kind, NodeIdentity address = default)
    {
        if (_entries.TryGetValue((kind, address), out var entry))
        {
            (entry.Hint, DueAt) = (null, Math.Min(DueAt, entry.ExpiresAt));
        }
    }

    public override void Tick()
    {
        // An event tells of the end of a lost link or an isolation, and nothing does meanwhile.
        var passing = _entries.Where(pair =>
            pair.Value.Hint is not ({ Kind: SwimHintKind.LostLink } or { IsOfIsolation: true })
        );

        lock (_lock)
        {
            foreach (var (key, _) in passing.Where(pair => pair.Value.ExpiresAt <= member.Clock.Now))
            {
                _entries.Remove(key);
                _counts[(int)key.Kind]--;
            }
        }

        DueAt = passing.Select(pair => pair.Value.ExpiresAt).Append(MemberClock.Never).Min();
    }

    private SwimHint Create(SwimHintKind kind, NodeIdentity address, string text, DateTimeOffset? since)
    {
        var self = member.Identity;
        var endPoint = (address.Port == 0 ? self : address).EndPoint;
        return new SwimHint(kind, since ?? member.Clock.GetUtcNow(), self, endPoint, text)
        {
            TextWithNames = PrintableText.Of(member.Names.InsertInto(text)),
        };
    }

    private void Write(SwimHintKind kind, string text)
    {
        switch (kind)
        {
            case SwimHintKind.NoSeeds:
                Log.BeginsCluster(member.Logger, text);
                break;
            // Events, checks, channels, jobs, files, the key ring and admission have entries of their own in the log.
            case SwimHintKind.CheckFailed or SwimHintKind.TcpBlocked:
            case SwimHintKind.AddressConflict or SwimHintKind.LostLink:
            case SwimHintKind.JobWaits or SwimHintKind.NotSaved or SwimHintKind.BadKeys:
            case SwimHintKind.LoginsAtRisk or SwimHintKind.NotAdmitted or SwimHintKind.SlowSubscriber:
                break;
            default:
                Log.Hint(member.Logger, text, kind);
                break;
        }
    }

    /// <summary>It stays for a while without its hint when the trouble is over, so that a relapse is not logged.</summary>
    private sealed class Entry
    {
        public SwimHint? Hint { get; set; }
        public long ExpiresAt { get; set; }
        public bool IsLogged { get; set; }
    }
}
