namespace Swim.Host;

/// <summary>Asks queries, and gives each answer to the query that it is for (R17.3).</summary>
internal sealed class QueryAsking(HostedMember member) : Feature
{
    // A query is known by the time of its event.
    private readonly Dictionary<ulong, Pending> _pending = [];
    private readonly SortedSet<(long At, ulong Query)> _ends = [];
    private ulong _lastDelivered;

    /// <summary>Asks, and returns the number of the query.</summary>
    /// <param name="content">The query, as <see cref="QueryFormat.Encode"/> wrote it.</param>
    /// <param name="answered">Gets each answer, and null once all members have answered or the time is over.</param>
    public ulong Ask(ReadOnlyMemory<byte> content, Action<QueryAnswer?> answered)
    {
        // It is delivered here before this call returns.
        member.Writes.Publish(QueryFormat.EventName, content);
        var query = QueryFormat.Decode(content)!;
        var awaited = query.Filter.AskedIn(member.Snapshot, query.Name).ToHashSet();
        var endsAt = member.Clock.After(awaited.Count == 0 ? TimeSpan.Zero : query.Timeout);
        _pending[_lastDelivered] = new Pending(member.Clock.Now, endsAt, awaited, [], answered);
        _ends.Add((endsAt, _lastDelivered));
        DueAt = _ends.Min.At;
        return _lastDelivered;
    }

    public void End(ulong query)
    {
        if (_pending.Remove(query, out var pending))
        {
            _ends.Remove((pending.EndsAt, query));
            pending.Tell(null);
        }

        DueAt = _ends.Count > 0 ? _ends.Min.At : MemberClock.Never;
    }

    public override void Tick() => End(_ends.Min.Query);

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item is { Kind: SharedItemKind.Event, Key: QueryFormat.EventName })
        {
            _lastDelivered = item.Version;
        }

        // The first answer of a member counts, and none of strangers, so that there is a bound.
        if (
            item.Kind == SharedItemKind.Answer
            && _pending.TryGetValue(item.Version, out var query)
            && (item.Owner == member.Identity || member.Snapshot.TryGetMember(item.Owner, out _))
            && query.Answered.Add(item.Owner)
        )
        {
            query.Tell(new QueryAnswer(item.Owner, item.Content, member.Clock.GetElapsedTime(query.AskedAt)));

            if (query.Awaited.Remove(item.Owner) && query.Awaited.Count == 0)
            {
                End(item.Version);
            }
        }
    }

    private sealed record Pending(
        long AskedAt,
        long EndsAt,
        HashSet<NodeIdentity> Awaited,
        HashSet<NodeIdentity> Answered,
        Action<QueryAnswer?> Tell
    );
}
