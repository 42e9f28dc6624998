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
/// Takes the steps of all leases of a member, and carries out their effects. It keeps a lease beyond its jobs while it is a voter, because a
/// member that began anew under the same identity would forget its promise.
/// </summary>
internal sealed class LeaseKeeper : Extension, IInnerExtension, ILeaseSteps
{
    public const string TopicName = "swim:leases";

    // Thousands of jobs begin within a moment, and each announcement goes to the whole cluster.
    private const long AnnouncementPause = 100 * TimeSpan.TicksPerMillisecond;

    private readonly Dictionary<LeaseId, KeptLease> _leases = [];
    private readonly Dictionary<NodeIdentity, LeaseLink> _links = [];
    private readonly PriorityQueue<KeptLease, AwakeTime> _timers = new(AwakeTime.Order);
    private readonly Queue<KeptLease> _pollers = [];
    private readonly HashSet<KeptLease> _arePollers = [];
    private readonly LeaseLists _lists;
    private readonly MemberWitness _witness;
    private readonly FounderInquiries _inquiries;
    private readonly LeaseMarks _marks;
    private LeaseMembers _members;
    private (AwakeTime Awake, HolderTime Holder, DateTimeOffset TimeOfDay) _beatAt;
    private AwakeTime _announceAt;
    private bool _isFlushing;

    /// <exception cref="SwimMessageException">The member's offer has no room.</exception>
    public LeaseKeeper(IExtensionEffects effects)
        : base(effects)
    {
        _lists = new LeaseLists(effects, () => StepAll(isNews: false));
        _lists.Announce();
        _lists.ReadOffers(View);
        _members = new LeaseMembers(Member, View, _lists, earlier: null);
        _beatAt = (Effects.AwakeNow, Effects.HolderNow, Now.TimeOfDay);
        _witness = MemberWitness.Of(Member);
        _inquiries = new FounderInquiries(effects);
        _marks = new LeaseMarks(effects, _inquiries);
        _witness.Changed += () => effects.Post(() => CatchUp(mayHaveNews: true));
        LeaseChecks.CheckPlatform(Member, OperatingSystem.IsWindows());
    }

    /// <summary>A member that has left has cancelled its runs. If they end in time, a successor need not wait for the settle time.</summary>
    public override bool HasUnfinishedWork => View.Phase == MemberPhase.Left && Unreleased > 0;

    private int Unreleased { get; set; }

    private bool MayPoll => !_links.Values.Any(link => link.IsCongested);

    /// <summary>Returns the lease for a job. It takes these settings if its earlier jobs have stopped, or had another filter.</summary>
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

