namespace Swim.Host.Tests.Simulated.Sharing;

/// <summary>All events of a run. Each must reach the members that were ready once, and no member that is younger than the event.</summary>
internal sealed class EventHistory(FaultRun run)
{
    // An age does not count the time in which its packet is under way, which is at most this on a healthy network.
    private const double TransitSeconds = 0.1;

    // R17.11: an event of this length fits into a datagram only without its age, and such a copy is sent for this long.
    private const int AgelessBytes = 1100;
    private const double AgelessSeconds = 3;

    private const Harm DelaysPackets = Harm.Silence | Harm.BrokenTcp | Harm.SlowLink | Harm.LongPacketsLost;

    private readonly Dictionary<string, Publication> _events = [];

    /// <summary>When each identity has left.</summary>
    public Dictionary<NodeIdentity, double> LeftAt { get; } = [];

    private double Now => run.Cluster.Seconds;

    public int Count => _events.Count;

    /// <summary>No member that runs on time stores more events now. It keeps each for two minutes, and then one for each publisher (R17.2).</summary>
    public int MostStored =>
        _events.Values.Count(one => one.At > Now - 125)
        + _events.Values.DistinctBy(one => one.Publisher).Count();

    public void Follow(VirtualProcess process) =>
        process.Received += item =>
        {
            if (item.Kind == SharedItemKind.Event && _events.TryGetValue(item.Key, out var published))
            {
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
        _events[name] = new(name, payload.Length, publisher, Now, readers);
    }

    public void CheckAll()
    {
        foreach (var published in _events.Values)
        {
            CheckReaders(published);
        }
    }

    /// <summary>The failure is thrown later, because the member catches what its callbacks throw.</summary>
    private void CheckAge(VirtualProcess reader, Publication published)
    {
        var delay = run
            .Timeline.During(DelaysPackets, published.At, Now)
            .Sum(fault => Math.Min(fault.RecoveredAt, Now) - Math.Max(fault.From, published.At));

        if (
            reader.StartedAt
            > published.At + (published.Length == AgelessBytes ? AgelessSeconds : TransitSeconds) + delay
        )
        {
            var failure = $"Old event: {reader} has got {published}";
            run.Cluster.After(0, () => Assert.Fail(failure));
        }
    }

    /// <summary>The content of a long event comes only over TCP, and only in the minute in which the event is fresh.</summary>
    private bool NeedsMissingTcp(Publication published, VirtualProcess reader) =>
        published.Length > AgelessBytes
        && run.Timeline.During(Harm.BrokenTcp, published.At + 45, published.At + 60)
            .Any(fault => fault.Hits(published.Publisher, reader));

    /// <summary>A publisher that stops leaves its event to a successor, which may be any member.</summary>
    private List<VirtualProcess> CarriersOf(Publication published) =>
        published.Publisher.StoppingSince < published.At + WriteHistory.SpreadSeconds
            ? run.Fleet.All
            : [published.Publisher];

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
            var isDisturbed =
                CarriersOf(published)
                    .Exists(carrier =>
                        run.IsDisturbed(
                            carrier,
                            reader,
                            published.At,
                            published.At + WriteHistory.SpreadSeconds,
                            WriteHistory.SpreadSeconds
                        )
                    ) || NeedsMissingTcp(published, reader);

            Assert.True(
                lengths.SequenceEqual([published.Length])
                    || (lengths is [] && (!hasStayed || (isDisturbed && !run.Scenario.IsOrdinaryDay))),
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
        public override string ToString() =>
            $"'{Name}' of {Length} bytes, which {Publisher} published at {At:0.000} s";
    }
}
