namespace Swim.Host;

/// <summary>Replaces a file as a whole.</summary>
internal sealed record SaveFile(string Path, string[] Lines) : Errand<object>(OutlastsStop: true);

/// <summary>Keeps the <see cref="MembersFile"/> up to date, so that a node can rejoin after a restart even if no seed is left.</summary>
internal sealed class RememberedMembers(HostedMember member, string path, MembersFile? saved) : Feature
{
    // Enough that one of them still runs after a restart, and few enough to ask all at once.
    public const int MaxMembers = 32;

    // Changes need not be on the disk at once.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private bool _isSaving;
    private bool _hasFailed;

    public override void Tick()
    {
        DueAt = member.Clock.After(Period);
        Save();
    }

    public override void Stop() => Save();

    private void Save()
    {
        var before = saved?.Members ?? [];
        var active = before
            .Where(endPoint => member.IsActive(NodeIdentity.Unknown(endPoint)))
            .Union(member.Snapshot.Members.Select(other => other.Identity.EndPoint))
            .Take(MaxMembers)
            .ToList();

        // A node that knows no member may have lost its network, so the members that it knew are kept, but for those that left or were removed.
        var file = new MembersFile(
            member.Instance.Identity.Generation,
            active.Count > 0 ? active : [.. before.Where(endPoint => !IsGone(NodeIdentity.Unknown(endPoint)))]
        );

        var hasChanged = file.Generation != saved?.Generation || !file.Members.SequenceEqual(before);

        // A failed write is repeated even if its change has been undone, because only a successful write ends the hint.
        if (!_isSaving && (_hasFailed || hasChanged))
        {
            _isSaving = true;
            member.Begin(new SaveFile(path, file.Lines), (_, fault) => Saved(file, fault));
        }
    }

    private bool IsGone(NodeIdentity address) =>
        (member.Snapshot.TryGetMember(address, out var known) && known.HasLeft)
        || MemberRemovals.IsRemovedAt(member.Snapshot, address);

    private void Saved(MembersFile file, Exception? fault)
    {
        if (fault is not null && !_hasFailed)
        {
            Log.MembersNotSaved(member.Logger, path, fault.Message);
        }

        var text =
            $"Members cannot be remembered in {path}, so a restart needs seeds. Give it a writable folder with room. {fault?.Message}";
        member.Notice(new Finding.Problem(SwimHintKind.NotSaved, "members", fault is null ? null : text));

        (saved, _isSaving, _hasFailed) = (fault is null ? file : saved, false, fault is not null);

        // The stop may have come while an earlier state was written.
        if (member.IsStopped && fault is null)
        {
            Save();
        }
    }
}
