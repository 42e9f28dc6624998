using System.Text.Json;
using Microsoft.FSharp.Core;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>What a link needs of its keeper.</summary>
internal interface ILeaseSteps
{
    StepResult Step(KeptLease lease, LeaseEvent<NodeIdentity> happened);

    /// <summary>Comes before the steps that the end of a call causes.</summary>
    void CallEnded(bool hasFailed);

    /// <summary>Has the links send what waits, in a later turn. Requests of many leases then share a call.</summary>
    void FlushSoon();
}

/// <summary>
/// R22.11: carries the requests of all leases to one other member.
/// <para>
/// A renewal that was granted <i>stands</i>: each later exchange repeats it without naming it. Neither member takes a step for that. They only
/// note the time in their <see cref="Chain"/>, and a lease catches up with it before its next step. So an exchange costs the same for any
/// number of idle leases. If a reply is lost, the two may disagree on what stands, so both begin a new chain.
/// </para>
/// <para>A member that has no exchange gets a call for each request, and none of its renewals stands.</para>
/// </summary>
internal sealed class LeaseLink(NodeIdentity peer, IExtensionEffects effects, ILeaseSteps keeper)
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    // Beyond this many waiting requests no lease begins a poll, so that each claim is answered in time.
    private const int MaxBacklog = 2 * ExchangeCodec.MaxRequests;

    // The end of a process can only be told from a rejecting firewall if a connection to it was open, and idle ones close after a minute.
    private const long ContactPeriod = 20 * TimeSpan.TicksPerSecond;

    private readonly Queue<Item> _asks = [];
    private readonly Dictionary<LeaseId, Renewal> _renewals = [];

    // The renewals that do not stand: those to send at once, and those to send again with the next beat.
    private readonly Queue<Renewal> _due = [];
    private readonly List<Renewal> _later = [];
    private readonly List<LeaseId> _withdrawn = [];
    private MemberOffer _offer = MemberOffer.None;
    private Chain _chain = new();
    private long _sequence;
    private long _calledAt = long.MinValue / 2;
    private bool _isCalling;
    private bool _hasFailed;
    private bool _wantsCall;

    /// <summary>The side of this member as a voter.</summary>
    public StandingRenewals Incoming { get; } = new();

    /// <summary>The leases whose promise the other member has.</summary>
    public int Promises { get; set; }

    /// <summary>A member that does not answer holds up no other lease.</summary>
    public bool IsCongested => !_hasFailed && _asks.Count + _due.Count > MaxBacklog;

    public bool IsIdle => !_isCalling && _asks.Count + _renewals.Count + Promises == 0;

    /// <summary>An offer that was withdrawn for lack of room does not end what the member speaks.</summary>
    public void Follow(MemberOffer offer) => _offer = offer.SpeaksChannels ? offer : _offer;

    public void Ask(KeptLease lease, Request<NodeIdentity> request, Ticket ticket)
    {
        _asks.Enqueue(new Question(lease, request, ticket, effects.Now.Ticks));
        keeper.FlushSoon();
    }

    public void Renew(KeptLease lease, Request<NodeIdentity> request)
    {
        var renewal = new Renewal(lease, request);
        _renewals[lease.Id] = renewal;
        _due.Enqueue(renewal);
        keeper.FlushSoon();
    }

    public void StopRenewing(KeptLease lease)
    {
        _renewals.Remove(lease.Id);
        _withdrawn.Add(lease.Id);
        _wantsCall = true;
        keeper.FlushSoon();
    }

    /// <summary>The last time at which the other member has repeated its grant of that lease; null if the renewal has never stood.</summary>
    public Repetition<NodeIdentity>? RepetitionOf(KeptLease lease) =>
        _renewals.GetValueOrDefault(lease.Id)?.Chain is { } chain
            ? new(peer, chain.SentAt, chain.GrantedAt)
            : null;

    /// <summary>Is called once a second.</summary>
    /// <param name="isActive">Whether membership has the other member as active.</param>
    public void Beat(bool isActive)
    {
        var now = effects.Now.Ticks;
        _later.ForEach(_due.Enqueue);
        _later.Clear();

        // Only a call finds out that the process of a holder has ended.
        var isLate = Promises > 0 && now - Incoming.HeardAt >= 3 * LeaseState.RenewalPeriod / 2;
        var isQuiet = isActive && now - Math.Max(_calledAt, Incoming.HeardAt) >= ContactPeriod;
        _wantsCall |= _renewals.Count > 0 || isLate || isQuiet;
    }

    public void Flush()
    {
        if (LeaseLists.ReadsOnlyNames(_offer))
        {
            CallForEach();
        }
        else if (!_isCalling && (_wantsCall || _asks.Count + _due.Count > 0))
        {
            CallForAll();
        }
    }

    private bool IsWanted(Renewal renewal) =>
        ReferenceEquals(_renewals.GetValueOrDefault(renewal.Lease.Id), renewal);

    private List<Item> TakeItems(int most)
    {
        List<Item> items = [];

        // Each kind has half of the room for itself, so that neither can starve the other.
        while (items.Count < Math.Max(most / 2, most - _due.Count) && _asks.TryDequeue(out var question))
        {
            items.Add(question);
        }

        while (items.Count < most && _due.TryDequeue(out var renewal))
        {
            if (IsWanted(renewal))
            {
                items.Add(renewal);
            }
        }

        return items;
    }

    private void CallForAll()
    {
        var items = TakeItems(ExchangeCodec.MaxRequests);
        var exchange = new Exchange(
            ++_sequence,
            [.. _withdrawn],
            [.. items.Select(item => (item.Lease.Id, item.Request))]
        );
        var sentAt = effects.Now.Ticks + effects.Slept;
        _withdrawn.Clear();
        _calledAt = effects.Now.Ticks;
        _wantsCall = false;
        _isCalling = true;
        effects.Call(peer, ExchangeCodec.Write(exchange), CallTimeout, Ended);

        void Ended(CallEnd end)
        {
            var reply = end.Reply is { } bytes ? ExchangeCodec.ReadReply(bytes) : null;
            _isCalling = false;
            _hasFailed = reply?.Replies.Length != items.Count;
            keeper.CallEnded(_hasFailed);

            if (_hasFailed)
            {
                Fail(items);
            }
            else
            {
                Take(reply!, items, sentAt);
            }
        }
    }

    private void Take(ExchangeReply reply, List<Item> items, long sentAt)
    {
        if (!reply.IsRepeated)
        {
            BreakChain(_due.Enqueue);
        }

        foreach (var lease in reply.Lapsed)
        {
            if (_renewals.GetValueOrDefault(lease) is { } renewal && ReferenceEquals(renewal.Chain, _chain))
            {
                renewal.Chain = _chain.Copy();
                _due.Enqueue(renewal);
            }
        }

        _chain.SentAt = sentAt;
        _chain.GrantedAt = effects.Now.Ticks;
        var lapsed = reply.Lapsed.ToHashSet();

        foreach (var (item, answer) in items.Zip(reply.Replies))
        {
            Deliver(
                item,
                answer,
                sentAt,
                stands: answer is { IsGranted: true } && !lapsed.Contains(item.Lease.Id)
            );
        }
    }

    /// <summary>The requests that have waited throughout the call fail with it, so that a silent member does not delay them further.</summary>
    private void Fail(List<Item> items)
    {
        _sequence++;
        BreakChain(_later.Add);
        _later.AddRange(_due);
        _due.Clear();

        while (_asks.TryPeek(out var next) && ((Question)next).AskedAt <= _calledAt)
        {
            items.Add(_asks.Dequeue());
        }

        items.ForEach(item => Deliver(item, reply: null, sentAt: 0, stands: false));
    }

    private void BreakChain(Action<Renewal> sendAgain)
    {
        foreach (var renewal in _renewals.Values.Where(renewal => ReferenceEquals(renewal.Chain, _chain)))
        {
            sendAgain(renewal);
        }

        _chain = new Chain();
    }

    private void Deliver(Item item, Reply<NodeIdentity>? reply, long sentAt, bool stands)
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

        if (stands)
        {
            ((Renewal)item).Chain = _chain;
        }
        else
        {
            _later.Add((Renewal)item);
        }
    }

    private void CallForEach()
    {
        var items = TakeItems(int.MaxValue);
        var isContact = _wantsCall && _renewals.Count + items.Count == 0;
        _withdrawn.Clear();
        _wantsCall = false;
        items.ForEach(CallFor);

        // The member refuses an empty request, which is all that it takes to learn whether its process runs.
        if (
            isContact
            && _offer.Subscriptions.Keys.FirstOrDefault(name => LeaseId.Parse(name) is not null) is { } any
        )
        {
            Call(any, [], _ => { });
        }
    }

    private void CallFor(Item item)
    {
        var name = item.Lease.Id.Name;
        var sentAt = effects.Now.Ticks + effects.Slept;

        if (_offer.Subscriptions.ContainsKey(name))
        {
            var request = JsonSerializer.SerializeToUtf8Bytes(
                item.Request.ToJson(),
                LeaseJson.Default.LeaseRequest
            );
            Call(name, request, reply => Deliver(item, reply, sentAt, stands: false));
        }
        else
        {
            Deliver(item, reply: null, sentAt, stands: false);
        }
    }

    private void Call(string name, byte[] request, Action<Reply<NodeIdentity>?> ended)
    {
        _calledAt = effects.Now.Ticks;
        var call = new TopicMessage(RecordKind.Call, peer, request) { Name = name, Timeout = CallTimeout };
        effects.Topic.Transmit(call, effects.Post, Ended);

        void Ended(CallEnd end)
        {
            var reply = end.Reply is { } bytes
                ? LeaseJson.Read(bytes.Span, LeaseJson.Default.LeaseReply)
                : null;
            keeper.CallEnded(hasFailed: end.Failure is not null);
            ended(reply?.News.IsInBounds() == true ? reply.ToStep() : null);
        }
    }

    private abstract record Item(KeptLease Lease, Request<NodeIdentity> Request);

    /// <summary>A poll, a claim or a release.</summary>
    private sealed record Question(
        KeptLease Lease,
        Request<NodeIdentity> Request,
        Ticket Ticket,
        long AskedAt
    ) : Item(Lease, Request);

    private sealed record Renewal(KeptLease Lease, Request<NodeIdentity> Request) : Item(Lease, Request)
    {
        /// <summary>The chain in which it stands or has stood; null if it never has.</summary>
        public Chain? Chain { get; set; }
    }

    /// <summary>Exchanges that have followed each other without a loss, and the times of the last one.</summary>
    private sealed class Chain
    {
        public long SentAt { get; set; }
        public long GrantedAt { get; set; }

        public Chain Copy() => (Chain)MemberwiseClone();
    }
}
