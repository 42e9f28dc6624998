namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Records and checks all events of a run. Each event must reach the members that were ready exactly once, also after a short cut, and must reach no
/// member that is younger than the event.
/// </summary>
internal sealed class EventHistory(FaultRun run)
{
    // An age does not count the time in which its packet is under way, which is at most this on a healthy network.
    private const double TransitSeconds = 0.1;

    // R16.12: a sync carries a content of up to this length. A longer content that gossip has missed comes only over a stream.
    private const int SyncedBytes = 1024;

    // The manual promises the missed events to a member that was cut off for less than this time.
    private const double LongCutSeconds = 30;

    private const Harm DelaysPackets = Harm.Silence | Harm.BrokenTcp | Harm.SlowLink | Harm.LongPacketsLost;

    private readonly Dictionary<string, Publication> _events = [];

    /// <summary>When each identity has left.</summary>
    public Dictionary<NodeIdentity, double> LeftAt { get; } = [];

    private double Now => run.Cluster.Seconds;

    public int Count => _events.Count;

    /// <summary>How often the final check has found an event that was owed to a member in spite of a fault.</summary>
    public int OwedAfterCut { get; private set; }

    /// <summary>
    /// The most events that a member without delays may store now. A member keeps each event for two minutes, and then one per publisher (R17.2).
    /// </summary>
    public int MostStored =>
        _events.Values.Count(one => one.At > Now - 125)
        + _events.Values.DistinctBy(one => one.Publisher).Count();

    public void Follow(VirtualProcess process) =>
        process.Received += item =>
        {
            if (item.Kind == SharedItemKind.Event && _events.TryGetValue(item.Key, out var published))
            {
                published.Holders.TryAdd(process, (process.Identity, Now));
                CheckAge(process, published);
            }
        };

    /// <summary>Publishes an event at a member, and notes it unless that throws.</summary>
    public void Publish(VirtualProcess publisher, string name, byte[] payload)
    {
        var readers = run
            .Fleet.Serving.Where(one => one.IsReady)
            .ToDictionary(one => one, one => one.Identity);
        publisher.Member.Writes.Publish(name, payload);
        _events[name] = new(name, payload.Length, publisher, Now, readers)
        {
            Holders = { [publisher] = (publisher.Identity, Now) },
        };
    }

    public void CheckAll()
    {
        foreach (var published in _events.Values)
        {
            CheckReaders(published);
        }
    }

    /// <summary>
    /// Fails if a reader has got an event from before its start. The failure is thrown later, because the member catches what its callbacks throw.
    /// </summary>
    private void CheckAge(VirtualProcess reader, Publication published)
    {
        var delay = run
            .Timeline.During(DelaysPackets, published.At, Now)
            .Sum(fault => Math.Min(fault.RecoveredAt, Now) - Math.Max(fault.From, published.At));

        if (reader.StartedAt > published.At + TransitSeconds + delay)
        {
            var failure = $"Old event: {reader} has got {published}";
            run.Cluster.After(0, () => Assert.Fail(failure));
        }
    }

    /// <summary>Whether no stream passes at the end of the minute in which an event is fresh, so that a long content cannot be fetched.</summary>
    private bool LacksStream(Publication published, VirtualProcess holder, VirtualProcess reader) =>
        StreamOutages(published, holder, reader, published.At + 45, published.At + 60).Any();

    /// <summary>The faults that keep the content of a long event from passing between two processes: those of TCP, where UDP is blocked too.</summary>
    private IEnumerable<InjectedFault> StreamOutages(
        Publication published,
        VirtualProcess one,
        VirtualProcess other,
        double from,
        double until
    ) =>
        published.Length > SyncedBytes && run.Timeline.During(Harm.NoDatagrams, from, until).Any()
            ? run.Timeline.During(Harm.BrokenTcp, from, until).Where(fault => fault.Hits(one, other))
            : [];

    /// <summary>A publisher that stops leaves its event to a successor, which may be any member.</summary>
    private List<VirtualProcess> CarriersOf(Publication published) =>
        published.Publisher.StoppingSince < published.At + WriteHistory.SpreadSeconds
            ? run.Fleet.All
            : [published.Publisher];

