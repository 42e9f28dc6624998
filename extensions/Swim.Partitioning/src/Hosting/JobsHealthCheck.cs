using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The health of the jobs that this service has, wherever they run. All instances therefore report the same.</summary>
internal sealed class JobsHealthCheck(IMemberContext member, TimeProvider clock) : IHealthCheck
{
    // The state with the end of a run may take this long to arrive.
    private static readonly TimeSpan StateDelay = TimeSpan.FromSeconds(10);

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        var runners = MemberJobs.Of(member).Runners;
        var data = new Dictionary<string, object>();
        var troubles = new List<string>();

        foreach (var runner in runners)
        {
            var runs = ClusterJob.RunsIn(member.View.Snapshot!, runner.KeyName);
            data[runner.Job.Name] = runs is [.., var last]
                ? $"{last.Outcome} at {NameOf(last)}, since {last.StartedAt:u}"
                : "no run yet";
            troubles.AddRange(TroublesOf(runner, runs));
        }

        if (runners.Length > 0)
        {
            troubles.AddRange(
                member
                    .FindCluster()!
                    .Hints.Where(hint => hint.Kind == SwimHintKind.JobWaits)
                    .Select(hint => hint.Text)
            );
        }

        return Task.FromResult(
            troubles.Count > 0
                ? new HealthCheckResult(
                    context.Registration.FailureStatus,
                    PrintableText.Of(string.Join(' ', troubles)),
                    data: data
                )
                : HealthCheckResult.Healthy(
                    $"{runners.Length} {(runners.Length == 1 ? "job" : "jobs")}",
                    data
                )
        );
    }

    private static string NameOf(JobRunRecord run) => run.MemberName ?? $"{run.Member.EndPoint}";

    private IEnumerable<string> TroublesOf(JobRunner runner, IReadOnlyList<JobRunRecord> runs)
    {
        var name = runner.Job.Name;
        var running = runs is [.., { Outcome: JobOutcome.Running } last] ? last : null;
        var now = clock.GetUtcNow();

        // A job without a schedule may run without end, so it has recovered when it has run for a while.
        var hasRecovered = runner.Schedule is null && now - running?.StartedAt > StateDelay;
        var ended = runs.LastOrDefault(run =>
            run.Outcome is JobOutcome.Succeeded or JobOutcome.Failed or JobOutcome.TimedOut
        );

        if (ended is { Error: { } error } && !hasRecovered)
        {
            yield return $"The last run of the job {name} has failed at {NameOf(ended)}. {error}";
        }

        if (
            running is not null
            && runner.Schedule?.NextAfter(running.StartedAt, runner.TimeZone) + StateDelay < now
        )
        {
            yield return $"The job {name} has been running at {NameOf(running)} since {running.StartedAt:u}, beyond its next time.";
        }
    }
}
