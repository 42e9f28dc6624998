using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.5: finds, for one membership view, the instances of this service that a member must account for before it founds a new list of voters. A silent instance
/// counts while it may be running behind a partition: until its end is known, or until <c>MaxPartitionTime</c> has passed. That time limit does not apply at a
/// strict member, or while the witness shows that the instance runs.
/// </summary>
internal sealed class InstanceCensus(IMemberContext member, MemberView view, LeaseLists lists)
{
    private readonly ProcessEnds _ends = ProcessEnds.Of(member);
    private readonly MemberWitness _witness = MemberWitness.Of(member);
    private readonly Dictionary<(string Filter, long? MaxPartitionTime), Counted> _counted = [];

    /// <summary>Whether the set of silent instances that count has changed. That can happen without a change of the view.</summary>
    public bool IsOutdated =>
        view.Silences.Count > 0
        && _counted.Any(one =>
            !FindSilent(one.Value.Filter, one.Key.MaxPartitionTime).SequenceEqual(one.Value.Silent)
        );

    private SwimSnapshot<NodeIdentity> Snapshot => view.Snapshot!;

    public Census<NodeIdentity> Of(LeaseSettings lease)
    {
        var key = (lease.FilterKey, lease.Times.MaxPartitionTime?.Value);

        if (!_counted.TryGetValue(key, out var counted))
        {
            counted = Count(lease.Filter, key.Item2);
            _counted[key] = counted;
        }

        return new(
            counted.Instances,
            counted.Silent.Length == 0 ? [] : FindCandidates(counted.Silent, lease.Id)
        );
    }

    /// <summary>
    /// R22.5: whether the only other member has crashed before it answered a probe. No connection may have been open by then, so its closed port is
    /// the only sign. If several ports are closed, a firewall around this member is the likelier reason.
    /// </summary>
    public bool HasEndedAtStart(NodeIdentity process) =>
        !view.HasAnsweredProbe
        && Snapshot.Members.Count == 0
        && view.Silences.Count == 1
        && view.Silences.GetValueOrDefault(process) is { } silence
        && HasEnded(process, silence);

    private NodeIdentity[] FindCandidates(NodeIdentity[] silent, LeaseId lease) =>
        Array.FindAll(silent, other => lists.Had(other, lease));

    private Counted Count(MemberFilter filter, long? maxPartitionTime)
    {
        var silent = FindSilent(filter, maxPartitionTime);
        var instances = Snapshot
            .Members.Select(other => other.Identity)
            .Append(Snapshot.Identity)
            .Where(other => Matches(filter, other))
            .Concat(silent)
            .Where(Snapshot.IsOfOwnService)
            .OrderBy(other => other.Generation)
            .ThenBy(other => other.AddressBits)
            .ThenBy(other => other.Port)
            .Take(Electorate.MaxVoters);
        return new Counted(filter, [.. instances], silent);
    }

    private NodeIdentity[] FindSilent(MemberFilter filter, long? maxPartitionTime) =>
        [
            .. from silence in view.Silences
            where IsAwaited(silence.Key, silence.Value, maxPartitionTime)
            where Matches(filter, silence.Key) && !HasEnded(silence.Key, silence.Value)
            select silence.Key,
        ];

    private bool IsAwaited(NodeIdentity process, MemberSilence silence, long? maxPartitionTime) =>
        _ends.IsStrict
        || !(member.Clock.GetElapsedTime(silence.Since).Ticks >= maxPartitionTime)
        || _witness.Rows.GetValueOrDefault(process) is { IsRenewed: true };

    private bool HasEnded(NodeIdentity process, MemberSilence silence)
    {
        var state = member.StateOf(process);

        // A firewall around this member reports each port as closed.
        return silence.IsPortClosed && state.Fate == Fate.Unknown
            ? _ends.BelievesEnd(process)
            : _ends.HasEnded(process, state);
    }

    /// <summary>Whether a process matches the filter. Metadata is not required, because an instance without a name, tags or a job publishes none.</summary>
    private bool Matches(MemberFilter filter, NodeIdentity process) =>
        filter.Matches(Snapshot.GetMetadata(process));

    /// <summary>The census for one filter.</summary>
    /// <param name="Silent">All silent members that count, also those of other services, which may have the same job.</param>
    private sealed record Counted(MemberFilter Filter, NodeIdentity[] Instances, NodeIdentity[] Silent);
}
