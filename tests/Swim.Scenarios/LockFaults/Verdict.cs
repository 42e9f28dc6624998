using System.Text.Json.Serialization;

namespace Swim.Scenarios.LockFaults;

/// <summary>What a fault has done to the job, the leader or the workers. It is one row of the table.</summary>
internal sealed record Verdict
{
    public const int MaxPauseSeconds = 45;

    // The lines of two processes can arrive in another order than they were printed.
    private const double OverlapTolerance = 0.5;

    [JsonPropertyName("fault")]
    public string Name => Fault.Name;

    [JsonPropertyName("instances")]
    public required int Size { get; init; }

    [JsonPropertyName("work")]
    public required string Work { get; init; }

    /// <summary>The longest time without a committed write, while the database was running.</summary>
    [JsonPropertyName("pauseSeconds")]
    public required double Pause { get; init; }

    /// <summary>For how long two processes have both worked as the holder of one lock, by what they have printed.</summary>
    [JsonPropertyName("overlapSeconds")]
    public required double Overlap { get; init; }

    /// <summary>The writes that the fence has refused. They leave no row, so the instances' output counts them.</summary>
    [JsonPropertyName("staleRejected")]
    public required int Rejected { get; init; }

    [JsonPropertyName("staleAccepted")]
    public required int Accepted { get; init; }

    [JsonIgnore]
    public IEnumerable<string> Violations =>
        from check in new (bool IsViolated, string Text)[]
        {
            (Accepted > 0, $"{Accepted} stale writes were accepted"),
            (Pause > MaxPauseSeconds, $"the work paused for {Pause} s"),
            (Overlap > OverlapTolerance && !Fault.MayOverlap, $"two holders worked for {Overlap} s"),
            (
                Fault.CausesStaleWrites && Work == "leader" && Rejected + Accepted == 0,
                "no stale write was tried"
            ),
        }
        where check.IsViolated
        select $"VIOLATION in {Name} among {Size}, {Work}: {check.Text}";

    private Fault Fault { get; init; } = null!;

    public static async Task<Verdict[]> OfAsync(Fault fault, Cluster cluster)
    {
        var end = Instance.Now;
        var writes = await cluster.Ledger.WritesAsync();
        return [Of("job", [Ledger.Job]), Of("leader", [Ledger.Leader]), Of("workers", Ledger.Workers)];

        Verdict Of(string work, string[] locks) =>
            new()
            {
                Fault = fault,
                Size = cluster.Size,
                Work = work,
                Pause = Math.Round(locks.Max(PauseOf), 1),
                Overlap = Math.Round(locks.Max(name => OverlapOf(cluster, name, end)), 1),
                Rejected = locks.Sum(name => cluster.Started.Sum(one => one.Count($"lock {name} is stale"))),
                Accepted = writes.Count(write => write.IsStale && locks.Contains(write.Lock)),
            };

        double PauseOf(string name)
        {
            var start = cluster.PauseCountsFrom;
            var commits = writes
                .Where(write => write.Lock == name && write.At > start)
                .Select(write => write.At);
            double[] times = [start, .. commits.Order(), end];
            return times.Zip(times.Skip(1), (earlier, later) => later - earlier).Max();
        }
    }

    private static double OverlapOf(Cluster cluster, string name, double end)
    {
        var times = cluster.Started.SelectMany(one => one.TimesWith(name, end)).ToList();
        var shared =
            from one in times.Index()
            from other in times.Skip(one.Index + 1)
            select Math.Min(one.Item.To, other.To) - Math.Max(one.Item.From, other.From);
        return shared.Where(seconds => seconds > 0).Sum();
    }
}
