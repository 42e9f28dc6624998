using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// Keeps one cache consistent with those of the other instances (R21). It applies their removals and the marks (notices of lost messages), decides whether
/// the memory (the in-process level) can be trusted to hold no removed value, and sees that this instance's last removals arrive.
/// <para>
/// <b>Removals.</b> <see cref="RemovalSender"/> publishes those of this instance, and <see cref="RemovalReceiver"/> applies those of the others
/// to the <see cref="TrustedMemory"/>. <see cref="CatchUp"/>
/// fetches the removals that were not sent here, and <see cref="RemovalRelay"/> answers such requests from its journal.
/// <see cref="InstanceWaits"/> has the callers that wait until the others have applied a removal.
/// </para>
/// <para>
/// <b>Trust.</b> <see cref="Caching.Trust"/> has the time up to which all removals are confirmed. <see cref="Absences"/> has the instances whose removals no
/// longer arrive, and <see cref="WitnessCover"/> has what the witness shows of them. <see cref="Step"/> combines these, and plans the next step within half a
/// second. <see cref="TrustReport"/> reports the result.
/// </para>
/// <para>
/// <b>State.</b> This class owns the time of the next step, whether this instance is the sole survivor, the reason for the next recovery, and
/// the state of the shutdown. In its parts it sets the sender's readiness, the seed of the keys' expiry and whether any instance is absent, and
/// it marks a catch-up as due after a stall.
/// </para>
/// <para>
/// <b>Threads.</b> Its <see cref="ExtensionDriver{T}"/> calls it under one lock. The application's reads and removals avoid that lock:
/// they read what the trust has published, use the <see cref="RemovalClock"/>, and call <see cref="RemovalSender.Send"/>. A read takes the lock
/// only if its key or the whole memory is due to expire.
/// </para>
/// <para><b>Invariants.</b></para>
/// <list type="bullet">
/// <item>The confirmed time never goes back. Entries expire by themselves unless that time or a clearing follows within MaxStaleTime (R21.2).</item>
/// <item>A step accepts no confirmation of the others before the sender is ready, after the member has left, during a catch-up,
/// or during an absence that the witness does not cover (R21.3, R24.4).</item>
/// <item>While a catch-up is due, a confirmation of the others counts only once that catch-up has succeeded (R21.4).</item>
/// </list>
/// </summary>
internal sealed class CacheKeeper : Extension
{
    private readonly ClusterCacheOptions _options;
    private readonly ILogger _logger;
    private readonly CacheInstances _instances;
    private readonly Absences _absences;
    private readonly WitnessCover _cover;
    private readonly CatchUp _catchUp;
    private readonly RemovalRelay _relay;
    private readonly InstanceWaits _waits;
    private readonly RemovalReceiver _receiver;
    private readonly TrustReport _report;
    private Task _confirmedAtExit = Task.CompletedTask;
    private long _stepAt = MemberClock.Never;
    private string _lastReturn = "";

    // Whether this instance is alone because it believes that all others have ended. Their silence is then no reason to distrust the memory.
    private bool _isSoleSurvivor;

    // The peers that the member knew when it began to publish although it waited for admission; null unless it is in that state.
    private HashSet<NodeIdentity>? _waitingGroup;
    private bool _mayWarnOfLoss;
    private bool _isStopped;
    private Ending _ending;

    public CacheKeeper(IExtensionEffects effects, ClusterCacheOptions options, ILogger logger)
        : base(effects)
    {
        _options = options;
        _logger = logger;
        Memory = new TrustedMemory(effects, options, logger);
        _instances = new CacheInstances(effects);
        _absences = new Absences(effects, options, ProcessEnds.Of(Member), AbsenceEnded, returned: instance =>
            NoteReturn(instance, "is back")
        );
        _cover = new WitnessCover(effects, options, _absences, Memory);
        _catchUp = new CatchUp(effects, _instances, Memory, _cover.AskWhoIsAbsent, CaughtUp);
        _relay = new RemovalRelay(effects, _instances, Trust, options);
        Sender = new RemovalSender(effects, Memory, logger);
        _waits = new InstanceWaits(effects, _instances, Sender, options, logger);
        _receiver = new RemovalReceiver(effects, Memory, _absences, _catchUp, _relay, _waits);
        _report = new TrustReport(effects, Memory, _absences, options, WhyUnconfirmed, logger);
    }

