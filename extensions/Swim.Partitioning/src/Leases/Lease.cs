using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Whether this member may run the job.</summary>
/// <param name="Number">This member's number as the holder; null if the member may not run the job.</param>
/// <param name="Reason">Why the member may not run the job.</param>
/// <param name="IsStuck">Whether that reason keeps the job from running anywhere, as far as this member knows.</param>
internal sealed record LeaseStatus(long? Number, string Reason, bool IsStuck = false);

/// <summary>
/// R22: the lease of one job at one member, as the job sees it. The class is thread-safe. A property reads the result of the lease's last step, and a method
/// runs a step of the lease protocol under the lock of the <see cref="LeaseKeeper"/>.
/// </summary>
internal sealed class Lease(ExtensionDriver<LeaseKeeper> driver, KeptLease kept)
{
    /// <summary>How long a stop waits for the answers to a release. It is longer than the timeout of a call.</summary>
    public static readonly TimeSpan MaxReleaseTime = TimeSpan.FromSeconds(3);

    /// <summary>Raised under the keeper's lock when a property has changed, so a handler must neither block nor call a method.</summary>
    public event Action<LeaseStatus>? Changed
    {
        add => kept.Changed += value;
        remove => kept.Changed -= value;
    }

    /// <summary>Raised in the same way when this member makes a new electorate.</summary>
    public event Action<Founding<NodeIdentity>>? Founded
    {
        add => kept.Founded += value;
        remove => kept.Founded -= value;
    }

    public LeaseSettings Settings => kept.Settings;

    public LeaseStatus Status => kept.Status;

    public JobProgress? Progress => (JobProgress?)kept.State.Progress?.Value;

    /// <summary>The active members that have the job and match its filter, the oldest first.</summary>
    public NodeIdentity[] Candidates => kept.Candidates;

    /// <summary>R22.6: whether a quorum has this holder's last report.</summary>
    public bool IsReported => kept.Summary.IsReported;

    /// <inheritdoc cref="KeptLease.AwaitsCopy"/>
    public bool AwaitsCopy => kept.AwaitsCopy;

    /// <inheritdoc cref="KeptLease.ExpiryWait"/>
    public TimeSpan ExpiryWait => kept.ExpiryWait;

    /// <inheritdoc cref="KeptLease.LostHolder"/>
    public NodeIdentity? LostHolder => kept.LostHolder;

    /// <inheritdoc cref="KeptLease.Supporters"/>
    public NodeIdentity[] Supporters => kept.Supporters;

    /// <summary>Whether no job uses the lease any more, and the lease has yet to be released.</summary>
    public bool IsReleasing => kept.State.Jobs == 0 && !kept.Summary.IsReleased;

    /// <summary>Whether this member is the oldest candidate that is neither gone nor stopping.</summary>
    public bool IsOldest => kept.Summary.IsOldest;

    /// <inheritdoc cref="KeptLease.Succession"/>
    public Succession Succession => kept.Succession;

    /// <summary>R22.13: the candidates that vote, and are neither gone nor stopping.</summary>
    public NodeIdentity[] Staying =>
        Array.FindAll(kept.Candidates, member => LeaseProtocol.isStaying(kept.State, member));

    /// <summary>The member whose renewal this one has granted last, which may be itself; null if there is none.</summary>
    public NodeIdentity? LastHolder => kept.State.Vote.Heard?.Value.Item1;

    /// <summary>Whether this member knows a current holder of the lease, which may be itself.</summary>
    public bool IsHeld => kept.Summary.Verdict is { IsHolds: true } or { IsHeldBy: true };

    /// <summary>Runs a step and returns the current status, which is then right even just after a pause of the process.</summary>
    public LeaseStatus Refresh()
    {
        Step(LeaseEvent<NodeIdentity>.Tick);
        return Status;
    }

    /// <summary>Adds a job that competes for this lease. Jobs that share a lease run at the same member.</summary>
    public void AddJob()
    {
        using var scope = driver.Enter();
        Step(LeaseEvent<NodeIdentity>.JobAdded);

        // R22.5: such a member expects no other member, so a developer need not wait for the settle time.
        if (scope.Extension.IsStandalone)
        {
            Hurry();
        }
    }

    /// <summary>Removes a job. After the last job is removed, the lease is released as soon as no run is under way.</summary>
    public void RemoveJob() => Step(LeaseEvent<NodeIdentity>.JobRemoved);

    /// <summary>Notes that a run begins, unless the lease of that number has ended. <see cref="EndRun"/> must follow.</summary>
    public bool TryBeginRun(long number) => Step(LeaseEvent<NodeIdentity>.NewRunBegins(number));

    public void EndRun() => Step(LeaseEvent<NodeIdentity>.RunEnded);

    /// <summary>Makes this member begin the first lease without waiting for the settle time.</summary>
    public void Hurry() => Step(LeaseEvent<NodeIdentity>.Hurried);

    /// <summary>Passes the lease on after repeated failures. Returns false if there is no other member to take it.</summary>
    public bool TryHandOver() => Step(LeaseEvent<NodeIdentity>.HandOver);

    /// <summary>R22.13: passes the lease to that member. Returns false during a run, and if that member cannot take it now.</summary>
    public bool TryMoveTo(NodeIdentity member) => Step(LeaseEvent<NodeIdentity>.NewMoveTo(member));

    /// <summary>Whether that member could take the lease now.</summary>
    public bool MayMoveTo(NodeIdentity member) => Step(LeaseEvent<NodeIdentity>.NewMayMoveTo(member));

    /// <summary>
    /// R22.6: whether a run that was under way at that member may be repeated, because it can no longer succeed or the wait for it is over. The caller must
    /// poll, because no event signals the end of the wait.
    /// </summary>
    public bool MayRepeatRunOf(NodeIdentity member) =>
        Step(LeaseEvent<NodeIdentity>.NewMayRepeatRunOf(member));

    /// <summary>R22.6: reports the begin or the end of a scheduled run.</summary>
    public void Report(long number, string? lastRun, LatestRun run, int failures)
    {
        using var scope = driver.Enter();
        var progress = new JobProgress(number, kept.NextReport(), lastRun, run, failures, Progress?.Crashes);
        Step(LeaseEvent<NodeIdentity>.NewReported(progress));
    }

    /// <summary>R22.16: reports the crashes, and leaves the rest of the progress as it is.</summary>
    public void Report(long number, CrashRecord crashes)
    {
        using var scope = driver.Enter();
        var known = Progress;
        var progress = new JobProgress(
            number,
            kept.NextReport(),
            known?.LastRun,
            known?.Run,
            known?.Failures ?? 0,
            crashes
        );
        Step(LeaseEvent<NodeIdentity>.NewReported(progress));
    }

    /// <summary>Ends the job's use of the lease. The member keeps the lease's state for as long as other members rely on its vote.</summary>
    public void Close()
    {
        using var scope = driver.Enter();
        scope.Extension.Close(kept);
    }

    private bool Step(LeaseEvent<NodeIdentity> happened)
    {
        using var scope = driver.Enter();
        return scope.Extension.Step(kept, happened).IsAccepted;
    }
}
