namespace Swim.Host;

/// <summary>
/// R17.7: the values and tags that the syncs of a joining member have named, and whose contents have not arrived. While no stream brings
/// contents, it asks for the values as <see cref="ItemPieces"/>. The sources take turns, and in its turn a source is asked for each value.
/// </summary>
internal sealed class MissingItems(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    ItemPieces pieces
)
{
    private readonly Dictionary<string, SharedItem<NodeIdentity>> _values = [];
    private readonly Dictionary<NodeIdentity, SharedItem<NodeIdentity>> _tags = [];

    // The sources that have no further pieces to give. The flag is set for a release whose members did not wait for long values.
    private readonly Dictionary<NodeIdentity, bool> _exhausted = [];
    private long _piecesAt = member.Clock.After(member.Options.Config.ProbePeriod);
    private HandoverTime _nextTurnAt;
    private int _turns;
    private Transfer? _turn;

    // A stream brings the values in the order of their notices, so a turn begins at the other end.
    private Stack<SharedItem<NodeIdentity>> _unasked = [];

    // The value whose pieces are on their way; null once further requests for it are of no use.
    private SharedItem<NodeIdentity>? _asked;

    /// <summary>A member whose table overflows cannot take further values, and its hint says so (R17.10).</summary>
    public bool HasValues => _values.Count > 0 && !member.Snapshot.DoesStateOverflow;

    /// <summary>Tags end with their member.</summary>
    public bool Any => HasValues || _tags.Keys.Any(IsActive);

    /// <summary>Notes a notice, and returns whether it names something that was not missing before.</summary>
    public bool Add(SharedItem<NodeIdentity> item) =>
        item.IsNotice
        && member.Snapshot.Data.Lacks(item)
        && item.Kind switch
        {
            SharedItemKind.State => _values.Count < SharedItem.MaxItems && _values.TryAdd(item.Key, item),
            SharedItemKind.Metadata => _tags.Count < member.Instance.Config.MaxMembers
                && _tags.TryAdd(item.Owner, item),
            _ => false,
        };

    /// <summary>Notes an item that has arrived, and returns whether it was missing.</summary>
    public bool Remove(SharedItem<NodeIdentity> item) =>
        item.Kind switch
        {
            SharedItemKind.State => Remove(_values, item.Key),
            SharedItemKind.Metadata => Remove(_tags, item.Owner),
            _ => false,
        };

    public void PostponePieces(TimeSpan time) => _piecesAt = member.Clock.After(time);

    /// <summary>
    /// Whether this source has given all that it can. A member of an earlier release needs a stream, so it counts only if dials to it get
    /// no answer. A refusal may come from a sidecar that is still starting.
    /// </summary>
    public bool HasAllOf(NodeIdentity source) =>
        _exhausted.TryGetValue(source, out var needsStream)
        && (!needsStream || member.Paths.IgnoresDials(source));

    /// <summary>Continues the present turn, or begins the next.</summary>
    public void AskForPieces(IEnumerable<NodeIdentity> sources)
    {
        if (!HasValues || member.Clock.Now < _piecesAt)
        {
            _turn = null;
            return;
        }

        if (
            _turn is null
            && clock.HasReached(_nextTurnAt)
            && sources.Where(member.Paths.PassesDatagrams).ToList() is [_, ..] choices
        )
        {
            _turn = new(member, sender, clock, choices[_turns++ % choices.Count]);
            _unasked = new(_values.Values);
            AskForNext(_turn);
        }

        if (
            _turn is { } turn
            && IsActive(turn.Peer)
            && clock.GetElapsedTime(turn.AdvancedAt) < member.Options.Config.ProbePeriod
        )
        {
            turn.Advance();
        }
        else
        {
            _turn = null;
        }
    }

    /// <summary>Returns whether the reply answers a request for a piece.</summary>
    public bool TryAccept(HandoverReply reply)
    {
        // The piece of a source that has left meanwhile would displace the item that this source is handing over.
        if (_turn is not { } turn || !IsActive(turn.Peer) || !turn.TryAccept(reply))
        {
            return false;
        }

        if (
            reply.Items is [var piece]
            && ItemPieces.IsPiece(piece)
            && pieces.Store(turn.Peer, piece) == ItemPieces.Receipt.Stored
        )
        {
            _exhausted.Remove(turn.Peer);

            // Another version may be longer than the requests have covered.
            if (ItemPieces.NoticeOf(piece) is { } sent && !sent.Equals(_asked))
            {
                _unasked.Push(_asked = sent);
            }
        }
        else
        {
            _asked = null;
        }

        return true;
    }

    /// <summary>Says what is missing, as a sentence for the log; null if nothing is.</summary>
    public string? Describe() =>
        HasValues
            ? $"Values have not arrived ({_values.Count} in all, such as '{PrintableText.Of(_values.Keys.First())}'), and they may need TCP"
        : Any ? $"The tags of {_tags.Keys.First(IsActive)} have not arrived, and they need TCP"
        : null;

    private void AskForNext(Transfer turn)
    {
        while (_unasked.TryPop(out var notice))
        {
            if (member.Snapshot.Data.Lacks(notice))
            {
                AskFor(turn, notice);
                return;
            }
        }

        _exhausted[turn.Peer] = false;
        EndTurn();
    }

    private void AskFor(Transfer turn, SharedItem<NodeIdentity> notice)
    {
        var isIgnored = false;
        var requests = ItemPieces.AskFor(
            member,
            notice,
            turn.DatagramRoom,
            receipt => isIgnored |= receipt == ItemPieces.Receipt.Ignored
        );

        if (!requests.Any())
        {
            EndTurn();
            return;
        }

        _asked = notice;
        turn.Add(requests.TakeWhile(_ => _asked is not null));
        turn.AddLater(() =>
        {
            if (isIgnored)
            {
                AskForReceipt(turn, notice);
            }
            else
            {
                AskForNext(turn);
            }
        });
    }

    /// <summary>
    /// A source of an earlier release sends no pieces, and a firewall looks like a late sidecar. So this member does what a new member of the
    /// source's release would do. The release that began to wait for long values also began to confirm items with a receipt.
    /// </summary>
    private void AskForReceipt(Transfer turn, SharedItem<NodeIdentity> notice) =>
        turn.Add(
            new HandoverRequest(HandoverKind.Store)
            {
                Items = [notice],
                Replied = receipt =>
                {
                    if (receipt.IsEmpty)
                    {
                        _exhausted[turn.Peer] = true;
                    }

                    EndTurn();
                },
            }
        );

    private void EndTurn()
    {
        _turn = null;
        _nextTurnAt = clock.After(member.Options.Config.ProbeRtt);
    }

    private bool IsActive(NodeIdentity other) =>
        other != member.Identity && member.Snapshot.StandingOf(other) == Standing.Active;

    private bool Remove<TKey>(Dictionary<TKey, SharedItem<NodeIdentity>> notices, TKey key)
        where TKey : notnull =>
        notices.TryGetValue(key, out var notice)
        && !member.Snapshot.Data.Lacks(notice)
        && notices.Remove(key);
}
