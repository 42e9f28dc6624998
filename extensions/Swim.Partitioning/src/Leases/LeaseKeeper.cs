using Swim.Core.Leases;
using Swim.Host;
using Effect = Swim.Core.Leases.LeaseEffect<Swim.NodeIdentity>;
using Event = Swim.Core.Leases.LeaseEvent<Swim.NodeIdentity>;

namespace Swim.Partitioning;

/// <summary>What a step has answered to its event.</summary>
/// <param name="Reply">The reply to a request; null if it has none.</param>
/// <param name="IsAccepted">Whether a run may begin, or a successor was found.</param>
internal readonly record struct StepResult(Reply<NodeIdentity>? Reply, bool IsAccepted);

/// <summary>
/// Runs the protocol steps of all leases of a member, and carries out their effects. The keeper retains a lease after its jobs have ended while the member is a
/// voter, because the member would otherwise forget its promise to grant the lease to no other member.
/// </summary>
/// <remarks>The diagram at R22.1 in <c>spec/leases.md</c> shows the normal course of the exchange.</remarks>
internal sealed class LeaseKeeper : Extension, IInnerExtension, ILeaseSteps
{
    public const string TopicName = "swim:leases";

    // The least time between two announcements of the leases, because thousands of jobs may start at once and each announcement goes to the whole cluster.
    private const long AnnouncementInterval = 100 * TimeSpan.TicksPerMillisecond;

    private readonly Dictionary<LeaseId, KeptLease> _leases = [];
    private readonly PriorityQueue<KeptLease, AwakeTime> _timers = new(AwakeTime.Order);
    private readonly LeaseLists _lists;
    private readonly LeaseLinks _links;
    private readonly PollQueue _polls;
    private readonly MemberWitness _witness;
    private readonly FounderInquiries _inquiries;
    private readonly LeaseReservations _reservations;
    private LeaseMembers _members;
    private (AwakeTime Awake, HolderTime Holder, DateTimeOffset TimeOfDay) _beatAt;
    private AwakeTime _announceAt;
    private bool _isFlushing;

    /// <exception cref="SwimMessageException">The member's offer has no room.</exception>
    public LeaseKeeper(IExtensionEffects effects)
        : base(effects)
    {
        _lists = new LeaseLists(effects, () => Refresh(isNews: false));
        _lists.Announce();
        _lists.ReadOffers(View);
        _members = new LeaseMembers(Member, View, _lists, earlier: null);
        _links = new LeaseLinks(effects, this, _members.Snapshot);
        _polls = new PollQueue(_links);
        _beatAt = (Effects.AwakeNow, Effects.HolderNow, Now.TimeOfDay);
        _witness = MemberWitness.Of(Member);
        _inquiries = new FounderInquiries(effects);
        _reservations = new LeaseReservations(effects, _inquiries);
        _witness.Changed += () => effects.Post(() => CatchUp(mayHaveNews: true));
        LeaseChecks.CheckPlatform(Member, OperatingSystem.IsWindows());
    }

    /// <summary>
    /// Whether a member that has left still has leases to release. If its cancelled runs end in time, a successor need not wait for the settle time.
    /// </summary>
    public override bool HasUnfinishedWork => View.Phase == MemberPhase.Left && Unreleased > 0;

    /// <inheritdoc cref="MemberView.IsStandalone"/>
    public bool IsStandalone => View.IsStandalone;

    private int Unreleased { get; set; }

    /// <summary>Returns the lease for a job. An existing lease adopts these settings if its earlier jobs have stopped, or had another filter.</summary>
    public KeptLease Open(LeaseSettings settings)
    {
        if (!_leases.TryGetValue(settings.Id, out var lease))
        {
            lease = new KeptLease(settings, LeaseState.create(_members.Snapshot.Identity, Effects.AwakeNow));
            _leases[settings.Id] = lease;
            _lists.Add(settings.Id, isNamed: settings.IsOfJob);
        }
        else if (lease.State.Jobs == 0 || settings.FilterKey != lease.Settings.FilterKey)
        {
            lease.Settings = settings;
        }

        lease.Users++;
        lease.See(_members);
        Step(lease, Event.Tick);
        return lease;
    }

