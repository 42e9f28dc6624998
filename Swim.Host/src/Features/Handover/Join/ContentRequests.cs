namespace Swim.Host;

/// <summary>
/// Paces and tracks the core's requests for the contents of notices, which are items without their content (R17.2). One packet of a sync can name 64 MiB of
/// contents, and a peer that was asked for all at once would drop what does not fit into the queue of its stream.
/// </summary>
internal sealed class ContentRequests(HostedMember member, HandoverSender sender) : Feature
{
    // Limits the bytes that one peer is asked for at a time. A peer has room for the windows of 32 joining members, with their syncs.
    private const int WindowBytes = 384 << 10;

    // Counting each notice as at least this long bounds the number of notices in a request.
    private const int MinBytes = 2048;

    // These two limit the tracked peers and the deferred notices. Beyond either limit, a request is sent at once and is not tracked.
    private const int MaxSources = 256;
    private const int MaxWaiting = 2 * SharedItem.MaxItems;

    private const int MaxDoublings = 3;

    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeIdentity, Source> _sources = [];
    private int _doublings;

    // After this time without any content, the requests count as lost, and a later sync brings their notices again. The timeout grows, because on a slow link a
    // repeated request would only delay the other contents.
    private TimeSpan Timeout => FirstTimeout * (1 << _doublings);

    /// <summary>Returns how many contents this member still expects from the peer.</summary>
    public int CountOf(NodeIdentity peer) =>
        _sources.TryGetValue(peer, out var source) ? source.Asked.Count + source.WaitingCount : 0;

    /// <summary>Records a request of the core, and returns true if the request is deferred because the peer's window is full.</summary>
    public bool TryDefer(NodeIdentity peer, ArraySegment<SharedItem<NodeIdentity>> notices)
    {
        // Events are not awaited, because a member that has joined after an event names it without having its content.
        var awaited = notices
            .Where(notice => notice.Kind is SharedItemKind.State or SharedItemKind.Metadata)
            .ToList();

        if (
            awaited.Count == 0
            || _sources.Count >= MaxSources
            || _sources.Values.Sum(one => one.WaitingCount) >= MaxWaiting
        )
        {
            return false;
        }

        if (!_sources.TryGetValue(peer, out var source))
        {
            source = _sources[peer] = new Source { Until = member.Clock.After(Timeout) };
            DueAt = Math.Min(DueAt, source.Until);
        }

        if (awaited.Sum(CostOf) <= source.Room)
        {
            source.Asked.AddRange(awaited);
            return false;
        }

        awaited.ForEach(source.Waiting.Enqueue);
        DueAt = 0;
        return true;
    }

    public override void Delivered(SharedItem<NodeIdentity> item) => DueAt = _sources.Count > 0 ? 0 : DueAt;

    /// <summary>Forgets the requests to a peer whose stream has failed, because no content will arrive.</summary>
    public override void Noticed(Finding finding)
    {
        if (finding is Finding.StreamFailed failed)
        {
            _sources.Remove(failed.Member);
        }
    }

    public override void Tick()
    {
        var data = member.Snapshot.Data;

        foreach (var (peer, source) in _sources)
        {
            if (source.Asked.RemoveAll(notice => !data.Lacks(notice)) > 0)
            {
                source.Until = member.Clock.After(Timeout);
            }

            if (member.Clock.Now >= source.Until || member.IsDefunct)
            {
                _sources.Remove(peer);
                _doublings = Math.Min(_doublings + 1, MaxDoublings);
                continue;
            }

            AskForMore(peer, source, data);
            DueAt = Math.Min(DueAt, source.Until);

            if (source.Asked.Count == 0)
            {
                _sources.Remove(peer);
                _doublings = 0;
            }
        }
    }

    private static int CostOf(SharedItem<NodeIdentity> notice) => Math.Max(notice.Length, MinBytes);

    private void AskForMore(NodeIdentity peer, Source source, SharedData<NodeIdentity> data)
    {
        List<SharedItem<NodeIdentity>> more = [];
        var room = source.Room;
        var askedElsewhere = source.Waiting.Count == 0 ? [] : KeysAskedOfOthers(source);

        while (source.Next is var queue && queue.TryPeek(out var next) && CostOf(next) <= room)
        {
            queue.Dequeue();

            if (queue == source.Waiting && askedElsewhere.Contains(next.Key))
            {
                source.Postponed.Enqueue(next);
            }
            else if (data.Lacks(next))
            {
                more.Add(next);
                room -= CostOf(next);
            }
        }

        if (more.Count > 0)
        {
            source.Asked.AddRange(more);
            sender.RequestContents(peer, [.. more]);
        }
    }

    private HashSet<string> KeysAskedOfOthers(Source source) =>
        [
            .. from other in _sources.Values
            where other != source
            from notice in other.Asked
            where notice.Kind == SharedItemKind.State
            select notice.Key,
        ];

    private sealed class Source
    {
        public List<SharedItem<NodeIdentity>> Asked { get; } = [];

        public Queue<SharedItem<NodeIdentity>> Waiting { get; } = [];

        // The notices whose contents another source was sending when their turn came. They are requested last, when the contents have usually arrived. All
        // sources name a large state in the same order, so each source would otherwise send the whole state.
        public Queue<SharedItem<NodeIdentity>> Postponed { get; } = [];

        public Queue<SharedItem<NodeIdentity>> Next => Waiting.Count > 0 ? Waiting : Postponed;

        public int WaitingCount => Waiting.Count + Postponed.Count;

        public long Until { get; set; }

        public int Room => WindowBytes - Asked.Sum(CostOf);
    }
}
