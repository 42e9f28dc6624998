using System.Net;

namespace Swim.Host;

/// <summary>Replaces a file as a whole.</summary>
internal sealed record SaveFile(string Path, string[] Lines) : Errand<object>(OutlastsStop: true);

/// <summary>Keeps the <see cref="MembersFile"/> up to date, so that a restarted node finds its peers, and knows whether they may still be running (R17.12).</summary>
internal sealed class RememberedMembers(HostedMember member, string path, MembersFile? saved) : Feature
{
    // Enough that one of them still runs after a restart, and few enough to ask all at once.
    public const int MaxMembers = 32;

    // Changes need not be on the disk at once.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly List<IPEndPoint> _leavers = [.. member.Seeds.Former?.Leavers ?? []];
    private readonly List<IPEndPoint> _returned = [];
    private bool _isSaving;
    private bool _hasFailed;

    private bool IsAdmitted => member.Life.Now.Admission == Admission.Admitted;

    /// <summary>Whether what the file says of the last run is this member's to change.</summary>
    private bool OwnsFile => IsAdmitted || member.Seeds.Former is not null;

    public override void LifeChanged(Life before, Life after) =>
        DueAt = after.Admission == Admission.Admitted && before.Admission != after.Admission ? 0 : DueAt;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        var address = NodeIdentity.Unknown(occurred.Identity.EndPoint);

        // A leaver that has returned is saved at once, because after a crash it would count as vacant.
        if (
            occurred is { HasAfter: true, After.IsActive: true }
            && _leavers.Count > 0
            && _leavers.Remove(address.EndPoint)
        )
        {
            _returned.Add(address.EndPoint);
            member.Seeds.Former = member.Seeds.Former is null ? null : new([.. _leavers]);
            DueAt = 0;
        }
        else if (
            occurred is { HasAfter: true, After.HasLeft: true } or { Kind: SwimEventKind.MemberRemoved }
            // Of two members that leave together, at most one sees the other's leave before its own.
            && !member.IsDefunct
            && IsGone(address)
            && member.Seeds.LeadsTo(address)
            && !_leavers.Contains(address.EndPoint)
        )
        {
            _leavers.Add(address.EndPoint);
            _leavers.RemoveRange(0, Math.Max(0, _leavers.Count - MaxMembers));
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        DueAt = member.Clock.After(Period);
        Save();
    }

    public override void Stop() => Save();

    private void Save()
    {
        // A start with a wrong key or name must not replace what a correct start will need. A chosen file still gets the generation.
        if (member.Options.HasDefaultMembersPath && !OwnsFile)
        {
            return;
        }

        var file = new MembersFile(member.Instance.Identity.Generation, ChooseMembers(saved?.Members ?? []))
        {
            Setups = IsAdmitted
                ? MembersFile.SetupsOf(
                    member.Identity.EndPoint,
                    [member.Options.ClusterName],
                    member.Guard.Credentials.Keys.Accepted
                )
                : saved?.Setups ?? [],
            Leavers = OwnsFile ? [.. _leavers] : saved?.Leavers ?? [],
        };

        var hasChanged = saved is null || !file.Lines.SequenceEqual(saved.Lines);

        // A failed write is repeated even if its change has been undone, because only a successful write ends the hint.
        if (!_isSaving && (_hasFailed || hasChanged))
        {
            _isSaving = true;
            member.Begin(new SaveFile(path, file.Lines), (_, fault) => Saved(file, fault));
        }
    }

    /// <summary>
    /// Returns the members that may be running. A member that is not admitted adds none of its new peers, because they would outnumber the cluster that it
    /// looks for. A member that knows no other may have lost its network, so it keeps those that it knew.
    /// </summary>
    private List<IPEndPoint> ChooseMembers(IReadOnlyList<IPEndPoint> before)
    {
        var remaining = before
            .Union(_returned)
            .Where(endPoint => MayRun(NodeIdentity.Unknown(endPoint)))
            .ToList();

        if (!IsAdmitted || member.Snapshot.Members.Count == 0)
        {
            return [.. remaining.Take(MaxMembers)];
        }

        _returned.Clear();
        return
        [
            .. before
                .Where(endPoint => member.IsActive(NodeIdentity.Unknown(endPoint)))
                .Union(member.Snapshot.Members.Select(other => other.Identity.EndPoint))
                .Union(
                    remaining.Where(endPoint =>
                        member.Snapshot.TryGetMember(NodeIdentity.Unknown(endPoint), out _)
                    )
                )
                .Take(MaxMembers),
        ];
    }

    /// <summary>A chosen file also keeps the members that have crashed, because it may be the only way to find them when they are back.</summary>
    private bool MayRun(NodeIdentity address) =>
        !IsGone(address)
        && !(
            member.Options.HasDefaultMembersPath
            && member.Snapshot.TryGetMember(address, out var known)
            && (
                member.Judge.Table.Lost.Contains(known.Identity)
                || member.Judge.Table.Silences.GetValueOrDefault(known.Identity) is { IsPortClosed: true }
            )
        );

    private bool IsGone(NodeIdentity address) =>
        (member.Snapshot.TryGetMember(address, out var known) && known.HasLeft)
        || MemberRemovals.IsRemovedAt(member.Snapshot, address);

    private void Saved(MembersFile file, Exception? fault)
    {
        // Nobody has asked for the default file, so a folder that cannot be written is no problem.
        var isProblem = fault is not null && !member.Options.HasDefaultMembersPath;

        if (isProblem && !_hasFailed)
        {
            Log.MembersNotSaved(member.Logger, path, fault!.Message);
        }

        var text =
            $"Members cannot be remembered in {path}, so a restart needs seeds. Give it a writable folder with room. {fault?.Message}";
        member.Notice(new Finding.Problem(SwimHintKind.NotSaved, "members", isProblem ? text : null));

        (saved, _isSaving, _hasFailed) = (fault is null ? file : saved, false, fault is not null);

        // The stop, or the return of a leaver, may have come while an earlier state was written.
        if (fault is null && (member.IsStopped || (OwnsFile && !file.Leavers.All(_leavers.Contains))))
        {
            Save();
        }
    }
}
