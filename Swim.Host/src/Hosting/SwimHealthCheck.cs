using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Host;

/// <summary>Marks the health check of a member, so that an extension can tell it from those of the application.</summary>
internal interface IMemberHealthCheck : IHealthCheck;

/// <summary>
/// The health of a member, by its parts (R20.16), its connection (R4.1), its seeds and the number of active members.
/// Its hints are details: they do not change
/// the status, as a restart, or other members in its place, would not help. Members that do not answer a roll call count as
/// gone before all of them are declared Down, which takes long in a large cluster (R14.7).
/// </summary>
internal sealed class SwimHealthCheck(SwimService service) : IMemberHealthCheck
{
    // A member can have thousands of jobs, which one cause may end together.
    private const int MaxNamed = 10;

    // The state usually arrives within a few round trips, and a caller that has just seen the member join expects it to be healthy.
    private static readonly TimeSpan StateWait = TimeSpan.FromMilliseconds(500);

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        if (service.Running is { Life.IsFetching: true } node)
        {
            await node.WaitForLifeAsync(life => !life.IsFetching)
                .WaitAsync(StateWait, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return Check(context.Registration.FailureStatus);
    }

    private HealthCheckResult Check(HealthStatus failure)
    {
        if (service.Running is not { } node)
        {
            return new HealthCheckResult(failure, "not started, or stopped");
        }

        var minimumMembers = service.Settings.MinimumMembers;
        var life = node.Life;
        var snapshot = node.Snapshot;
        var hints = node.Hints;
        var isolation = hints.FirstOrDefault(hint => hint.IsOfIsolation);
        var count = isolation is null ? CountOtherInstances(snapshot) + 1 : 1;

        var data = new Dictionary<string, object>
        {
            ["connection"] = snapshot.ConnectionState.ToString(),
            ["members"] = count,
            ["minimum_members"] = minimumMembers,
        };

        if (isolation is not null)
        {
            data["isolation"] = isolation.Kind.ToString();
        }

        if (hints.Count > 0)
        {
            data["hints"] = hints.Select(hint => hint.ToString()).ToArray();
        }

        if (node.Context.Failures.All is [_, ..] failures)
        {
            var parts = Array.ConvertAll(failures, failed => PrintableText.Of(failed.Key));
            data["failed"] = parts;
            var exceptions = new AggregateException(failures.Select(failed => failed.Value));
            return new HealthCheckResult(failure, $"failed: {Listed(parts)}", exceptions, data);
        }

        if (service.IsDraining)
        {
            return new HealthCheckResult(failure, "draining, because the host stops", null, data);
        }

        var own = hints
            .Where(hint => hint.IsOwn || hint.IsCauseAtOther(snapshot))
            .OrderBy(hint => hint.Rank)
            .ToList();
        var hint = own.Count > 0 ? $". {string.Join(' ', own)}" : "";

        return life switch
        {
            { Stage: LifeStage.Left or LifeStage.Stopped } => new(failure, "left the cluster", null, data),
            { Stage: LifeStage.Down } => new(failure, "declared down by the cluster", null, data),
            // ASP.NET Core answers 200 for Degraded, which would let a rollout stop the instances that have the state.
            { IsAdmitted: false } => new(failure, $"not admitted to a cluster yet{hint}", null, data),
            { CanServe: false } => new(failure, $"the shared state is still arriving{hint}", null, data),
            _ when ThreadStarter.Shared.Waiting is [_, ..] threads => Degraded(
                $"the system refuses threads: {Listed(threads)}{hint}"
            ),
            _ when count < minimumMembers => Degraded($"{count} of at least {minimumMembers} members{hint}"),
            { Admission: Admission.Assumed } => Degraded(
                $"no seed has let this member in within AloneAfter{hint}"
            ),
            _ => HealthCheckResult.Healthy($"{count} {(count == 1 ? "member" : "members")}{hint}", data),
        };

        HealthCheckResult Degraded(string text) => HealthCheckResult.Degraded(text, data: data);
    }

    private static string Listed(string[] names) =>
        names.Length <= MaxNamed
            ? string.Join(", ", names)
            : $"{string.Join(", ", names[..MaxNamed])} and {names.Length - MaxNamed} more";

    private int CountOtherInstances(SwimSnapshot<NodeIdentity> snapshot)
    {
        var instances = new MemberFilter { Tags = service.Settings.ServiceTags };
        return instances.Tags.Count == 0
            ? snapshot.Members.Count
            : snapshot.Members.Count(member => instances.Matches(snapshot.GetMetadata(member.Identity)));
    }
}
