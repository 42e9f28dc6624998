using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.10: how this member finds out whether a job is its turn. It follows from what the other members can see of this one, because a
/// member that elects in another way than they expect would run the job beside them.
/// </summary>
internal abstract record Election
{
    /// <param name="job">The job.</param>
    /// <param name="hasLease">Whether it has a lease at this member.</param>
    /// <param name="view">What the member knows.</param>
    public static Election Of(JobIdentity job, bool hasLease, JobView view)
    {
        var snapshot = view.Snapshot;
        var own = snapshot.GetMetadata(snapshot.Identity);
        var isAnnounced = hasLease
            ? own.Offer.Subscriptions.ContainsKey(job.LeaseName)
            : own.Capabilities.Contains(job.TurnName);

        // Without an obstacle, the announcement is only a moment late.
        if (isAnnounced || view.Obstacle is not { } obstacle)
        {
            return hasLease ? new ByLease() : new ByAge(null);
        }

        // The others expect every member without an offer to run jobs when it is the oldest, but none to lead.
        var isOverlooked =
            own.Offer.SpeaksChannels
            || (
                job.IsLeader
                && snapshot.Members.Any(other => job.MayRunAt(snapshot.GetMetadata(other.Identity)))
            );
        return isOverlooked ? new None(obstacle) : new ByAge(obstacle);
    }

    /// <summary>The holder of the lease runs the job.</summary>
    public sealed record ByLease : Election;

    /// <summary>The oldest member runs the job.</summary>
    /// <param name="Obstacle">Why this member has no offer; null if it has announced that it takes no lease.</param>
    public sealed record ByAge(string? Obstacle) : Election;

    /// <summary>The others cannot know that this member has the job, so it must not run it.</summary>
    public sealed record None(string Obstacle) : Election;
}