    /// <inheritdoc cref="LeaseLists.Has"/>
    public bool? IsAt(NodeIdentity member, LeaseId lease) => _lists.Has(member, lease);

    public void Close(KeptLease lease)
    {
        lease.Users--;
        Step(lease, Event.Tick);
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => Refresh(isNews: false);

    public override void Finish(Ending ending) => Refresh(isNews: false);

    public override void Tick()
    {
        StepDueLeases();
        _reservations.Tick();

        if (Effects.AwakeNow - _beatAt.Awake >= LeaseState.RenewalPeriod)
        {
            Beat();
        }

        if (_lists.HasNews && Effects.AwakeNow >= _announceAt)
        {
            _announceAt = Effects.AwakeNow + AnnouncementInterval;
            _lists.Announce();
        }

        SetTimer();
    }

    public override void Received(SwimMessage message)
    {
        if (message.Kind != SwimMessageKind.Call)
        {
            return;
        }

        StepDueLeases();

        if (message.Payload.Span.SequenceEqual(ExchangeCodec.ListRequest.Span))
        {
            message.Reply(_lists.Encode());
        }
        else if (ExchangeCodec.ReadExchange(message.Payload) is { } exchange)
        {
            var incoming = _links.To(message.Sender).Incoming;
            var reply = incoming.Answer(message.Sender, exchange, Effects.AwakeNow, _leases, this);
            message.Reply(ExchangeCodec.Write(reply));
        }
        else
        {
            message.Fail("This is no exchange about leases.");
        }
    }

    public StepResult Step(KeptLease lease, Event happened) => Step(lease, happened, isNews: false);

    /// <summary>Steps the leases that are due, because an expired lease must end before a late reply or a witness vote can renew it.</summary>
    public void CatchUp(bool mayHaveNews)
    {
        StepDueLeases();

        if (mayHaveNews && _members.IsOutdated)
        {
            Refresh(isNews: false);
        }

        FlushSoon();
    }

    public void FlushSoon()
    {
        if (!_isFlushing)
        {
            _isFlushing = true;
            Effects.Post(Flush);
        }
    }

    private void Flush()
    {
        while (_polls.Dequeue() is { } lease)
        {
            Step(lease, Event.Tick);
        }

        _isFlushing = false;
        _links.Flush();
    }

    private StepResult Step(KeptLease lease, Event happened, bool isNews)
    {
        var before = lease.State;
        var input = new LeaseInput<NodeIdentity>(
            Effects.AwakeNow,
            Effects.HolderNow,
            Now.TimeOfDay.ToUnixTimeMilliseconds(),
            lease.Settings.Times,
            lease.Candidates,
            lease.Census,
            _reservations.RowsOf(lease, _members),
            _members.SurroundingsOf(lease.Settings),
            _polls.MayPoll(lease),
            ImplicitRenewals.LatestOf(lease),
            _links.FindRepetitions(lease, own: new(before.Self, _beatAt.Holder, _beatAt.Awake))
        );
        var outcome = LeaseProtocol.step(before, input, happened);
        lease.Settings.Observer?.Invoke(before, input, happened, outcome);
        var result = default(StepResult);

        foreach (var effect in outcome.Effects)
        {
            result = CarryOut(lease, effect, result);
        }

        Unreleased += (lease.Summary.IsReleased ? 1 : 0) - (outcome.Summary.IsReleased ? 1 : 0);
        lease.Apply(outcome, _members, isNews, Effects.AwakeNow);
        _reservations.Review(lease, _members);
        _polls.Review(lease);
        _inquiries.Review(lease);
        ImplicitRenewals.Review(lease, Effects.AwakeNow);
        UpdateContacts(lease, before);

        if (outcome.DueAt < lease.DueAt)
        {
            lease.DueAt = outcome.DueAt;
            _timers.Enqueue(lease, outcome.DueAt);
        }

        if (lease.Users == 0 && outcome.Summary.IsUnused && _leases.GetValueOrDefault(lease.Id) == lease)
        {
            _leases.Remove(lease.Id);
            _lists.Remove(lease.Id);
        }

        SetTimer();
        return result;
    }

    private StepResult CarryOut(KeptLease lease, Effect effect, StepResult result)
    {
        switch (effect)
        {
            case Effect.Ask ask:
                _links.To(ask.voter).Ask(lease, ask.request, ask.ticket);
                break;
            case Effect.Renew renew:
                _links.To(renew.voter).Renew(lease, renew.renewal);
                break;
            case Effect.StopRenewing stop:
                _links.To(stop.voter).StopRenewing(lease);
                break;
            case Effect.Founded founded:
                lease.RaiseFounded(founded.founding);
                break;
            case Effect.AskForWitnessVote asked:
                _witness.AskForVote(asked.tiebreaker, asked.witnessVote);
                break;
            case { IsAskWhoRuns: true }:
                _inquiries.AskWhoRuns();
                break;
            case Effect.CheckPorts check:
                _inquiries.CheckPorts(check.members);
                break;
            case Effect.Answer answer:
                return result with { Reply = answer.reply };
            case { IsAccepted: true }:
                return result with { IsAccepted = true };
            case { IsWantsToPoll: true }:
                _polls.Add(lease);
                break;
        }

        return result;
    }

    /// <summary>Ensures a link to each voter, and makes the link to the holder watch the holder's process.</summary>
    private void UpdateContacts(KeptLease lease, LeaseState<NodeIdentity> before)
    {
        var state = lease.State;

        if (!ReferenceEquals(before.Electorate, state.Electorate))
        {
            foreach (var voter in Electorate.members(state.Electorate))
            {
                if (voter != state.Self)
                {
                    _links.To(voter);
                }
            }
        }

        var promised = lease.Summary.Verdict is Verdict<NodeIdentity>.HeldBy held
            ? _links.To(held.holder)
            : null;
        lease.Promised?.Promises -= 1;
        lease.Promised = promised;
        lease.Promised?.Promises += 1;
    }

    private void StepDueLeases()
    {
        while (_timers.TryPeek(out var lease, out var dueAt) && dueAt <= Effects.AwakeNow)
        {
            _timers.Dequeue();

            // Skip a timer entry that an entry with an earlier due time has replaced.
            if (dueAt.Equals(lease.DueAt))
            {
                lease.DueAt = AwakeTime.Never;
                Step(lease, Event.Tick);
            }
        }
    }

    private void Beat()
    {
        var jump = (Now.TimeOfDay - _beatAt.TimeOfDay).Ticks - (Effects.AwakeNow - _beatAt.Awake);
        var isClockSet = Math.Abs(jump) >= TimeSpan.TicksPerSecond;

        // The jobs are told when the clock is set, because they do not read the clock while they wait.
        if (isClockSet || _members.IsOutdated)
        {
            Refresh(isNews: isClockSet);
        }

        _beatAt = (Effects.AwakeNow, Effects.HolderNow, Now.TimeOfDay);
        _lists.Fetch();
        _links.Beat(hasLeases: _leases.Count > 0);
        Flush();
    }

    /// <summary>Reads the current view of the members, and steps each lease that the changes concern.</summary>
    private void Refresh(bool isNews)
    {
        _lists.ReadOffers(View);
        var earlier = _members;
        _members = new LeaseMembers(Member, View, _lists, earlier);
        isNews |= earlier.View.Permit.Obstacle != View.Permit.Obstacle;
        var concernsAll = isNews || !_members.TryContinue(earlier);
        LeaseChecks.CheckGuarantees(Member, View);
        _links.Update(_members.Snapshot);

        foreach (var lease in _leases.Values.ToList())
        {
            var hasOthers = lease.See(_members);

            if (concernsAll || hasOthers || !lease.IsSettled)
            {
                Step(lease, Event.Tick, isNews || hasOthers);
            }
        }

        SetTimer();
    }

    private void SetTimer()
    {
        Effects.WakeAt(_timers.TryPeek(out _, out var dueAt) ? dueAt : AwakeTime.Never);
        Effects.WakeAt(_lists.HasNews ? _announceAt : AwakeTime.Never);
        Effects.WakeAt(
            _leases.Count + _links.Count > 0 ? _beatAt.Awake + LeaseState.RenewalPeriod : AwakeTime.Never
        );
    }
}
