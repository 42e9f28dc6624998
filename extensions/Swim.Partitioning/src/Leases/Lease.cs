using Swim.Host;

namespace Swim.Partitioning;

/// <summary>All that a <see cref="Lease"/> needs of the world. It is called under the lease's lock, and must not call back at once.</summary>
internal interface ILeaseEffects
{
    /// <summary>Whether the member has joined, or acts alone.</summary>
    bool HasJoined { get; }

    /// <summary>Whether other members may be running that do not hear this one, such as its seeds.</summary>
    bool MayBeUnheard { get; }

    /// <summary>Calls another member. The callback gets its reply, or null.</summary>
    void Send(NodeIdentity to, LeaseRequest request, TimeSpan timeout, Action<LeaseReply?> ended);

    /// <summary>What this member's own evidence says about a process (R20.11).</summary>
    PeerState StateOf(NodeIdentity process);

    /// <summary>Asks for a call of <see cref="Lease.Step"/>, in place of an earlier such request.</summary>
    void StepAfter(TimeSpan wait);

    /// <summary>The status or the progress of the lease has changed.</summary>
    void Changed(LeaseStatus status);
}

/// <summary>Whether this member may run the job.</summary>
/// <param name="Number">Its number as the holder; null if it may not.</param>
/// <param name="Reason">Why it may not.</param>
/// <param name="IsStuck">Whether that reason keeps the job from running anywhere, as far as this member knows.</param>
internal sealed record LeaseStatus(long? Number, string Reason, bool IsStuck = false);

/// <summary>
/// The lease of one job at one member (R22), without sockets, timers or threads. Any thread may call it. This file has its life, and what
/// the job asks of it.
/// </summary>
internal sealed partial class Lease(LeaseSettings settings, TimeProvider clock, ILeaseEffects effects)
{
    private const long Second = TimeSpan.TicksPerSecond;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly long _startedAt = clock.GetTimestamp();
    private LeaseMembers? _members;
    private long _timeOfDay = clock.GetUtcNow().UtcTicks;
    private long _dueAt;

    // The monotonic time, by which promises end. It stands still while the machine sleeps, which only makes them longer.
    private long _now;

    // How long the machine may have slept. A lease must not get longer by that.
    private long _slept;

    private int _jobs;
    private int _runs;
    private LeaseStatus _status = new(null, "this member has not joined yet");
    private (JobProgress? Progress, bool IsReported, bool IsReleased) _told;

    public LeaseSettings Settings => settings;

    /// <summary>It looks at the clock, so it is right also just after a pause of the process.</summary>
    public LeaseStatus Status => Use(() => _status);

    public JobProgress? Progress => Use(() => _progress);

    /// <summary>R22.6: whether a quorum has this holder's last report.</summary>
    public bool IsReported => Use(() => _told.IsReported);

    /// <summary>Whether no job uses it any more, and it has yet to be handed over.</summary>
    public bool IsReleasing => Use(() => _jobs == 0 && !_told.IsReleased);

    /// <summary>Whether no older member could hold it.</summary>
    public bool IsOldest =>
        Use(() => Members.Active.Find(one => !IsGone(one) && !_stopping.Contains(one)) == Self);

    /// <summary>Whether this member holds it, or has yet to tell its successor that it no longer does.</summary>
    public bool IsUnreleased => Use(() => !_told.IsReleased);

    /// <summary>Whether no job uses it and no other member counts on its vote, so that it can be dropped.</summary>
    public bool IsUnused =>
        Use(() =>
            _jobs == 0
            && _told.IsReleased
            && PromisedTo() is null
            && !(
                IsVoter
                && VotersOtherThanSelf().Concat(Members.Active).Any(one => one != Self && !IsGone(one))
            )
        );

    private LeaseMembers Members => _members!;

    private NodeIdentity Self => Members.Self;

    private long HolderNow => _now + _slept;

    private bool IsCandidate => _jobs > 0 && Members.Active.Contains(Self);

    /// <summary>A job begins to use this lease. Several can, and then run at the same member.</summary>
    public void AddJob() => Use(() => _jobs++);

    /// <summary>Takes the settings of a job that replaces the earlier ones, because they have stopped or it has another filter.</summary>
    public void Reconfigure(LeaseSettings next) =>
        Use(() =>
        {
            if (_jobs == 0 || FilterText.Of(next.Filter) != FilterText.Of(settings.Filter))
            {
                settings = next;
                _members = _members is null ? null : new LeaseMembers(_members.Snapshot, next);
            }

            return true;
        });

