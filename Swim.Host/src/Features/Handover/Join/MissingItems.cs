namespace Swim.Host;

/// <summary>
/// R17.7: tracks the values and tags of which a joining member has only a notice, which is an item without its content. While no stream brings contents, this
/// class requests the values as <see cref="ItemPieces"/>. The sources take turns, and in its turn a source is asked for each value.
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

    // The sources that have no further pieces to give.
    private readonly HashSet<NodeIdentity> _exhausted = [];
    private long _piecesAt = member.Clock.After(member.Options.Config.ProbePeriod);
    private HandoverTime _nextTurnAt;
    private int _turns;
    private Transfer? _turn;

    // The values still to request in this turn. A stream brings the values in the order of their notices, so a turn begins at the other end.
    private Stack<SharedItem<NodeIdentity>> _unasked = [];

    // The value whose pieces are being fetched; null once further requests for that value are useless.
    private SharedItem<NodeIdentity>? _asked;

    /// <summary>Whether values are missing. False while the state overflows, because the member cannot store further values (R17.10).</summary>
    public bool HasValues => _values.Count > 0 && !member.Snapshot.DoesStateOverflow;

    /// <summary>Whether values are missing, or the tags of a member that is still active.</summary>
    public bool Any => HasValues || _tags.Keys.Any(IsActive);

    /// <summary>Records a notice, and returns whether its item has become missing by this call.</summary>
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

    /// <summary>Removes an item that has arrived, and returns whether the item was missing.</summary>
    public bool Remove(SharedItem<NodeIdentity> item) =>
        item.Kind switch
        {
            SharedItemKind.State => Remove(_values, item.Key),
            SharedItemKind.Metadata => Remove(_tags, item.Owner),
            _ => false,
        };

    public void PostponePieces(TimeSpan time) => _piecesAt = member.Clock.After(time);

    /// <summary>Returns whether the source has given all that it can.</summary>
    public bool HasAllOf(NodeIdentity source) => _exhausted.Contains(source);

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

    /// <summary>Stores the piece in a reply, and returns whether the reply answers a request of the present turn.</summary>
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

            // The source may send another version, which can be longer than the requests have covered, so that version is requested again.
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

        _exhausted.Add(turn.Peer);
        EndTurn();
    }

    private void AskFor(Transfer turn, SharedItem<NodeIdentity> notice)
    {
        var requests = ItemPieces.AskFor(member, notice, turn.DatagramRoom);

        if (!requests.Any())
        {
            EndTurn();
            return;
        }

        _asked = notice;
        turn.Add(requests.TakeWhile(_ => _asked is not null));
        turn.AddLater(() => AskForNext(turn));
    }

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
