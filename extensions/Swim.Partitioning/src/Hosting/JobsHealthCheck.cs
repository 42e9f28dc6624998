using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>What the health check needs to know of a job.</summary>
internal sealed record CheckedJob(string Name, string KeyName, JobSchedule? Schedule, TimeZoneInfo TimeZone);

/// <summary>
/// The health of the jobs that this service has, wherever they run. All instances therefore report the same, except
/// for their own waits and keyed workers.
/// </summary>
internal sealed class JobsHealthCheck(IMemberContext member, TimeProvider clock) : IHealthCheck
{
    // How long the shared state with the end of a run may take to arrive.
    private static readonly TimeSpan StateDelay = TimeSpan.FromSeconds(10);

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        var jobs = Array.ConvertAll(MemberJobs.Of(member).Runners, runner => new CheckedJob(
            runner.Job.Name,
            runner.KeyName,
            runner.Schedule,
            runner.TimeZone
        ));
        var hints = jobs.Length + WorkersPage.Of(member).Kinds == 0 ? [] : member.Cluster!.Hints;
        var waits = hints
            .Where(hint => hint.Kind is SwimHintKind.JobWaits or SwimHintKind.WorkerTrouble)
            .Select(hint => hint.Text);
        return Task.FromResult(Check(jobs, waits, context.Registration.FailureStatus));
    }

    public HealthCheckResult Check(CheckedJob[] jobs, IEnumerable<string> waits, HealthStatus failureStatus)
    {
        var data = new Dictionary<string, object>();
        var troubles = new List<string>();
        var snapshot = member.Snapshot;
        var decisive = DecisiveRuns.Of(member);

        foreach (var job in jobs)
        {
            var runs = decisive.In(snapshot!, job.KeyName);
            troubles.AddRange(TroublesOf(job, runs));
            data[job.Name] = runs is [.., var last]
                ? $"{last.Outcome} at {NameOf(last)}, since {last.StartedAt:u}"
                : "no run yet";
        }

        if (snapshot is not null)
        {
            decisive.Prune(snapshot);
        }

        troubles.AddRange(waits);
        var kinds = WorkersPage.Of(member).Kinds;
        var workers = kinds == 0 ? "" : $", and {PageDocument.Counted(kinds, "kind")} of workers";

        return troubles.Count > 0
            ? new HealthCheckResult(failureStatus, PrintableText.Of(Describe(troubles)), data: data)
            : HealthCheckResult.Healthy(PageDocument.Counted(jobs.Length, "job") + workers, data);
    }

    private static string Describe(List<string> troubles) =>
        troubles.Count <= 2 * JobListing.MaxNamed
            ? string.Join(' ', troubles)
            : $"{string.Join(' ', troubles[..JobListing.MaxNamed])} There are {troubles.Count - JobListing.MaxNamed} more troubles. See the dashboard or swim jobs.";

    private static string NameOf(JobRunRecord run) => run.MemberName ?? $"{run.Member.EndPoint}";

    private IEnumerable<string> TroublesOf(CheckedJob job, IReadOnlyList<JobRunRecord> runs)
    {
        var name = job.Name;
        var running = runs is [.., { Outcome: JobOutcome.Running } last] ? last : null;
        var now = clock.GetUtcNow();

        // A job without a schedule may run without end, so it has recovered when it has run for a while.
        var hasRecovered = job.Schedule is null && now - running?.StartedAt > StateDelay;
        var ended = JobStatus.LastEndedOf(runs);

        if (ended is { Error: { } error } && !hasRecovered)
        {
            yield return $"The last run of the job {name} has failed at {NameOf(ended)}. {error}";
        }

        if (
            running is not null
            && job.Schedule?.FindNextAfter(running.StartedAt, job.TimeZone) + StateDelay < now
        )
        {
            yield return $"The job {name} has been running at {NameOf(running)} since {running.StartedAt:u}, beyond its next time.";
        }
    }
}
