using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Finds out whether this member holds a job, by its lease or else by age, and says why it does not.</summary>
/// <param name="ownLease">The job's lease; null if the oldest member runs the job.</param>
/// <param name="effects">Gets the hint, and the reasons for the log.</param>
internal sealed class JobElection(
    JobIdentity job,
    ClusterJobOptions options,
    Lease? ownLease,
    IJobEffects effects
)
{
    private readonly MemberChoice _choice = new(options.FilterWithoutTag());
    private readonly WaitTimer _wait = new();
    private Election? _election;
    private bool _hasNamesake;

    /// <summary>The lease while it decides who holds the job; otherwise null.</summary>
    public Lease? Lease { get; private set; }

    public OldestMember Oldest { get; } = new(job, options);

    /// <summary>The number of members that may run the job.</summary>
    public int Candidates { get; private set; }

    /// <summary>Whether the job may be running nowhere, and may need an operator or a repair of the network.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>When the log reports a job that is still stuck as an error; null if no such entry is pending.</summary>
    public TimeSpan? ErrorAt => _wait.OverdueAt;

    /// <summary>The latest reason why the job does not run at this member.</summary>
    public string? Reason
    {
        get;
        private set
        {
            if (field is not null && field != value)
            {
                effects.EndWait(field);
            }

            field = value;
        }
    }

    /// <summary>The name of the job in the keys of its states.</summary>
    public string KeyName { get; private set; } = JobIdentity.KeyNameOf(job.Name);

    /// <summary>Makes this member a candidate for the lease.</summary>
    public void Start() => Use(ownLease);

    /// <summary>Withdraws this member. The lease is handed over as soon as no run is under way.</summary>
    public void Stop()
    {
        Reason = "this member stops";
        Lease?.RemoveJob();
    }

    /// <summary>
    /// R22.10: chooses between election by lease and by age. Returns false if the job cannot run here, or a run under the former method has yet to end.
    /// </summary>
    /// <param name="view">What the member knows.</param>
    /// <param name="tryLoseTurn">Gives up the job, and returns whether no run is under way.</param>
    public bool TryChooseKind(JobView view, Func<bool> tryLoseTurn)
    {
        ChooseKeyName(view.Snapshot);
        var election = Election.Of(job, options, ownLease is not null, view);
        var lease = election is Election.ByLease ? ownLease : null;

        if (lease != Lease)
        {
            Reason = "this member changes how it is elected";

            if (!tryLoseTurn())
            {
                return false;
            }

            Use(lease);
        }

        if (election is Election.None { Obstacle: var obstacle })
        {
            var reason = $"this member cannot tell the others that it has the job. {obstacle.TrimEnd('.')}";
            Explain(view, reason, isStuck: true, isLogged: true);
        }
        else if (election is Election.Unseen { By: var other })
        {
            var reason =
                $"it is left to {view.Snapshot.Describe(other)}, which cannot know that this member has it too";
            Explain(view, reason, isStuck: false, isLogged: true);
        }
        else if (election is Election.Foreign { User: var user })
        {
            var reason =
                $"{view.Snapshot.Describe(user)} has another job of this name, so this member changes to a lease of its own";
            Explain(view, reason, isStuck: false, isLogged: false);
        }

        // Wait when the member to which the job was left is no longer active, because that member may still be ending a run.
        if (
            _election is Election.Unseen { By: var former }
            && view.Snapshot.StandingOf(former) != Standing.Active
        )
        {
            Oldest.WaitForOthers(view);
        }

        _election = election;
        return election is Election.ByLease or Election.ByAge;
    }

    /// <summary>
    /// Returns this member's number as the holder, or null if it is not the holder. Also logs why the job does not run here, once for each reason.
    /// </summary>
    public long? Update(JobView view, long? number, JobPhase phase)
    {
        var snapshot = view.Snapshot;
        var own = snapshot.GetMetadata(snapshot.Identity);
        NodeIdentity[] candidates =
        [
            .. _choice
                .From(snapshot)
                .Select(member => member.Identity)
                .Where(member =>
                    MayHaveJob(member, snapshot) && job.IsSameAt(own, snapshot.GetMetadata(member)) != false
                ),
        ];
        Candidates = candidates.Length;
        var oldest = Oldest.Choose(candidates, view, _election!, isRunning: phase == JobPhase.Running);
        var lease = Lease?.Status;

        // R17.12: a member that serves waits for admission in its lease, whose MaxPartitionTime may end that wait.
        var admission =
            view.Member.IsSeeking || !view.Member.Permit.MayServe
                ? LeaseReasons.NotAdmitted(view.Member)
                : null;
        var isMember = snapshot.ConnectionState != ConnectionState.Defunct;
        var lacksMembers = isMember && admission is null && candidates.Length < options.MinimumMembers;
        var isOurs = oldest == snapshot.Identity;
        var reason = candidates.Length switch
        {
            _ when !isMember => "this member has left the cluster, or was declared down",
            _ when view.Member.Permit.Misconfiguration is { } why =>
                $"it may be running at the seeds. {why.TrimEnd('.')}",
            _ when admission is not null => admission.Reason,
            0 => "its Filter chooses no member. Give a member the name or the tags that it asks for",
            var count when lacksMembers =>
                $"it needs {options.MinimumMembers} members, and this one sees {count}. Start more, or lower its MinimumMembers",
            _ when Oldest.IsBlocked && phase == JobPhase.Waiting =>
                $"all other members fell silent at once, and an older one may still run it. It begins here within {BlackoutGuard.Wait.TotalSeconds} s, unless they come back",
            _ when !isOurs => $"it is the turn of the oldest member, {snapshot.Describe(oldest)}",
            _ => lease?.Reason
                ?? $"it begins here once this member has been the oldest for {options.SettleTime.TotalSeconds} s (SettleTime)",
        };

        var mayRun =
            isOurs
            && isMember
            && !lacksMembers
            && admission is null
            && view.Member.Permit.Misconfiguration is null;
        var isStuck =
            lacksMembers
            || view.Member.Permit.Misconfiguration is not null
            || (isMember && admission?.IsStuck == true)
            || (mayRun && lease?.IsStuck == true);
        Explain(
            view,
            reason,
            isStuck,
            isLogged: !mayRun || (lease?.Number is null && lease != LeaseReasons.Asking)
        );

        return !mayRun ? null
            : lease is null ? number ?? view.Now.ToUnixTimeMilliseconds()
            : lease.Number;
    }

    /// <summary>
    /// Whether a member may have the job, judged by the job's tag. A member that has no room for the tag counts if it is a candidate for the lease.
    /// </summary>
    private bool MayHaveJob(NodeIdentity member, SwimSnapshot<NodeIdentity> snapshot) =>
        options.Tag is null
        || (
            snapshot.GetMetadata(member).Tags.TryGetValue(options.Tag, out var value)
                ? value == LeaseSettings.TagValue
                : Lease?.Candidates.Contains(member) == true
        );

    private void Use(Lease? lease)
    {
        Lease?.RemoveJob();
        Lease = lease;
        Lease?.AddJob();
    }

    private void Explain(JobView view, string reason, bool isStuck, bool isLogged)
    {
        var wasOverdue = _wait.IsOverdue;
        var isNews = reason != Reason || isStuck != IsStuck;
        _wait.Update(isStuck, view.Elapsed);

        if (isNews)
        {
            effects.Hint(SwimHintKind.JobWaits, isStuck ? $"The job {job.Name} waits: {reason}." : null);
        }

        if (_wait.IsOverdue ? !wasOverdue : isNews && (isStuck || isLogged))
        {
            effects.LogWait(reason, isError: _wait.IsOverdue);
        }

        Reason = reason;
        IsStuck = isStuck;
    }

    /// <summary>
    /// R22.18: gives the job its own keys once a member has had a different job of the same name, because this job would otherwise mistake the other job's runs
    /// for its own. A state under those keys shows that too, while the other application is down.
    /// </summary>
    private void ChooseKeyName(SwimSnapshot<NodeIdentity> snapshot)
    {
        if (options.Name is null)
        {
            return;
        }

        var own = snapshot.GetMetadata(snapshot.Identity);
        _hasNamesake =
            _hasNamesake
            || job.HasNamesakeAt(own, own)
            || snapshot.Members.Any(member => job.HasNamesakeAt(own, snapshot.GetMetadata(member.Identity)))
            || (job.MarkAt(own) is not null && !JobState.BytesIn(snapshot, job.OwnKeyNameAt(own)).IsEmpty);
        KeyName = _hasNamesake ? job.OwnKeyNameAt(own) : KeyName;
    }
}
