using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R17.7: follows one sync of a joining member, and decides whether the sync has named every item of the peer.
/// <para>
/// The end of the core's sync is no proof. A late packet of an earlier sync can end the sync, so only packets without a gap between them count. And by datagram
/// the peer skips an item that is longer than the request (R18.4). So after such a sync this class asks for all places (positions in the sync's order) once
/// more, with requests of full length. The peer's core answers these requests.
/// </para>
/// <para>
/// The peer writes the members of all later places before any item, so a long item can find no room in any answer. The request is then repeated for only the
/// range of places that has the item.
/// </para>
/// </summary>
/// <remarks>The diagram at R16.3 in <c>spec/protocol.md</c> shows the normal course of the exchange.</remarks>
internal sealed class FollowedSync(HandoverSender sender, HandoverClock clock, NodeIdentity peer)
{
    private const int MaxSends = 10;

    // The places are divided into 256 ranges by their first byte.
    private const int RangeBits = 24;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(100);

    private Stage _stage;
    private bool _hasUsedDatagrams;

    // The first place that no packet has covered yet.
    private uint _next;
    private HandoverTime _askAt;
    private int _sends;
    private bool _asksOneRange;

    private enum Stage
    {
        Syncing,
        Rereading,
        Complete,
        Failed,
    }

    public NodeIdentity Peer => peer;

    public HandoverTime BeganAt { get; } = clock.Now;

    /// <summary>Whether the sync has named a value that the joining member is waiting for.</summary>
    public bool HasNamedMissing { get; set; }

    public bool IsRunning => _stage < Stage.Complete;

    public bool IsComplete => _stage == Stage.Complete;

    // The place from which to ask. It is one too early, so that the answer differs from the answers to the core. A request cannot name the very first place.
    private uint Asked => Math.Max(_next, 2) - 1;

    /// <summary>Advances the sync by a <c>SyncRecords</c> packet of the peer, unless the packet leaves a gap.</summary>
    public void OnRecords(SyncPart? part, PacketChannel channel)
    {
        var isOfStage =
            _stage == Stage.Rereading
                ? part?.First == Asked
                : _stage == Stage.Syncing && part?.First <= _next;

        if (part is not { Ranges.Length: > 0 } || !isOfStage)
        {
            return;
        }

        _hasUsedDatagrams |= channel == PacketChannel.Datagram;
        var isOfOneRange = _stage == Stage.Rereading && part.Ranges.Length > 1;
        var next = isOfOneRange
            ? SyncPart.NextFrom([true], Math.Min(part.Last, _next | ((1u << RangeBits) - 1)) + 1UL)
            : SyncPart.NextFrom(part.Ranges, part.Last + 1UL);

        if (next.IsNone)
        {
            _stage = _stage == Stage.Syncing && _hasUsedDatagrams ? Stage.Rereading : Stage.Complete;
            MoveTo(0);
        }
        else if (next.Value > _next)
        {
            MoveTo(next.Value);
        }
        else if (_stage == Stage.Rereading && !_asksOneRange)
        {
            (_asksOneRange, _askAt) = (true, default);
        }
    }

    /// <summary>Notes that the core no longer syncs with the peer.</summary>
    public void NoteEndOfCore() => _stage = _stage == Stage.Syncing ? Stage.Failed : _stage;

    public void Advance()
    {
        if (_stage != Stage.Rereading || !clock.HasReached(_askAt))
        {
            return;
        }

        if (_sends++ == MaxSends)
        {
            _stage = Stage.Failed;
            return;
        }

        _askAt = clock.After(Timeout);
        bool[] ranges = _asksOneRange
            ? [.. Enumerable.Range(0, 256).Select(range => range == _next >> RangeBits)]
            : [true];
        sender.AskForPlaces(peer, ranges, Asked);
    }

    private void MoveTo(uint place)
    {
        _next = place;
        _askAt = default;
        _sends = 0;
        _asksOneRange = false;
    }
}
