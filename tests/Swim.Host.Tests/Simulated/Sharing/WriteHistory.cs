namespace Swim.Host.Tests.Simulated;

/// <summary>A write that a member has acknowledged.</summary>
/// <param name="Value">Null for a removal.</param>
/// <param name="Replaced">The write of its key that the writer had at that moment.</param>
internal sealed record Write(
    string Key,
    byte[]? Value,
    double ExpiresAt,
    VirtualProcess Writer,
    double At,
    Write? Replaced
)
{
    /// <summary>The item as its writer has stored it. It only serves to recognize the write, and never to order it.</summary>
    public required SharedItem<NodeIdentity> Item { get; init; }

    /// <summary>The time of the write by the clock of its writer, which may be wrong.</summary>
    public double ClockTime { get; } = At + Writer.Machine.ClockError.TotalSeconds;

    public override string ToString() =>
        $"the {(Value is null ? "removal" : $"write of {Value.Length} bytes")} of '{Key}' by {Writer} at {At:0.000} s";
}

/// <summary>All acknowledged writes of a run. It judges what a member has by the guarantee of <c>docs/sharing.md</c>.</summary>
internal sealed class WriteHistory(FaultRun run)
{
    /// <summary>The faults that may delay a write.</summary>
    public const Harm Faults =
        Harm.Outage | Harm.BrokenTcp | Harm.ForgedEnd | Harm.SlowLink | Harm.NoDatagrams;

    /// <summary>The seconds within which a sync repairs what gossip has missed.</summary>
    public const double SpreadSeconds = 15;

    // Writes of one key at the same time each add a microsecond to its version, which stays below this many seconds.
    private const double ClockResolution = 0.001;

    // A stop with its last requests, and the detection of a crash just before it, fit into this time.
    private const double AftermathSeconds = 40;

    private readonly Dictionary<string, List<Write>> _writes = [];

    public WriteHolders Holders { get; } = new(run);

    public IEnumerable<Write> All => _writes.Values.SelectMany(writes => writes);

    /// <summary>Whether the cluster has had the time to recover from all faults, so that no write may be late any more.</summary>
    public bool IsSettled { get; set; }

    public IReadOnlyList<string> Keys => [.. _writes.Keys];

    private double Now => run.Cluster.Seconds;

    /// <summary>Runs a write at a member, and notes it unless it throws.</summary>
    public void Record(VirtualProcess writer, string key, byte[]? value, double lifetime, Action write)
    {
        var replaced = Candidates(writer, key).FirstOrDefault();
        write();
        _writes.TryAdd(key, []);
        _writes[key]
            .Add(new(key, value, Now + lifetime, writer, Now, replaced) { Item = ItemAt(writer, key)! });
    }

    public void CheckAll(VirtualProcess reader) => Keys.ToList().ForEach(key => Check(reader, key));

    public void Check(VirtualProcess reader, string key)
    {
        var held = Candidates(reader, key).LastOrDefault();
        var hasValue = reader.Member.Snapshot.TryGetState(key, out var value);

        if (hasValue)
        {
            Assert.True(
                value.Span.SequenceEqual(held!.Value),
                $"Wrong bytes: {reader} has not those of {held}"
            );
            Assert.True(
                Now < ExpiryAt(reader, held) + 5,
                $"Late expiry: {reader} still has {held}, which expired at {held.ExpiresAt:0.0} s"
            );
        }
        else if (held is not null)
        {
            Assert.True(
                Candidates(reader, key).Any(one => one.Value is null || Now >= one.ExpiresAt - 0.001),
                $"Early expiry: {reader} has dropped {held}"
            );
        }

        foreach (
            var write in _writes[key]
                .Where(one => one.At < Now - SpreadSeconds && (held is null || IsLater(one, held)))
        )
        {
            Assert.True(
                MayBeMissing(write),
                $"{(Holders.Survives(write) ? "Late" : "Lost")} write: {reader} has {held?.ToString() ?? "nothing"} in place of {write}"
            );
        }
    }

    private static SharedItem<NodeIdentity>? ItemAt(VirtualProcess process, string key) =>
        process.Member.Snapshot.Data.Find(new(SharedItemKind.State, key, default, 0, 0, default));

    private static bool HasSeen(Write write, Write other) =>
        write.Replaced is { } replaced && (ReferenceEquals(replaced, other) || HasSeen(replaced, other));

    /// <summary>Whether a write must replace another. Only the clocks that have written this key can keep a later write from doing so.</summary>
    private bool IsLater(Write write, Write other) =>
        HasSeen(write, other)
        || (
            write.At > other.At
            && _writes[write.Key]
                .TrueForAll(one => one.At > other.At || one.ClockTime + ClockResolution < write.ClockTime)
        );

    /// <summary>The writes for which a member's item can stand. A removal names no writer, so it can stand for several.</summary>
    private IEnumerable<Write> Candidates(VirtualProcess process, string key) =>
        ItemAt(process, key) is { } item
            ? _writes[key]
                .Where(one =>
                    one.Item.Version == item.Version
                    && (one.Item.Owner == item.Owner || StateMark.IsRemoval(item))
                )
            : [];

    /// <summary>
    /// R17.4: returns when a write expires at a reader. A member counts a lifetime from when it got the value, so a fault delays the expiry only by as
    /// much as it has delayed the value.
    /// </summary>
    private double ExpiryAt(VirtualProcess reader, Write write) =>
        IsDelayed(write.At)
            ? Math.Max(
                write.ExpiresAt + Holders.ReceivedAt(reader, write.Key) - write.At,
                TimeSpan.FromTicks(reader.PausedUntil).TotalSeconds
            )
            : write.ExpiresAt;

    private bool IsDelayed(double since) => run.Timeline.Has(Faults, since - AftermathSeconds, Now);

    /// <summary>
    /// Whether a member may lack a write. A write that still exists may be late during faults. A write that no longer exists is judged by how the members
    /// that had it have ended.
    /// </summary>
    private bool MayBeMissing(Write write) =>
        Holders.Survives(write)
            ? !IsSettled && IsDelayed(Now)
            : !run.Scenario.IsOrdinaryDay
                && (Holders.MayBeLost(write) || !run.Promises(Guarantee.WritesSurvive));
}