    public TrustedMemory Memory { get; }

    public RemovalSender Sender { get; }

    /// <summary>
    /// Whether the shutdown must wait for removals. A member that has left learns of no further instances, so a short-lived tool first waits until it and the
    /// instances know each other. Otherwise its removals would be lost, or the others would have to assume a loss.
    /// </summary>
    public override bool HasUnfinishedWork =>
        View.Phase != MemberPhase.Left && (IsAwaitingOthers || !_confirmedAtExit.IsCompleted);

    /// <summary>Unlimited at a process exit, because the member first joins, and then waits for the confirmations.</summary>
    public override TimeSpan? FinishTime => _ending == Ending.Exit ? Timeout.InfiniteTimeSpan : null;

    private bool IsAwaitingOthers =>
        (_waitingGroup is not null && Sender.HasChanged)
        || (
            !Sender.IsReady
            && (Sender.HasSent || (_ending == Ending.Stop && _instances.Snapshot.Members.Count > 0))
        );

    private Trust Trust => Memory.Trust;

    private bool MayBeCutOff => !View.Permit.MayTrustCache && !_isSoleSurvivor;

    /// <summary>Whether an instance is absent, unless the witness shows that the absent instances have removed nothing.</summary>
    private bool IsAnyAbsent => !_absences.IsEmpty && _cover.QuietUntil is null;

    private bool MayMissInstances => IsAnyAbsent || (MayBeCutOff && _cover.QuietUntil is null);

    /// <summary>Starts the metrics and the sender. Is called when the host starts.</summary>
    public void Start()
    {
        _mayWarnOfLoss = true;
        Memory.Metrics.Start();
        Sender.Start();
    }

    /// <summary>R21.2: drops a key if it has expired. A null key stands for the whole memory.</summary>
    public void ExpireIfDue(string? key)
    {
        PublishTrust();

        if (!Trust.IsDueAt(key, Now.TimeOfDay.UtcTicks))
        {
            return;
        }

        if (key is null)
        {
            ClearUnconfirmed();
        }
        else
        {
            Memory.Expire(key);
        }
    }

    public void ClearUnconfirmed() =>
        Memory.Clear(ClearReason.Unconfirmed, $"{WhyUnconfirmed()} (MaxStaleTime)");

    /// <summary>Completes within <see cref="ClusterCacheOptions.MaxStaleTime"/> and one step, with false if an instance has not confirmed.</summary>
    public Task<bool> WaitForInstancesAsync() =>
        // Nothing would end a wait before the host starts, or after it has stopped.
        View.Snapshot
            is null
        || _isStopped
            ? Task.FromResult(false)
            : _waits.BeginAsync();

    public CacheReport Report() => _report.Read(_isStopped);

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        // R21.5: a newcomer's removals do not wait for a member that has left, so that member must know at once.
        var hasLeft = View.Snapshot is { HasLeft: true };
        var isAdmittedLate = FollowAdmission();

