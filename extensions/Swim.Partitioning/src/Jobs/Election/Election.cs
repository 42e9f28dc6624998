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
            return new None(
                "It has RunOnEachSide, and this member has too many jobs with a Schedule for a tag of each"
            );
        }

        var lacksName = !own.Offer.Subscriptions.ContainsKey(job.LeaseName);

        foreach (var member in election is ByLease && (lacksTag || lacksName) ? snapshot.Members : [])
        {
            if (job.NeedsNameAt(snapshot.GetMetadata(member.Identity)))
            {
                return new Unseen(member.Identity);
            }
        }

        return election;
    }

    private static Election OfAnnouncement(JobIdentity job, bool hasLease, MemberMetadata own, JobView view)
    {
        var isAnnounced = hasLease
            ? own.Offer.Subscriptions.ContainsKey(job.LeaseName)
            : own.Capabilities.Contains(job.TurnName);

        // If nothing prevents the announcement, it is about to appear in the metadata.
        return !isAnnounced && view.Obstacle is { } obstacle ? new None(obstacle)
            : hasLease ? new ByLease()
            : new ByAge();
    }

    /// <summary>The holder of the lease runs the job.</summary>
    public sealed record ByLease : Election;

    /// <summary>The oldest member runs the job, because the job has <see cref="ClusterJobOptions.RunOnEachSide"/>.</summary>
    public sealed record ByAge : Election;

    /// <summary>R22.12: another member that has the job cannot see that this member has it too, so the job is left to that member.</summary>
    public sealed record Unseen(NodeIdentity By) : Election;

    /// <summary>The others cannot know that this member has the job, so it must not run it.</summary>
    public sealed record None(string Obstacle) : Election;
}
