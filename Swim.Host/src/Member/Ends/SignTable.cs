using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>What a member knows of a peer that it has seen become Down without leaving.</summary>
/// <param name="Since">The timestamp of that change, by the clock of the member's options.</param>
/// <param name="IsPortClosed">Whether this member has found the peer's UDP port closed, in the check that has made it Down or in a later check.</param>
internal sealed record MemberSilence(long Since, bool IsPortClosed);

/// <summary>
/// Holds the <see cref="Signs"/> of each process and seed that the <see cref="Judge"/> was asked about, and records those that membership, packets and
/// closures give. A healthy cluster has no entries.
/// </summary>
/// <param name="changed">Is called when a packet has changed what the signs say about a closure.</param>
internal sealed class SignTable(HostedMember member, Action<Signs> changed) : Feature
{
    /// <summary>A member that has just started may list a lost process as active for this long.</summary>
    public static readonly TimeSpan StartTime = TimeSpan.FromSeconds(30);

    // Limits the entries of seeds, and of processes that membership does not know.
    private const int MaxStrangers = 4096;

    // How long new firewall rules may take to reach all machines.
    private static readonly TimeSpan RolloutTime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeIdentity, Signs> _all = [];

    // The processes whose connection was reset, and that still wait for contact with a third member.
    private readonly List<Signs> _lackingContact = [];
    private volatile ImmutableDictionary<NodeIdentity, MemberSilence> _silences = [];
    private volatile ImmutableHashSet<NodeIdentity> _lost = [];
    private int _limit = MaxStrangers;

    // The last process whose connection was reset, and the time until which it is assumed to be possibly running behind a firewall.
    private (NodeIdentity Process, long Until) _lastReset;

    /// <summary>
    /// R22.5: the members that were active, and are now Down without having left. They may be running behind a partition. Any thread may read the dictionary,
    /// because a change replaces it.
    /// </summary>
    public IReadOnlyDictionary<NodeIdentity, MemberSilence> Silences => _silences;

    /// <summary>R22.17: the lost processes. Any thread may read the set, because a change replaces it.</summary>
    public IReadOnlySet<NodeIdentity> Lost => _lost;

    private long Now => member.Clock.Now;

    public Signs? Find(NodeIdentity process) => _all.GetValueOrDefault(process);

    public Signs FindOrAdd(NodeIdentity process)
    {
        if (_all.Count >= _limit)
        {
            _all.Keys.Where(IsStranger).ToList().ForEach(Forget);
            _limit = _all.Count + MaxStrangers;
        }

        return Find(process) ?? (_all[process] = new Signs(process));
    }

    /// <summary>Records a closure, unless it is the one that is known, and returns the signs of its process.</summary>
    public Signs NoteClosure(Closure closure)
    {
        var signs = FindOrAdd(closure.Process);

        if (signs.Closure == closure)
        {
            return signs;
        }

        _lackingContact.Remove(signs);
        var needsContact = closure.WasReset && MayHaveContact(closure.Process);
        (signs.Closure, signs.ClosureAt, signs.IsPathTrusted) = (closure, Now, false);
        signs.ContactAt = needsContact ? null : Now;
        _lastReset = closure.WasReset ? (closure.Process, member.Clock.After(RolloutTime)) : _lastReset;

        if (needsContact)
        {
            _lackingContact.Add(signs);
        }

        return signs;
    }

    /// <summary>Records that no firewall isolates this member, for the closures that have come up to the given time.</summary>
    public void NoteContact(long closedBy)
    {
        foreach (var signs in _lackingContact.FindAll(one => one.ClosureAt <= closedBy))
        {
            _lackingContact.Remove(signs);
            signs.ContactAt = Now;
            changed(signs);
        }
    }

    public void NoteEnded(NodeIdentity process)
    {
        _silences = _silences.SetItem(process, _silences[process] with { IsPortClosed = true });
        member.Notice(new Finding.ReachChanged());
    }

    public void NoteLost(NodeIdentity process)
    {
        _lost = _lost.Add(process);
        member.Notice(new Finding.ReachChanged());
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        if (_all.Count == 0 || SigningCodec.HeaderOf(packet)?.Source is not { } sender)
        {
            return;
        }

        if (
            Find(sender) is { Closure: not null } signs
            && Verdicts.FateOf(signs) is not Fate.Heard and var before
        )
        {
            signs.HeardAt = Now;

            if (Verdicts.FateOf(signs) != before)
            {
                _lackingContact.Remove(signs);
                changed(signs);
            }
        }

        if (_lackingContact.Count > 0)
        {
            NoteContact(closedBy: Now - Verdicts.FlightTime.Ticks);
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        switch (occurred)
        {
            case { Kind: SwimEventKind.MemberDown, HasAfter: true, After.HasLeft: false }:
                var isClosed = occurred.Cause == ChangeCause.ClosedPort;
                var silence = new MemberSilence(member.Options.TimeProvider.GetTimestamp(), isClosed);
                _silences = _silences.SetItem(occurred.Identity, silence);
                FindOrAdd(occurred.Identity).SilentSince = Now;
                break;
            case { Kind: SwimEventKind.MemberSuspected } when Now < StartTime.Ticks:
                FindOrAdd(occurred.Identity).WasSuspectedAtStart = true;
                break;
            case { Kind: SwimEventKind.MemberUp }:
                Forget(NodeIdentity.Unknown(occurred.Identity.EndPoint));
                Review(occurred.Identity, snapshot);
                break;
        }

        if (occurred.HasBefore)
        {
            Review(occurred.Before.Identity, snapshot);
        }
    }

    /// <summary>Forgets the signs that a change of the process's record has outdated. A removed member stays silent, because a removal can be refuted.</summary>
    private void Review(NodeIdentity process, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (Find(process) is not { } signs)
        {
            return;
        }

        var standing = snapshot.StandingOf(process);
        var isKnown = snapshot.TryGetMember(process, out var record) && record.Identity == process;
        signs.WasSuspectedAtStart &= isKnown && record.Status != MemberStatus.Alive;
        _lost = standing == Standing.Silent ? _lost : _lost.Remove(process);

        if (standing is Standing.Silent or Standing.Removed)
        {
            return;
        }

        _silences = _silences.Remove(process);
        (signs.SilentSince, signs.NextEndCheckAt, signs.NextLossCheckAt) = (null, 0, 0);

        if (!isKnown)
        {
            Forget(process);
        }
    }

    /// <summary>Whether a third member may be running. Between two members, a crash and a rejecting firewall look the same.</summary>
    private bool MayHaveContact(NodeIdentity process) =>
        _lackingContact.Count > 0
        || (Now < _lastReset.Until && _lastReset.Process != process)
        || member.Snapshot.Members.Any(other =>
            other.Identity != process
            && !(Find(other.Identity) is { } signs && Verdicts.FateOf(signs) == Fate.Ended)
        );

    private bool IsStranger(NodeIdentity process) =>
        !_silences.ContainsKey(process)
        && !_lost.Contains(process)
        && member.Snapshot.StandingOf(process) != Standing.Active;

    private void Forget(NodeIdentity process)
    {
        if (_all.Remove(process, out var signs))
        {
            _lackingContact.Remove(signs);
        }
    }
}
