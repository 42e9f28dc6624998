using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.10: the method by which this member finds out whether it holds a job. The method depends on what the other members see in this member's offer (the
/// capabilities in its metadata), because a member that elects in another way than they expect would run the job at the same time as they do.
/// </summary>
internal abstract record Election
{
    /// <param name="hasLease">Whether the job has a lease at this member.</param>
    /// <param name="view">What the member knows.</param>
    public static Election Of(JobIdentity job, ClusterJobOptions options, bool hasLease, JobView view)
    {
        var snapshot = view.Snapshot;
        var own = snapshot.GetMetadata(snapshot.Identity);
        var election = OfAnnouncement(job, hasLease, own, view);
        var lacksTag = options.Tag is { } tag && !own.Tags.ContainsKey(tag);

        if (election is ByAge && lacksTag)
        {
            return new None(
                "It has RunOnEachSide, and this member has too many jobs with a Schedule for a tag of each"
            );
        }

        if (election is ByLease && FindForeignUser(job, options.Filter, snapshot) is { } foreign)
        {
            return foreign;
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

    /// <summary>
    /// R22.18: the oldest member with a mark for a lease decides whose lease it is. While a member without an origin competes too, the lease stays shared.
    /// </summary>
    private static Foreign? FindForeignUser(
        JobIdentity job,
        MemberFilter filter,
        SwimSnapshot<NodeIdentity> snapshot
    )
    {
        var own = snapshot.GetMetadata(snapshot.Identity);

        if (job.MarkAt(own) is null)
        {
            return null;
        }

        var oldest = snapshot
            .ByAge()
            .First(member =>
                member == snapshot.Identity
                || job.MarkAt(snapshot.GetMetadata(member))?.Lease == job.LeaseId.Kind
            );
        var isForeign =
            job.IsSameAt(own, snapshot.GetMetadata(oldest)) == false
            && !snapshot
                .Members.Select(member => snapshot.GetMetadata(member.Identity))
                .Any(other => Origin.Of(other) is null && filter.Matches(other) && job.MayRunAt(other));

        return isForeign ? new Foreign(oldest) : null;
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

    /// <summary>R22.18: another application uses the lease for a different job, so this member waits for a lease of its own.</summary>
    public sealed record Foreign(NodeIdentity User) : Election;

    /// <summary>The others cannot know that this member has the job, so it must not run it.</summary>
    public sealed record None(string Obstacle) : Election;
}