    private bool IsDisturbed(Publication published, VirtualProcess reader) =>
        CarriersOf(published)
            .Exists(carrier =>
                run.IsDisturbed(
                    carrier,
                    reader,
                    published.At,
                    published.At + WriteHistory.SpreadSeconds,
                    WriteHistory.SpreadSeconds
                )
                || StreamOutages(
                        published,
                        carrier,
                        reader,
                        published.At,
                        published.At + WriteHistory.SpreadSeconds
                    )
                    .Any()
            );

    /// <summary>
    /// By when a sync must have brought an event from a member that has it to a reader; null if a long cut lies between the two. Faults that
    /// leave no time for a sync between them count as one cut.
    /// </summary>
    private double? DueAt(Publication published, VirtualProcess holder, VirtualProcess reader)
    {
        var (from, until) = (published.At, published.Holders[holder].Since);
        var dueAt = until + WriteHistory.SpreadSeconds;
        var cuts = run.Timeline.Between(holder, reader, published.At, Now).ToList();
        var outages = StreamOutages(published, holder, reader, published.At, Now).ToList();

        foreach (var fault in run.Timeline.Faults)
        {
            if (fault.From <= dueAt && cuts.Contains(fault))
            {
                var recoveredAt = fault.HindersUntil(holder, reader);
                from = Math.Min(from, fault.From);
                until = Math.Max(until, Math.Min(fault.Until, recoveredAt));
                dueAt = Math.Max(dueAt, recoveredAt + WriteHistory.SpreadSeconds);
            }

            if (fault.From <= dueAt && outages.Contains(fault))
            {
                dueAt = Math.Max(dueAt, fault.RecoveredAt + WriteHistory.SpreadSeconds);
            }
        }

        return until - from < LongCutSeconds ? dueAt : null;
    }

    private bool StaysUntil(VirtualProcess process, NodeIdentity identity, double time) =>
        LeftAt.GetValueOrDefault(identity, Now) > time
        && !((process.StoppingSince ?? process.EndedAt) <= time);

    /// <summary>Whether some member has had the event, was at most briefly cut off from the reader, and has stayed with it until a sync was due.</summary>
    private bool IsOwedAfterCut(Publication published, VirtualProcess reader) =>
        published.Holders.Any(holder =>
            holder.Key != reader
            && !LacksStream(published, holder.Key, reader)
            && DueAt(published, holder.Key, reader) is { } dueAt
            && StaysUntil(holder.Key, holder.Value.Identity, dueAt)
            && StaysUntil(reader, published.Readers[reader], dueAt)
        );

    private void CheckReaders(Publication published)
    {
        foreach (var (reader, identity) in published.Readers)
        {
            var lengths = reader
                .Published.Where(one => one.Name == published.Name)
                .Select(one => one.Payload.Length)
                .ToList();
            var hasStayed =
                LeftAt.GetValueOrDefault(identity, Now) > published.At + WriteHistory.SpreadSeconds;
            var isDisturbed = IsDisturbed(published, reader);
            var isOwed = isDisturbed && IsOwedAfterCut(published, reader);
            var isExcused = (isDisturbed && !isOwed) || LacksStream(published, published.Publisher, reader);
            OwedAfterCut += isOwed && !isExcused ? 1 : 0;

            Assert.True(
                lengths.SequenceEqual([published.Length])
                    || (lengths is [] && (!hasStayed || (isExcused && !run.Scenario.IsOrdinaryDay))),
                $"Lost event: {reader} got {published}, {lengths.Count} times"
            );
        }
    }

    /// <param name="Readers">The members that were ready at that time, with their identities.</param>
    private sealed record Publication(
        string Name,
        int Length,
        VirtualProcess Publisher,
        double At,
        Dictionary<VirtualProcess, NodeIdentity> Readers
    )
    {
        /// <summary>The members that have received the event, with their identities and the time of receipt.</summary>
        public Dictionary<VirtualProcess, (NodeIdentity Identity, double Since)> Holders { get; } = [];

        public override string ToString() =>
            $"'{Name}' of {Length} bytes, which {Publisher} published at {At:0.000} s";
    }
}