    public void Close(KeptLease lease)
    {
        lease.Users--;
        Step(lease, Event.Tick);
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => StepAll(isNews: false);

    public override void Finish(Ending ending) => StepAll(isNews: false);

    public override void Tick()
    {
        TakeDueSteps();
        _marks.Tick();

        if (Effects.AwakeNow - _beatAt.Awake >= LeaseState.RenewalPeriod)
        {
            Beat();
        }

        if (_lists.HasNews && Effects.AwakeNow >= _announceAt)
        {
            _announceAt = Effects.AwakeNow + AnnouncementPause;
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

        TakeDueSteps();

        if (message.Name != TopicName)
        {
            AnswerOne(message);
        }
        else if (message.Payload.Span.SequenceEqual(ExchangeCodec.ListRequest.Span))
        {
            message.Reply(_lists.Encode());
        }
        else if (ExchangeCodec.ReadExchange(message.Payload) is { } exchange)
        {
            var incoming = LinkTo(message.Sender).Incoming;
            var reply = incoming.Answer(message.Sender, exchange, Effects.AwakeNow, _leases, this);
            message.Reply(ExchangeCodec.Write(reply));
        }
        else
        {
            message.Fail("This is no exchange about leases.");
        }
    }

    public StepResult Step(KeptLease lease, Event happened) => Step(lease, happened, isNews: false);

    /// <summary>A lease that has run out must end before a late reply or a witness vote can renew it.</summary>
    public void CatchUp(bool mayHaveNews)
    {
        TakeDueSteps();

        if (mayHaveNews && _members.IsOutdated)
        {
            StepAll(isNews: false);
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
        while (_pollers.Count > 0 && MayPoll)
        {
            var lease = _pollers.Dequeue();
            _arePollers.Remove(lease);
            Step(lease, Event.Tick);
        }

        _isFlushing = false;
        _links.Values.ToList().ForEach(link => link.Flush());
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
            _marks.RowsOf(lease, _members),
            _members.Surroundings,
            MayPoll,
            ImplicitRenewals.LatestOf(lease),
            RepetitionsOf(lease)
        );
        var outcome = LeaseProtocol.step(before, input, happened);
        lease.Settings.Observer?.Invoke(before, input, happened, outcome);
        var result = default(StepResult);

        foreach (var effect in outcome.Effects)
        {
            result = CarryOut(lease, effect, result);
        }

        Unreleased += (lease.Summary.IsReleased ? 1 : 0) - (outcome.Summary.IsReleased ? 1 : 0);
        lease.Take(outcome, _members, isNews, Effects.AwakeNow);
        _marks.Review(lease, _members);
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
                LinkTo(ask.voter).Ask(lease, ask.request, ask.ticket);
                break;
            case Effect.Renew renew:
                LinkTo(renew.voter).Renew(lease, renew.renewal);
                break;
            case Effect.StopRenewing stop:
                LinkTo(stop.voter).StopRenewing(lease);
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
            case { IsWantsToPoll: true } when _arePollers.Add(lease):
                _pollers.Enqueue(lease);
                break;
        }

        return result;
    }

    /// <summary>R22.11: what the voters of a holder have granted without a step. The holder repeats its own grant with each beat.</summary>
    private Repetition<NodeIdentity>[] RepetitionsOf(KeptLease lease)
    {
        if (lease.State.Role is not Role<NodeIdentity>.Holding { tenure.Peers: var peers })
        {
            return [];
        }

        var own = new Repetition<NodeIdentity>(lease.State.Self, _beatAt.Holder, _beatAt.Awake);
        var others = peers.Select(peer => _links.GetValueOrDefault(peer.Member)?.RepetitionOf(lease));
        return [own, .. others.OfType<Repetition<NodeIdentity>>()];
    }

    /// <summary>Has the links stay in contact with the voters, and watch the member that has the promise.</summary>
    private void UpdateContacts(KeptLease lease, LeaseState<NodeIdentity> before)
    {
        var state = lease.State;

        if (!ReferenceEquals(before.Electorate, state.Electorate))
        {
            foreach (var voter in Electorate.members(state.Electorate).Where(voter => voter != state.Self))
            {
                LinkTo(voter);
            }
        }

        var promised = lease.Summary.Verdict is Verdict<NodeIdentity>.HeldBy held
            ? LinkTo(held.holder)
            : null;
        lease.Promised?.Promises -= 1;
        lease.Promised = promised;
        lease.Promised?.Promises += 1;
    }

    private void TakeDueSteps()
    {
        while (_timers.TryPeek(out var lease, out var dueAt) && dueAt <= Effects.AwakeNow)
        {
            _timers.Dequeue();

            // An earlier entry of that lease has replaced this one.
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

        // The jobs are told of a new time of day, because they do not look at the clock while they wait.
        if (isClockSet || _members.IsOutdated)
        {
            StepAll(isNews: isClockSet);
        }

        _beatAt = (Effects.AwakeNow, Effects.HolderNow, Now.TimeOfDay);
        _lists.Fetch();

        foreach (var (peer, link) in _links)
        {
            var isActive = _members.Snapshot.StandingOf(peer) == Standing.Active;
            link.Beat(isActive && _leases.Count > 0);

            if (!isActive && link.IsIdle && Effects.AwakeNow - link.Incoming.HeardAt > LeaseState.PauseTime)
            {
                _links.Remove(peer);
            }
        }

        Flush();
    }

    /// <summary>Has all leases take a step with what is known now.</summary>
    private void StepAll(bool isNews)
    {
        _lists.ReadOffers(View);
        _members = new LeaseMembers(Member, View, _lists, _members);
        LeaseChecks.CheckGuarantees(Member, View);

        foreach (var (peer, link) in _links)
        {
            link.UpdateOffer(_members.Snapshot.GetMetadata(peer).Offer);
        }

        foreach (var lease in _leases.Values.ToList())
        {
            var hasOthers = lease.See(_members);
            Step(lease, Event.Tick, isNews || hasOthers);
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

    private LeaseLink LinkTo(NodeIdentity peer)
    {
        if (!_links.TryGetValue(peer, out var link))
        {
            link = new LeaseLink(peer, Effects, this);
            link.UpdateOffer(_members.Snapshot.GetMetadata(peer).Offer);
            _links[peer] = link;
        }

        return link;
    }

    /// <summary>Answers a member that has no exchange.</summary>
    private void AnswerOne(SwimMessage call)
    {
        LinkTo(call.Sender).Incoming.HeardAt = Effects.AwakeNow;

        if (
            LeaseId.Parse(call.Name) is { } id
            && _leases.TryGetValue(id, out var lease)
            && LeaseJson.Read(call.Payload.Span, LeaseJson.Default.LeaseRequest) is { } request
            && request.News.IsInBounds()
            && Step(lease, Event.NewRequested(call.Sender, request.ToStep())).Reply is { } reply
        )
        {
            call.Reply(reply.ToJson(), LeaseJson.Default.LeaseReply);
        }
        else
        {
            call.Fail("This is no request about a lease.");
        }
    }
}
