using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The settings of a lease.</summary>
/// <param name="Name">The name of its calls, which all members of the job subscribe to.</param>
/// <param name="Filter">The members that may hold it.</param>
/// <param name="LeaseTime">How long a quorum's grant lasts.</param>
/// <param name="PromiseTime">How long a grant binds a voter.</param>
/// <param name="SettleTime">How long a member waits before it makes the first electorate.</param>
/// <param name="MaxPartitionTime">How long a minority waits before it continues alone.</param>
internal sealed record LeaseSettings(
    string Name,
    MemberFilter Filter,
    TimeSpan LeaseTime,
    TimeSpan PromiseTime,
    TimeSpan SettleTime,
    TimeSpan MaxPartitionTime
);

/// <summary>What membership says about the members of a job. It is computed when the members change, and not for each renewal.</summary>
internal sealed class LeaseMembers
{
    public LeaseMembers(SwimSnapshot<NodeIdentity> snapshot, LeaseSettings settings)
    {
        Snapshot = snapshot;
        Strangers = [.. snapshot.Members.Select(member => member.Identity).Where(LacksMetadata)];
        HasOlderStranger = Strangers.Exists(member => member.Generation < Self.Generation);
        Active =
        [
            .. from member in new MemberChoice(settings.Filter).From(snapshot)
            let metadata = snapshot.GetMetadata(member.Identity)
            where
                member.Identity == snapshot.Identity
                || metadata.Offer.Subscriptions.ContainsKey(settings.Name)
            orderby Math.Max(member.Identity.Generation, metadata.Traits?.RankedAs ?? 0), member
                .Identity
                .Generation
            select member.Identity,
        ];
    }

    public SwimSnapshot<NodeIdentity> Snapshot { get; }

    /// <summary>The active members whose metadata has not arrived, or that have none. Each of them may have the job.</summary>
    public List<NodeIdentity> Strangers { get; }

    public bool HasOlderStranger { get; }

    public NodeIdentity Self => Snapshot.Identity;

    /// <summary>The active members that have the job and match its filter, the oldest first.</summary>
    public List<NodeIdentity> Active { get; }

    public bool IsActive(NodeIdentity member) =>
        member != Self && Snapshot.StandingOf(member) == Standing.Active;

    public bool LacksMetadata(NodeIdentity member) => Snapshot.GetMetadata(member).InstanceId == Guid.Empty;

    public bool HasLeft(NodeIdentity member) => Snapshot.StandingOf(member) == Standing.Left;

    /// <summary>Whether a newer identity has its address, so that its process has ended or has begun anew.</summary>
    public bool IsReplaced(NodeIdentity member) => Snapshot.StandingOf(member) == Standing.Replaced;

    public string NameOf(NodeIdentity member) => Snapshot.Describe(member);
}
