using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Keeps two deployments from using one key directory under the default application name, because each would accept the logins of the other. A
/// start fails if another deployment owns the directory, or if a process that uses the directory is no member of this cluster.
/// </summary>
internal sealed class DirectoryGuard(
    IMemberContext member,
    KeyRingStore store,
    ApplicationNames names,
    Lazy<Deployment> deployment
) : IDisposable
{
    /// <summary>How long a starting member may need to meet the other processes. It allows for a slow name server and several attempts to join.</summary>
    public static readonly TimeSpan MeetingTime = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

    private readonly TaskCompletionSource _met = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ProcessNotes? _processes;

    // Null without a directory, and beside a second repository, where the application keeps the name that ASP.NET Core gives it.
    private OwnerNote? Note =>
        field ??= store is { DirectoryName: { } directory, Former: null }
            ? new(directory, deployment.Value)
            : null;

    private bool IsChecked => !names.IsChosen && !deployment.Value.MayShare;

    private string Risk =>
        $"uses the keys in {store.DirectoryName} under the same application name, {names.Default}, so each would accept the logins of the other.";

    /// <summary>Returns the problem that prevents startup if another deployment owns the key directory; otherwise null.</summary>
    public string? FindOtherDeployment() =>
        Note?.FindOwner() is Owner.Other or Owner.Unclear && IsChecked
            ? $"""
                {ProductionCheck.LoginName.Id}: Another deployment {Risk}
                If this is another site, or should begin with new keys, give it its own name with AddDataProtection().SetApplicationName, or its own directory. It then cannot read what those keys have protected.
                If this is the same site with new settings, such as a new ClusterName and key, keep its logins and protected data: delete {Note.FullName}.
                """
            : null;

    /// <summary>Begins to use the directory, before the web server listens.</summary>
    public void Enter()
    {
        if (Note is null)
        {
            return;
        }

        if (names.Own != names.Default)
        {
            new OwnerNote(
                store.DirectoryName!,
                deployment.Value with
                {
                    Application = names.Default,
                }
            ).Release();
        }

        // A name that the user has chosen says that an unclear owner is this deployment.
        var owner = Note.FindOwner();

        if (owner == Owner.Other || (owner == Owner.Unclear && !names.IsChosen))
        {
            return;
        }

        if (IsChecked)
        {
            _processes = new ProcessNotes(store.DirectoryName!, deployment.Value);
            _processes.Enter();
        }

        if (_processes?.FindOthers() is [_, ..])
        {
            store.Cleared = _met.Task;
        }
        else
        {
            Claim();
        }
    }

    /// <summary>Waits until each other process that uses the directory is a member of this cluster. The member must have started.</summary>
    /// <exception cref="SwimStartException">A process is still no member after <see cref="MeetingTime"/>.</exception>
    public async Task MeetOthersAsync(CancellationToken cancellationToken)
    {
        if (_processes is null || member.Snapshot is not { } first)
        {
            return;
        }

        // Each process announces itself before it looks, so of two that start together, at least one sees the other.
        _processes.Announce(first.GetMetadata(first.Identity).InstanceId);
        var began = member.Clock.GetTimestamp();
        var awaited = _processes.FindOthers().FindAll(other => other.InstanceId != Guid.Empty);

        while (awaited.Find(other => !IsMember(other)) is { } stranger)
        {
            if (member.Clock.GetElapsedTime(began) >= MeetingTime)
            {
                Dispose();

                // A member that still looks for its cluster may belong to the owner's.
                if (member.View.Permit.Admission == Admission.Admitted)
                {
                    Note!.RecordRefusal();
                }

                throw new SwimStartException(RefusalOf(stranger));
            }

            await Task.Delay(PollPeriod, member.StopClock, cancellationToken).ConfigureAwait(false);
            awaited = [.. awaited.Intersect(_processes.FindOthers())];
        }

        if (!store.Cleared.IsCompleted)
        {
            Claim();
            _met.TrySetResult();
        }
    }

    /// <summary>Ends the use of the directory. A stopping member leaves its cluster, so a successor could no longer meet it.</summary>
    public void Dispose()
    {
        _processes?.Dispose();
        _met.TrySetCanceled();
    }

    private bool IsMember(OtherProcess process) =>
        member.Snapshot is { } snapshot
        && snapshot.Members.Any(peer => snapshot.GetMetadata(peer.Identity).InstanceId == process.InstanceId);

    private string RefusalOf(OtherProcess stranger) =>
        $"""
            {ProductionCheck.LoginName.Id}: The running program in {PrintableText.Of(
                stranger.Folder
            )} is no member of this cluster, and {Risk}
            If it is another site, give one of the two its own name with AddDataProtection().SetApplicationName. That one loses what it has protected so far.
            If it is an instance of this site, give both the same seeds. If it is the previous release of a single instance, stop it, and delete {Note!.FullName}.
            """.ReplaceLineEndings();

    /// <summary>Records this deployment as the owner, and keeps that record current while the cluster changes its keys.</summary>
    private void Claim()
    {
        Note!.Record();
        store.Synced = FollowKeys;

        void FollowKeys()
        {
            if (
                member.Cluster?.Keys.Uses.Where(key => key.IsInstalled).Select(key => key.Id).ToList()
                is [_, ..] ids
            )
            {
                Note.Follow(ids);
            }
        }
    }
}