        if (hasLeft || isAdmittedLate || (!Sender.IsReady && _instances.UnconfirmedTime != TimeSpan.MaxValue))
        {
            Step();
        }
        else if (_stepAt == MemberClock.Never)
        {
            PlanStep();
        }
    }

    public override void Tick()
    {
        if (Now.Ticks >= _stepAt)
        {
            Step();
        }

        Effects.WakeAt(_stepAt);
    }

    public override void Received(ClusterEvent received) => _receiver.Receive(received);

    public override void Received(SwimMessage message)
    {
        _receiver.Receive(message);

        // Where TCP is dropped, no refused connection tells the member that the last other instance has crashed.
        _isSoleSurvivor |=
            message is { HasSenderEnded: true, HasSenderSaidFarewell: false }
            && Member.StateOf(message.Sender).Standing is Standing.Active or Standing.Silent;
    }

    public override void Finish(Ending ending)
    {
        _ending = ending;

        if (ending == Ending.Exit && Sender.HasSent)
        {
            _confirmedAtExit = WaitForInstancesAsync();
        }
    }

    /// <summary>Warns if the member has not joined. After the member has left, that no longer shows.</summary>
    public override void RanOutOfTime()
    {
        if (Sender.HasSent && View.IsSeeking)
        {
            WarnOfLoss("it has not joined the cluster");
        }
    }

    public override void Stop()
    {
        if (Sender.HasUnsent && !Sender.IsReady)
        {
            WarnOfLoss("it has not joined the cluster");
        }
        else if (Sender.HasSent && View.Snapshot is not null && IsLastRemovalUnconfirmed())
        {
            WarnOfLoss(WhyUnconfirmed());
        }
        else if (_mayWarnOfLoss && View.Snapshot?.Members.Count > 0)
        {
            Sender.WarnOfNextRemoval();
        }

        _isStopped = true;
        Memory.Metrics.Stop();
        _waits.EndAll();
    }

    public override bool Failed(Exception exception)
    {
        _mayWarnOfLoss = false;
        CacheLog.Failed(_logger, exception, Topic.Name);
        return true;
    }

    /// <summary>The periodic step: reviews the absences, advances the confirmed time, and reports whether the memory is trusted.</summary>
    private void Step()
    {
        var snapshot = _instances.Snapshot;
        PlanStep();
        Trust.Keys.Seed = (uint)snapshot.Identity.Generation ^ (uint)snapshot.Identity.Port;
        Trust.Keys.DropOld(Trust.Now);
        _isSoleSurvivor = _isSoleSurvivor && snapshot.Members.All(HasEnded);

        if (!_absences.IsIdle && _absences.RestoreRefuted(snapshot))
        {
            _catchUp.Require();
        }

        _cover.Step(isStalled: Sender.IsReady && _instances.UnconfirmedTime > CacheInstances.StallTime);
        int CountPresent() => _instances.Others.Count + 1;

        if (!_absences.IsIdle && _absences.Review(snapshot, CountPresent, _cover))
        {
            _catchUp.Require();
            Memory.Recover(_lastReturn);
        }

        var unconfirmed = _instances.UnconfirmedTime;
        Sender.IsReady |= unconfirmed != TimeSpan.MaxValue && View.Phase >= MemberPhase.Joined;
        OnConfirmation(unconfirmed);
        PublishTrust();
        ReportTrust();
        Sender.ResendIfLost();
        _relay.DropOld();
        _catchUp.DropOld();
        _waits.CheckAll();
    }

    /// <summary>R21.1: returns whether the member has just been admitted among peers that its earlier removals could not reach.</summary>
    private bool FollowAdmission()
    {
        if (!View.Permit.MayServe)
        {
            _waitingGroup ??= View.Phase == MemberPhase.Joined ? [.. KnownPeers()] : null;
            return false;
        }

        var isLate = _waitingGroup?.IsSupersetOf(KnownPeers()) == false;
        _waitingGroup = null;

        if (isLate)
        {
            Sender.NoteAdmittedLate();
        }

        return isLate;

        IEnumerable<NodeIdentity> KnownPeers() =>
            _instances
                .Snapshot.Members.Select(peer => peer.Identity)
                .Where(_instances.Snapshot.HasMetadataOf);
    }

    private bool HasEnded(MemberRecord<NodeIdentity> other) => Member.StateOf(other.Identity).HasEnded;

    private void PublishTrust()
    {
        Trust.IsAnyAbsent = IsAnyAbsent;
        Trust.Publish();
    }

    private void PlanStep()
    {
        _stepAt = Now.Ticks + _options.StepPeriod.Ticks;
        Effects.WakeAt(_stepAt);
    }

    private void OnConfirmation(TimeSpan unconfirmed)
    {
        var lateAfter = _options.MaxStaleTime / 4;

        if (unconfirmed > lateAfter)
        {
            Topic.RequestConfirmation(olderThan: lateAfter);
        }

        // Instances that start from now on do not send to a member that has left, nor wait for it.
        if (_instances.Snapshot.HasLeft)
        {
            _catchUp.Require();
            return;
        }

        if (!Sender.IsReady || _catchUp.IsUnderWay || _catchUp.IsPremature || MayMissInstances)
        {
            return;
        }

        if (Trust.TimeOf(unconfirmed) is not { } time)
        {
            return;
        }

        time = Math.Min(time, _cover.QuietUntil ?? time);
        _catchUp.IsDue |= time - Trust.ConfirmedAt > CacheInstances.StallTime.Ticks;
        _catchUp.RequireIfIncomplete();

        if (_catchUp.IsDue)
        {
            _catchUp.Begin(time, _absences.Instances);
        }
        else
        {
            Memory.Confirm(time);
        }
    }

    private void CaughtUp(long time)
    {
        Memory.Confirm(time);
        ReportTrust();
    }

    private void ReportTrust() => _report.Update(isComplete: _catchUp.HasCaughtUp && !IsAnyAbsent);

    private string WhyUnconfirmed() =>
        View.Snapshot switch
        {
            null => "its member has not started",
            _ when _isStopped => "its member has stopped",
            _ when _absences.AwaitingRemoval is [_, ..] silent =>
                $"{string.Join(", ", silent.Select(View.NameOf).Distinct())} cannot be heard, and may still be changing data. For each process that has ended, run: {ProcessEnds.RemovalCommands(silent)}",
            _ when !_absences.IsEmpty =>
                $"{View.NameOf(_absences.Instances.First())} cannot be heard, and may still be changing data",
            { Members.Count: 0 } when !Sender.IsReady => "its member has not joined yet",
            _ when _catchUp.IsPremature => "the tags of other members have not arrived yet",
            _ when MayBeCutOff && View.Permit.Admission != Admission.Admitted =>
                "its member is not admitted to a cluster yet",
            _ when MayBeCutOff => "this instance reaches no other member",
            { HasLeft: true } when _instances.UnconfirmedTime <= CacheInstances.StallTime =>
                "its member has left the cluster",
            _ => "another instance has not confirmed its removals in time",
        };

    private bool IsLastRemovalUnconfirmed() =>
        Sender.SinceLastSent < _options.MaxStaleTime
        && (
            Sender.HasLostRemovals
            || !View.Permit.MayTrustCache
            || _instances.UnconfirmedTime > CacheInstances.StallTime
        );

    private void WarnOfLoss(string reason)
    {
        if (_mayWarnOfLoss)
        {
            _mayWarnOfLoss = false;
            CacheLog.NotDelivered(_logger, Topic.Name, reason);
        }
    }

    private void AbsenceEnded(NodeIdentity instance)
    {
        var standing = _instances.Snapshot.StandingOf(instance);
        var isBack = standing is Standing.Active or Standing.Replaced;
        _relay.AddGap(instance);
        _catchUp.NoteEnded(instance);
        _isSoleSurvivor = _instances.Snapshot.Members.Count == 0 && standing != Standing.Left;
        NoteReturn(instance, isBack ? "is back" : "is now taken for gone");
    }

    private void NoteReturn(NodeIdentity instance, string fate) =>
        _lastReturn = $"{View.NameOf(instance)} {fate}, and its removals may have been missed";
}
