using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.10: the method by which this member finds out whether it holds a job. The method depends on what the other members see in this member's offer (the
/// capabilities in its metadata), because a member that elects in another way than they expect would run the job at the same time as they do.
/// </summary>
internal abstract record Election
{
    /// <param name="tag">The tag of the job; null if it has none.</param>
    /// <param name="hasLease">Whether the job has a lease at this member.</param>
    /// <param name="view">What the member knows.</param>
    public static Election Of(JobIdentity job, string? tag, bool hasLease, JobView view)
    {
        var snapshot = view.Snapshot;
        var own = snapshot.GetMetadata(snapshot.Identity);
        var election = OfAnnouncement(job, hasLease, own, view);
        var lacksTag = tag is not null && !own.Tags.ContainsKey(tag);

        if (election is ByAge && lacksTag)
        {
            return new None("It has no lease, and too many jobs with a Schedule for a tag of each");
        }

        var lacksName = !own.Offer.Subscriptions.ContainsKey(job.LeaseName);

        foreach (var member in election is ByLease && (lacksTag || lacksName) ? snapshot.Members : [])
        {
            var other = snapshot.GetMetadata(member.Identity);

            if (
                job.NeedsNameAt(other)
                || (lacksTag && !other.Offer.SpeaksChannels && other.Tags.ContainsKey(tag!))
            )
            {
                return new Unseen(member.Identity);
            }
        }

        return election;
    }

    private static Election OfAnnouncement(JobIdentity job, bool hasLease, MemberMetadata own, JobView view)
    {
        var snapshot = view.Snapshot;
        var isAnnounced = hasLease
            ? own.Offer.Subscriptions.ContainsKey(job.LeaseName)
            : own.Capabilities.Contains(job.TurnName);

        // If nothing prevents the announcement, it is about to appear in the metadata.
        if (isAnnounced || view.Obstacle is not { } obstacle)
        {
            return hasLease ? new ByLease() : new ByAge(null);
        }

        // The others expect the oldest member to run jobs even if it has no offer, but they never expect such a member to be a leader.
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

    /// <summary>R22.12: another member that has the job cannot see that this member has it too, so the job is left to that member.</summary>
    public sealed record Unseen(NodeIdentity By) : Election;

    /// <summary>The others cannot know that this member has the job, so it must not run it.</summary>
    public sealed record None(string Obstacle) : Election;
}
