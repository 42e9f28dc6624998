using System.Text.Json.Serialization;

namespace Swim.Scenarios.JobFaults;

/// <summary>How one cluster went through one fault, and the recovery from it.</summary>
/// <param name="Fault">The name of the fault.</param>
/// <param name="Setup">The kind of the cluster.</param>
/// <param name="OverlapSeconds">The time in which the endless job ran at two processes.</param>
/// <param name="GapSeconds">The longest time in which the endless job had no holder.</param>
/// <param name="LaterGapSeconds">The longest such time after the first takeover, if the fault is about that.</param>
/// <param name="LostQuorum">Whether the cluster could not recover, so that the trial ended without a takeover.</param>
/// <param name="ScheduledGapSeconds">The longest time between two runs of the scheduled job.</param>
/// <param name="Cancellations">The runs of both jobs that were cancelled.</param>
/// <param name="LoadAverage">The load average of the last minute, because an overloaded machine lengthens the gaps.</param>
/// <param name="Violations">What was wrong.</param>
internal sealed record Trial(
    string Fault,
    [property: JsonIgnore] Setup Setup,
    double OverlapSeconds,
    double GapSeconds,
    double? LaterGapSeconds,
    bool LostQuorum,
    double ScheduledGapSeconds,
    int Cancellations,
    string LoadAverage,
    IReadOnlyList<string> Violations
)
{
    public int Size => Setup.Size;

    public Mode Mode => Setup.Mode;

    public bool Witness => Setup.HasWitness;

    /// <summary>Makes a fault, restores the cluster, and judges both. Without a fault it judges the start.</summary>
    public static async Task<Trial> RunAsync(Cluster cluster, Fault? fault, int? seconds)
    {
        var name = fault?.Name ?? "start";
        var since = Entry.Now;
        var holder = cluster.HolderOf(JobMember.Endless);
        var holdsBoth = holder == cluster.HolderOf(JobMember.Scheduled);
        var violations = new List<string>();
        Expectation? expectation = null;
        cluster.History.Note($"the trial {name} begins among {cluster.Setup}");

        try
        {
            if (fault is not null)
            {
                var machine = holder ?? throw new StuckException("The job has no holder before the fault.");
                expectation = await fault.MakeAsync(new Scene(cluster, machine, fault.SecondsOr(seconds)));
            }

            if (expectation is not { LosesQuorum: true })
            {
                await cluster.RestoreAsync();
            }
        }
        catch (Exception error) when (error is StuckException or TimeoutException)
        {
            violations.Add(error.Message);
        }

        var checker = new Checker(cluster.History, since, Entry.Now);
        violations.AddRange(checker.SafetyViolations(expectation is { MayOverlap: true }));

        if (expectation is not null)
        {
            violations.AddRange(Compare(checker, expectation, JobMember.Endless, slack: 0));
        }

        // The fault is aimed at the holder of the endless job, so the expectation applies to the scheduled job only if that member holds both.
        if (expectation is not null && holdsBoth)
        {
            violations.AddRange(Compare(checker, expectation, JobMember.Scheduled, JobMember.PeriodSeconds));
        }

        return new Trial(
            name,
            cluster.Setup,
            Math.Round(checker.Overlap(JobMember.Endless), 2),
            Math.Round(checker.LongestGap(JobMember.Endless), 2),
            expectation?.MaxLaterGap is null
                ? null
                : Math.Round(checker.LongestLaterGap(JobMember.Endless), 2),
            expectation is { LosesQuorum: true }
                && !cluster.History.RunsOf(JobMember.Endless).Any(run => run.IsUnderWay),
            Math.Round(checker.LongestGap(JobMember.Scheduled), 2),
            checker.Cancellations(JobMember.Endless) + checker.Cancellations(JobMember.Scheduled),
            File.ReadAllText("/proc/loadavg").Split(' ')[0],
            [.. violations.Select(violation => $"{violation} See {cluster.History.Path} from {since:F0}.")]
        );
    }

    private static IEnumerable<string> Compare(
        Checker checker,
        Expectation expectation,
        string job,
        double slack
    )
    {
        var gap = checker.LongestGap(job);

        // A scheduled run begins only with a quorum, so it may wait out a fault that the lease survives.
        var waitsForQuorum = job == JobMember.Scheduled && expectation.CancelsNothing;
        var most = waitsForQuorum ? Expectation.SilentLoss.MaxGap : expectation.MaxGap + slack;

        if (gap > most || gap < expectation.MinGap)
        {
            yield return $"The {job} job did not run for {gap:F1} s, where {expectation.MinGap} to {most} s are right.";
        }

        if (checker.LongestLaterGap(job) is var later && later > expectation.MaxLaterGap + slack)
        {
            yield return $"The {job} job paused for {later:F1} s after its first takeover, where {expectation.MaxLaterGap + slack} s are allowed.";
        }

        if (expectation.LosesLease && !checker.EndsWithin(job, Expectation.SecondsToLoseLease))
        {
            yield return $"The {job} job continued after its lease had run out.";
        }

        if (expectation.CancelsNothing && checker.Cancellations(job) > 0)
        {
            yield return $"The {job} job was cancelled.";
        }
    }
}
