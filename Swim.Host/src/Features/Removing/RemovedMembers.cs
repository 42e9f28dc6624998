namespace Swim.Host;

/// <summary>
/// R23.1: publishes the removals that an operator makes at this member, and applies the removals of all members. A removal states that a Down member will not
/// return. When a removal takes effect here, this class raises <see cref="SwimEventKind.MemberRemoved"/>, so that the other features stop waiting for the
/// removed member (R23.2).
/// </summary>
internal sealed class RemovedMembers(HostedMember member) : Feature
{
    // The members and the keys to review in the next tick. The review is deferred, because changes are reported in the middle of a step of the core.
    private readonly HashSet<NodeIdentity> _changedMembers = [];
    private readonly HashSet<string> _changedKeys = [];

    // The removals that were made here and still hold. A concurrent write of the same key may lack them.
    private readonly Dictionary<NodeIdentity, MemberRemoval> _own = [];
    private bool _hasSeenRemovals;

    /// <summary>Removes the member with this name or address. A member that has left or was removed before needs nothing more.</summary>
    /// <exception cref="ArgumentException">No member, or more than one, has that name or address.</exception>
    /// <exception cref="InvalidOperationException">The member is this one, or is active.</exception>
    public NodeIdentity Remove(string nameOrAddress)
    {
        // R25.3: a lease or a cache may still wait for a process whose leave it missed, that was replaced at its address, or that is forgotten.
        if (
            NodeIdentity.TryParse(nameOrAddress, out var former)
            && member.Snapshot.StandingOf(former) is Standing.Left or Standing.Replaced or Standing.Unknown
        )
        {
            RemoveFormer(former);
            return former;
        }

        var record = RemovalChoice.Choose(member.Snapshot, nameOrAddress);

        if (!record.HasLeft && !member.Snapshot.IsRemoved(record.Identity))
        {
            var removal = new MemberRemoval(record.Identity, record.Incarnation);
            Publish(removal);
            _own[record.Identity] = removal;
        }

        return record.Identity;
    }

    /// <summary>Removes a member by a peer's Down record of it. The removal needs that record's incarnation to hold at the peer.</summary>
    public void RemoveReported(MemberRecord<NodeIdentity> record)
    {
        if (!MemberRemovals.Cover(member.Snapshot, record))
        {
            Publish(new MemberRemoval(record.Identity, record.Incarnation));
        }
    }

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item.Kind == SharedItemKind.State && MemberRemovals.IsKey(item.Key))
        {
            _hasSeenRemovals = true;
            _changedKeys.Add(item.Key);
            DueAt = 0;
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_hasSeenRemovals && occurred.IsAboutMember)
        {
            _changedMembers.Add(occurred.HasBefore ? occurred.Before.Identity : occurred.Identity);
            _changedMembers.Add(occurred.Identity);
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        var keys = _changedKeys.ToList();
        _changedKeys.Clear();

        foreach (var key in keys)
        {
            RestoreOwn(key);
            WithdrawIfAboutSelf(key);
            var removals = MemberRemovals.Read(member.Snapshot, key);
            removals.ForEach(ReplacePredecessor);
            _changedMembers.UnionWith(removals.Select(one => one.Identity));
        }

        var identities = _changedMembers.ToList();
        _changedMembers.Clear();
        identities.ForEach(Review);
    }

    private void RemoveFormer(NodeIdentity process)
    {
        if (!MemberRemovals.CoverProcess(member.Snapshot, process))
        {
            // A member that has missed the leave regards the process as Down, and may know any of its incarnations.
            var hasLeft = member.Snapshot.StandingOf(process) == Standing.Left;
            Publish(new MemberRemoval(process, hasLeft ? ushort.MaxValue : (ushort)0));
        }
    }

    private void Publish(MemberRemoval removal)
    {
        var key = MemberRemovals.KeyOf(removal.Identity);
        var others = MemberRemovals
            .Read(member.Snapshot, key)
            .Where(one => !one.Identity.HasSameAddress(removal.Identity));
        member.Instance.SetState(key, MemberRemovals.Encode(others.Append(removal)), member.Runtime);
    }

    /// <summary>
    /// Publishes this member's removals again if a concurrent write of the key has dropped them. A full key and another removal at the same address are left
    /// alone, because two members would otherwise overwrite each other forever.
    /// </summary>
    private void RestoreOwn(string key)
    {
        foreach (var removal in _own.Values.Where(one => MemberRemovals.KeyOf(one.Identity) == key).ToList())
        {
            var present = MemberRemovals.Read(member.Snapshot, key);
            var isLost = !present.Exists(one => one.Identity.HasSameAddress(removal.Identity));

            try
            {
                if (isLost && present.Count < MemberRemovals.MaxPerKey)
                {
                    Publish(removal);
                }
            }
            catch (SwimException)
            {
                // This member has left, or its table of states is full. The operator sees the member as Down again.
            }
        }
    }

    /// <summary>
    /// R25.3: withdraws a removal of this member itself, if this member is strict. A higher incarnation refutes the removal only at members that have this
    /// member's record, so the removal would apply again at a newcomer, or when another process takes the address.
    /// </summary>
    private void WithdrawIfAboutSelf(string key)
    {
        var present = MemberRemovals.Read(member.Snapshot, key);

        try
        {
            if (present.RemoveAll(one => one.Identity == member.Identity) > 0)
            {
                member.Instance.SetState(key, MemberRemovals.Encode(present), member.Runtime);
            }
        }
        catch (SwimException)
        {
            // This member has left, so the removal is right.
        }
    }

    /// <summary>
    /// Records a removed process as Down in place of an earlier, silent process at its address. A member that was cut off can have missed the whole life of
    /// the removed process, and would keep waiting for the earlier process, because syncs carry no Down records. A generation from the future is ignored,
    /// because it may be mistyped and would lock the address out.
    /// </summary>
    private void ReplacePredecessor(MemberRemoval removal)
    {
        if (
            member.Snapshot.TryGetMember(removal.Identity, out var known)
            && known.Identity.Generation < removal.Identity.Generation
            && removal.Identity.Generation <= member.Clock.Generation
            && member.Snapshot.StandingOf(known.Identity) == Standing.Silent
        )
        {
            MemberRecord<NodeIdentity> down = new(
                removal.Identity,
                removal.Incarnation,
                MemberStatus.Down,
                null
            );
            member.Instance.ApplyMany([down], disseminate: false, member.Runtime);
        }
    }

    private void Review(NodeIdentity identity)
    {
        var snapshot = member.Snapshot;
        var isKnown = snapshot.TryGetMember(identity, out var record) && record.Identity == identity;

        if (snapshot.IsRemoved(identity))
        {
            member.BeginRemoval(record);
            return;
        }

        _own.Remove(identity);

        if (member.EndRemoval(identity) && isKnown && record.IsActive)
        {
            Log.RemovedMemberRuns(member.Logger, identity, snapshot.GetMetadata(identity).Name ?? "A member");
        }

        // A member that is Down only for the remover must raise its incarnation. Otherwise the removal would hold at its next outage.
        // The incarnation must be equal, so that a removal causes one refutation, however high the number that it names.
        var removal = new MemberRemoval(identity, record.Incarnation);

        if (
            isKnown
            && record.Status == MemberStatus.Alive
            && MemberRemovals.Read(snapshot, MemberRemovals.KeyOf(identity)).Contains(removal)
        )
        {
            MemberRecord<NodeIdentity> suspicion = new(
                identity,
                record.Incarnation,
                MemberStatus.Suspect,
                null
            );
            member.Instance.ApplyMany([suspicion], disseminate: true, member.Runtime);
        }
    }
}