    /// <summary>A job stops. After the last one, the lease is handed over as soon as no run is under way.</summary>
    public void RemoveJob() => Use(() => _jobs--);

    /// <summary>Notes that a run begins, unless the lease of that number has ended. <see cref="EndRun"/> must follow.</summary>
    public bool TryBeginRun(long number) => Use(() => _status.Number == number && ++_runs > 0);

    public void EndRun() => Use(() => _runs--);

    /// <summary>Makes this member begin the first lease without waiting for the settle time.</summary>
    public void Hurry() =>
        Use(() =>
        {
            HurryFounding();
            return true;
        });

    /// <summary>Passes the lease on after repeated failures. Returns false if there is no other member to take it.</summary>
    public bool TryHandOver() =>
        Use(() => _holding is { } holding && (holding.Successor = NextByAge(holding)) is not null);

    /// <summary>R22.6: reports the begin or the end of a scheduled run.</summary>
    public void Report(long number, string? mark, LatestRun run, int failures) =>
        Use(() => Take(new JobProgress(number, ++_reports, mark, run, failures)));

    /// <summary>R22.6: whether a run at that member can no longer succeed, or is not waited for any more.</summary>
    public bool IsWrittenOff(NodeIdentity member) =>
        Use(() => _ended.ContainsKey(member) || _electorate?.Members().Contains(member) != true);

    /// <summary>Takes the members, at the start and after each change.</summary>
    public void Follow(SwimSnapshot<NodeIdentity> snapshot)
    {
        var members = new LeaseMembers(snapshot, settings);

        Use(() =>
        {
            if (_members is not null && members.Self != Self)
            {
                Lose("this member has taken a new identity");
            }

            _members = members;
            return true;
        });
    }

    /// <summary>Does what is due. It always asks for the next step, because a timer may have rung a little early.</summary>
    public void Step() => Use(() => _dueAt = 0);

    /// <summary>Brings the lease up to the present, runs an operation, and does what follows from it.</summary>
    private T Use<T>(Func<T> operation)
    {
        lock (_lock)
        {
            ReadClock();
            Proceed();
            var result = operation();
            Proceed();
            return result;
        }
    }

    private void ReadClock()
    {
        var now = clock.GetElapsedTime(_startedAt).Ticks;
        var timeOfDay = clock.GetUtcNow().UtcTicks;
        var jump = timeOfDay - _timeOfDay - (now - _now);
        _slept += jump >= Second ? jump : 0;
        _timeOfDay = timeOfDay;
        _now = now;
    }

    private void Proceed()
    {
        if (_members is null || !effects.HasJoined)
        {
            _told.IsReleased = true;
            return;
        }

        var dueAt = _dueAt;
        _dueAt = long.MaxValue;
        NoteWhoIsGone();
        Hold();
        ReleaseIfDone();
        Wait();
        WakeAt(dueAt > _now ? dueAt : _now + Second);

        if (_dueAt != dueAt)
        {
            effects.StepAfter(TimeSpan.FromTicks(_dueAt - _now));
        }

        Tell();
    }

    private void WakeAt(long time) => _dueAt = time > _now ? Math.Min(_dueAt, time) : _dueAt;

    private void Tell()
    {
        var status = _holding is { IsYielding: false } holding
            ? new LeaseStatus(holding.Number, "this member holds its lease")
            : WhyNotHolding();
        var isReleased =
            _holding is null && _unreleased is null && _openReleases == 0 && _round?.Number is null;
        var told = (_progress, _holding is { } held && HasQuorumForProgress(held), isReleased);

        if (status != _status || told != _told)
        {
            _status = status;
            _told = told;
            effects.Changed(status);
        }
    }

    private void Send(
        NodeIdentity to,
        LeaseRequestKind kind,
        long number,
        Action<LeaseReply?> answered,
        NodeIdentity? successor = null
    )
    {
        var request = new LeaseRequest(kind, number, settings.PromiseTime, News(), successor, _released);

        if (to == Self)
        {
            answered(Decide(to, request));
            return;
        }

        effects.Send(to, request, CallTimeout, reply => Use(() => Take(reply)));

        bool Take(LeaseReply? reply)
        {
            if (reply is not null)
            {
                NoteNumber(reply.HighestNumber);
                TakeNews(to, reply.News);
            }
            else if (effects.StateOf(to).HasEnded)
            {
                NoteEnded(to);
            }

            answered(reply);
            return true;
        }
    }
}
