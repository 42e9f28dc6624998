using Microsoft.FSharp.Core;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>What a link needs of its keeper.</summary>
internal interface ILeaseSteps
{
    StepResult Step(KeptLease lease, LeaseEvent<NodeIdentity> happened);

    /// <summary>Brings the leases up to date before the result of a call is handled. A failed call may have shown that a process has ended.</summary>
    void CatchUp(bool mayHaveNews);

    /// <summary>Schedules the sending of all queued requests for a later callback, so that the requests of many leases share a call.</summary>
    void FlushSoon();
}

/// <summary>
/// R22.11: carries the requests of all leases to one other member.
/// <para>
/// A renewal that was granted <i>stands</i>: each later exchange repeats it without naming it, and neither member takes a step for that.
/// <see cref="Outgoing"/> has the rules for what stands and since when. This class only decides when to call, and what a call has room for.
/// </para>
/// </summary>
internal sealed class LeaseLink(NodeIdentity peer, IExtensionEffects effects, ILeaseSteps keeper)
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    // Beyond this many waiting requests no lease begins a poll, so that each claim is answered in time.
    private const int MaxBacklog = 2 * ExchangeCodec.MaxRequests;

    // The longest time without a call. A crash can be told from a rejecting firewall only if a connection was open, and idle connections close after a minute.
    private const long ContactPeriod = 20 * TimeSpan.TicksPerSecond;

    private readonly Queue<Item> _asks = [];

    // The renewals that do not stand: those to send at once, and those to send again with the next beat.
    private readonly Queue<Renewal> _due = [];
    private readonly List<Renewal> _later = [];
    private OutgoingRenewals<LeaseId, Renewal> _outgoing = Outgoing.empty<LeaseId, Renewal>();
    private bool _lacksTopic;
    private AwakeTime _calledAt = AwakeTime.LongAgo;
    private bool _isCalling;
    private bool _hasFailed;
    private bool _wantsCall;

    /// <summary>Answers the other member's exchanges, for which this member is the voter.</summary>
    public ImplicitRenewals Incoming { get; } = new();

    /// <summary>How many leases this member has promised to the other member.</summary>
    public int Promises { get; set; }

    /// <summary>Whether too many requests are queued. A link whose last call has failed never counts, so that a silent member delays no other lease.</summary>
    public bool IsCongested => !_hasFailed && _asks.Count + _due.Count > MaxBacklog;

    public bool IsIdle => !_isCalling && _asks.Count + _outgoing.Renewals.Count + Promises == 0;

    /// <summary>Notes whether the other member's offer shows that it takes no calls about leases. A member whose offer has not arrived is called.</summary>
    public void UpdateOffer(MemberOffer offer) =>
        _lacksTopic = offer.SpeaksChannels && !offer.Subscriptions.ContainsKey(LeaseKeeper.TopicName);

    public void Ask(KeptLease lease, Request<NodeIdentity> request, Ticket ticket)
    {
        _asks.Enqueue(new Question(lease, request, ticket, effects.AwakeNow));
        keeper.FlushSoon();
    }

    public void Renew(KeptLease lease, Request<NodeIdentity> request)
    {
        var renewal = new Renewal(lease, request);
        _outgoing = Outgoing.renew(_outgoing, lease.Id, renewal);
        _due.Enqueue(renewal);
        keeper.FlushSoon();
    }

    public void StopRenewing(KeptLease lease)
    {
        _outgoing = Outgoing.withdraw(_outgoing, lease.Id);
        _wantsCall = true;
        keeper.FlushSoon();
    }

    /// <summary>The last time at which the other member has repeated its grant of that lease; null if the renewal has never stood.</summary>
    public Repetition<NodeIdentity>? RepetitionOf(KeptLease lease) =>
        Outgoing.repeatedIn(_outgoing, lease.Id) is { IsSome: true } times
            ? new(peer, times.Value.SentAt, times.Value.GrantedAt)
            : null;

    /// <summary>Requeues the renewals that must be sent again, and decides whether a call is needed. Is called once a second.</summary>
    /// <param name="isActive">Whether membership has the other member as active.</param>
    public void Beat(bool isActive)
    {
        var now = effects.AwakeNow;
        _later.ForEach(_due.Enqueue);
        _later.Clear();

        // Call a holder whose renewal is late, because only a call shows that its process has ended.
        var isLate = Promises > 0 && now - Incoming.HeardAt >= 3 * LeaseState.RenewalPeriod / 2;
        var isQuiet = isActive && now - AwakeTime.Max(_calledAt, Incoming.HeardAt) >= ContactPeriod;
        _wantsCall |= _outgoing.Renewals.Count > 0 || isLate || isQuiet;
    }

    public void Flush()
    {
        if (_lacksTopic)
        {
            FailWithoutCall();
        }
        else if (!_isCalling && (_wantsCall || _asks.Count + _due.Count > 0))
        {
            CallForAll();
        }
    }

    private bool IsDue(Renewal renewal) =>
        Outgoing.tryFind(_outgoing, renewal.Lease.Id) is { IsSome: true, Value.Stage: RenewalStage.Due } found
        && ReferenceEquals(found.Value.Renewal, renewal);

    private List<Item> DequeueItems(int most)
    {
        List<Item> items = [];

        // Questions and renewals each have half of the call for themselves, so that neither kind can starve the other.
        while (items.Count < Math.Max(most / 2, most - _due.Count) && _asks.TryDequeue(out var question))
        {
            items.Add(question);
        }

        while (items.Count < most && _due.TryDequeue(out var renewal))
        {
            if (IsDue(renewal))
            {
                items.Add(renewal);
            }
        }

        return items;
    }

    private void CallForAll()
    {
        var items = DequeueItems(ExchangeCodec.MaxRequests);
        LeaseId[] withdrawn = [.. _outgoing.Withdrawn];
        _outgoing = Outgoing.send(_outgoing, [.. items.OfType<Renewal>().Select(one => one.Lease.Id)]);
        var exchange = new Exchange(
            _outgoing.Sequence,
            withdrawn,
            [.. items.Select(item => (item.Lease.Id, item.Request))]
        );
        var sentAt = effects.HolderNow;
        _calledAt = effects.AwakeNow;
        _wantsCall = false;
        _isCalling = true;
        effects.Call(peer, ExchangeCodec.Write(exchange), CallTimeout, Ended);

        void Ended(CallEnd end)
        {
            var reply = end.Reply is { } bytes ? ExchangeCodec.ReadReply(bytes) : null;
            _isCalling = false;
            _hasFailed = reply?.Replies.Length != items.Count;
            keeper.CatchUp(mayHaveNews: _hasFailed);

            if (_hasFailed)
            {
                Fail(items);
            }
            else
            {
                OnReply(reply!, items, sentAt);
            }
        }
    }

    private void OnReply(ExchangeReply reply, List<Item> items, HolderTime sentAt)
    {
        var granted = items.Where((item, at) => item is Renewal && reply.Replies[at] is { IsGranted: true });
        (_outgoing, var again) = Outgoing.answered(
            _outgoing,
            reply.IsRepeated,
            reply.Lapsed,
            [.. granted.Select(one => one.Lease.Id)],
            new ExchangeTimes(sentAt, effects.AwakeNow)
        );

        foreach (var renewal in again)
        {
            _due.Enqueue(renewal);
        }

        for (var at = 0; at < items.Count; at++)
        {
            Deliver(items[at], reply.Replies[at], sentAt);
        }
    }

    /// <summary>
    /// Fails the requests of a call, and also the requests that were queued throughout the call, so that a silent member does not delay them further.
    /// </summary>
    private void Fail(List<Item> items)
    {
        (_outgoing, var again) = Outgoing.failed(_outgoing);
        _later.AddRange(again);
        _later.AddRange(_due);
        _due.Clear();

        while (_asks.TryPeek(out var next) && ((Question)next).AskedAt <= _calledAt)
        {
            items.Add(_asks.Dequeue());
        }

        items.ForEach(item => Deliver(item, reply: null, sentAt: default));
    }

    private void Deliver(Item item, Reply<NodeIdentity>? reply, HolderTime sentAt)
    {
        if (item is Question question)
        {
            var answer = reply is null ? null : FSharpOption<Reply<NodeIdentity>>.Some(reply);
            keeper.Step(item.Lease, LeaseEvent<NodeIdentity>.NewAnswered(peer, question.Ticket, answer));
            return;
        }

        if (reply is not null)
        {
            keeper.Step(
                item.Lease,
                LeaseEvent<NodeIdentity>.NewRenewalAnswered(peer, item.Request, sentAt, reply)
            );
        }

        if (IsDue((Renewal)item))
        {
            _later.Add((Renewal)item);
        }
    }

    /// <summary>Fails all requests at once, so that a member without leases delays no poll.</summary>
    private void FailWithoutCall()
    {
        var items = DequeueItems(int.MaxValue);

        // The withdrawals are dropped, because no renewal stands at such a member.
        _outgoing = Outgoing.send(_outgoing, []);
        _wantsCall = false;
        items.ForEach(item => Deliver(item, reply: null, sentAt: default));
    }

    private abstract record Item(KeptLease Lease, Request<NodeIdentity> Request);

    /// <summary>A poll, a claim or a release.</summary>
    private sealed record Question(
        KeptLease Lease,
        Request<NodeIdentity> Request,
        Ticket Ticket,
        AwakeTime AskedAt
    ) : Item(Lease, Request);

    private sealed record Renewal(KeptLease Lease, Request<NodeIdentity> Request) : Item(Lease, Request);
}
