namespace Swim.Host;

/// <summary>Calls a handler, and gives up on it after that time.</summary>
internal sealed record AnswerQuery(QueryHandler Handler, ClusterQuery Query, TimeSpan Timeout)
    : Errand<ReadOnlyMemory<byte>>;

/// <summary>Answers the queries of other members and of this one (R17.3).</summary>
/// <param name="member">The member.</param>
/// <param name="beginCheckup">Has the member check itself, and calls back with the report in a later tick.</param>
internal sealed class QueryAnswering(HostedMember member, Action<Action<ReadOnlyMemory<byte>>> beginCheckup)
    : Feature
{
    /// <summary>The query of <c>swim doctor</c>. It has the identities of the members that are to answer, like that for beliefs.</summary>
    public const string CheckupQueryName = SharedItem.ReservedPrefix + "doctor";

    private const int MaxRunning = 16;

    // A query reaches all members almost at once, and a socket's usual buffer holds about 256 datagrams. So the answers of further members than these are
    // spread out.
    private const int MaxAnswersAtOnce = 128;
    private static readonly TimeSpan AnswerSpacing = TimeSpan.FromMicroseconds(200);

    private readonly PriorityQueue<(SharedItem<NodeIdentity> Asked, QueryFormat Query), long> _delayed =
        new();

    private readonly Queue<(SharedItem<NodeIdentity> Asked, AnswerQuery Errand, long Until)> _waiting = [];

    // These need no handler, so they are answered however busy the application is.
    private readonly Queue<SharedItem<NodeIdentity>> _pings = [];
    private int _running;

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (
            QueryFormat.Of(item) is not { } query
            || !query.Filter.Matches(member.Snapshot.GetMetadata(member.Identity))
        )
        {
            return;
        }

        if (_delayed.Count < member.Options.EventQueueCapacity && DelayOf(query) is { Ticks: > 0 } delay)
        {
            _delayed.Enqueue((item, query), member.Clock.After(delay));
        }
        else
        {
            Accept(item, query);
        }

        DueAt = 0;
    }

    public override void Tick()
    {
        while (_delayed.TryPeek(out var delayed, out var dueAt))
        {
            if (member.Clock.Now < dueAt)
            {
                DueAt = dueAt;
                break;
            }

            _delayed.Dequeue();
            Accept(delayed.Asked, delayed.Query);
        }

        while (_pings.TryDequeue(out var ping))
        {
            Answer(ping, SwimNodeOptions.PingQuery, default, null);
        }

        while (_running < MaxRunning && _waiting.TryDequeue(out var next))
        {
            if (member.Clock.Now < next.Until)
            {
                _running++;
                member.Begin(next.Errand, Ended);
            }

            void Ended(ReadOnlyMemory<byte> answer, Exception? fault)
            {
                (_running, DueAt) = (_running - 1, 0);
                Answer(next.Asked, next.Errand.Query.Name, answer, fault);
            }
        }
    }

    /// <summary>R17.3: returns this member's turn among the answers, which follows from its address.</summary>
    private TimeSpan DelayOf(QueryFormat query)
    {
        var spread = Math.Max(member.Snapshot.Members.Count - MaxAnswersAtOnce, 0) * AnswerSpacing;

        // The multiplication spreads the hashes of addresses that differ only in their ports.
        var share = (uint)member.Identity.GetAddressHashCode() * 2654435769u / (double)uint.MaxValue;
        return share * (spread < query.Timeout / 2 ? spread : query.Timeout / 2);
    }

    private void Accept(SharedItem<NodeIdentity> item, QueryFormat query)
    {
        if (query.Name == SwimNodeOptions.PingQuery)
        {
            _pings.Enqueue(item);
        }
        else if (query.Name == CheckupQueryName && BeliefsFormat.IsAsked(query.Payload.Span, member.Identity))
        {
            beginCheckup(report => Answer(item, CheckupQueryName, report, null));
        }
        else if (HandlerOf(query) is { } handler && _waiting.Count < member.Options.EventQueueCapacity)
        {
            var errand = new AnswerQuery(handler, new(query.Name, query.Payload, item.Owner), query.Timeout);
            _waiting.Enqueue((item, errand, member.Clock.After(query.Timeout)));
        }
    }

    private void Answer(
        SharedItem<NodeIdentity> asked,
        string name,
        ReadOnlyMemory<byte> answer,
        Exception? fault
    )
    {
        try
        {
            // The core of a member that has left answers no query, but its application may still ask its own member.
            if (fault is null && member.Life.Now.IsFinishing)
            {
                DeliverIfOwn(asked, answer);
                return;
            }

            if (fault is null)
            {
                member.Instance.AnswerEvent(asked, answer, member.Runtime);
                return;
            }
        }
        catch (Exception refusal)
        {
            fault = refusal;
        }

        Log.QueryFailed(member.Repeats, fault, name, asked.Owner);
    }

    private void DeliverIfOwn(SharedItem<NodeIdentity> asked, ReadOnlyMemory<byte> answer)
    {
        if (asked.Owner == member.Identity)
        {
            member.Deliver(
                new(
                    SharedItemKind.Answer,
                    asked.Key,
                    asked.Owner,
                    asked.Version,
                    answer.Length,
                    answer.ToArray()
                )
            );
        }
    }

    private QueryHandler? HandlerOf(QueryFormat query) =>
        query.Name == BeliefsFormat.QueryName && BeliefsFormat.IsAsked(query.Payload.Span, member.Identity)
            ? (_, _) => new(BeliefsFormat.Encode(SwimBeliefs.Of(member.Snapshot)))
            : member.Options.QueryHandlers.GetValueOrDefault(query.Name);
}
