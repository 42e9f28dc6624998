namespace Swim.Host;

/// <summary>
/// R17.7: gets a joining member all items of a member that is ready.
/// <para>
/// The core syncs with the first member that answers, which may be joining itself. So this class asks that member whether it is ready, and after a
/// moment also others. The fetch is complete after a sync that began when its peer was ready, once the contents of its notices and the ages
/// of its values have arrived. If all members are new, the oldest becomes ready first.
/// </para>
/// </summary>
internal sealed class StateFetch(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    ContentRequests contents,
    ILifetimes lifetimes,
    Func<AskedSeeds> seeds
)
{
    private const int AskedInTurn = 4;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(10);

    // For each member that has said that it is ready, the latest time from which it can have been.
    private readonly Dictionary<NodeIdentity, HandoverTime> _readySince = [];
    private readonly HashSet<NodeIdentity> _joining = [];
    private readonly uint _number = sender.DrawNumber();
    private readonly HandoverTime _beganAt = clock.Now;

    private Sync? _latest;
    private Transfer? _ages;
    private HandoverTime _askAt;
    private HandoverTime _retryAt;
    private int _questions;

    private enum SyncState
    {
        Running,
        Complete,
        Failed,
    }

    public void Take(HandoverReply reply)
    {
        if (_ages?.Take(reply) == true || !reply.Answers(_number) || !IsActive(reply.Sender))
        {
            return;
        }

        if (reply.Role == HandoverRole.Joining)
        {
            _joining.Add(reply.Sender);
        }
        else if (reply.Role != HandoverRole.Left)
        {
            _readySince.TryAdd(reply.Sender, reply.ReadySince(clock.Now));
        }
    }

    /// <summary>Notes that a sync of the core has begun or ended.</summary>
    /// <param name="answering">The sender of the sync packet that has just arrived, if one has. A sync that ends without one has failed.</param>
    public void FollowSync(NodeIdentity? answering)
    {
        var isSyncing = member.Snapshot.TryGetSyncPeer(out var peer);

        if (_latest is { State: SyncState.Running } running && (!isSyncing || peer != running.Peer))
        {
            running.State = answering == running.Peer ? SyncState.Complete : SyncState.Failed;
        }

        // The core begins further syncs by itself while contents are missing. They add nothing to one that suffices.
        if (isSyncing && _latest?.State != SyncState.Running && !Suffices(_latest))
        {
            _latest = new Sync(peer, clock.Now);
            _ages = null;
        }
    }

    public void NoteAbandoned(NodeIdentity peer)
    {
        if (_latest?.Peer == peer)
        {
            _latest.LacksContents = true;
        }
    }

    /// <summary>Takes the next step, and returns whether the member has all items.</summary>
    public bool TryComplete()
    {
        FollowSync(answering: null);

        if (!Suffices(_latest))
        {
            AskWhoIsReady();
            SyncAgain();
            return false;
        }

        if (contents.CountOf(_latest!.Peer) > 0)
        {
            return false;
        }

        if (_ages is null)
        {
            _ages = new Transfer(member, sender, clock, _latest.Peer);
            _ages.AddAges(lifetimes, member.Snapshot.Data.Items);
        }

        _ages.Advance();
        return _ages.IsDone;
    }

    /// <summary>Returns null if nothing is known to be missing.</summary>
    public string? DescribeMissing() =>
        _latest switch
        {
            not { State: SyncState.Complete } => "No sync with another member has completed",
            _ when _latest.LacksContents || contents.CountOf(_latest.Peer) > 0 =>
                $"Values or tags of more than 1 KiB have not arrived from {_latest.Peer}",
            _ when !Suffices(_latest) => $"It has only the state of {_latest.Peer}, which may be joining too",
            _ => null,
        };

    private bool IsActive(NodeIdentity other) => member.Snapshot.StandingOf(other) == Standing.Active;

    private NodeIdentity? FindOldest() =>
        member.Snapshot.Members is { Count: > 0 } others
            ? others
                .Select(one => one.Identity)
                .Aggregate((oldest, next) => next.IsOlderThan(oldest) ? next : oldest)
            : null;

    private bool Suffices(Sync? sync) =>
        sync is { State: SyncState.Complete, LacksContents: false }
        && IsActive(sync.Peer)
        && (
            _readySince.TryGetValue(sync.Peer, out var since)
                ? since <= sync.BeganAt
                : _joining.Contains(sync.Peer) && IsFirstOfNewCluster()
        );

    /// <summary>A seed or a member that has not answered yet may be ready, whatever its clock says, so it gets a moment.</summary>
    private bool IsFirstOfNewCluster() =>
        !_readySince.Keys.Any(IsActive)
        && FindOldest() is { } oldest
        && _joining.Contains(oldest)
        && member.Identity.IsOlderThan(oldest)
        && (
            clock.GetElapsedTime(_beganAt) >= member.Options.Config.ProbeRtt / 2
            || (
                seeds() is { AreComplete: true } asked
                && asked.Addresses.All(member.IsActive)
                && member.Snapshot.Members.All(one => _joining.Contains(one.Identity))
            )
        );

    private void AskWhoIsReady()
    {
        if (
            !clock.HasReached(_askAt)
            || _readySince.Keys.Any(IsActive)
            || member.Snapshot.Members is not [_, ..] others
        )
        {
            return;
        }

        // The oldest member may have crashed, so the others are asked in turn.
        var inTurn = Enumerable
            .Range(_questions * AskedInTurn, AskedInTurn)
            .Select(turn => others[turn % others.Count].Identity);
        NodeIdentity?[] asked =
            _questions == 0 ? [_latest?.Peer ?? FindOldest()] : [_latest?.Peer, FindOldest(), .. inTurn];

        foreach (var other in asked.OfType<NodeIdentity>().Distinct().Where(IsActive))
        {
            sender.Send(other, _number, HandoverRequest.Status);
        }

        _questions++;
        _askAt = clock.After(_questions * FirstPause);
    }

    private void SyncAgain()
    {
        var isBusy =
            _latest is { } latest
            && IsActive(latest.Peer)
            && (latest.State == SyncState.Running || contents.CountOf(latest.Peer) > 0);
        var hasFailed = _latest is { State: SyncState.Failed } or { LacksContents: true };

        if (isBusy || (hasFailed && !clock.HasReached(_retryAt)) || ChoosePeer() is not { } peer)
        {
            return;
        }

        _retryAt = clock.After(member.Options.Config.ProbeRtt);
        _latest = new Sync(peer, clock.Now);
        _ages = null;
        member.Instance.SyncWith(peer, member.Runtime);
    }

    /// <summary>Without a ready member, one sync with a joining member brings the members that it knows.</summary>
    private NodeIdentity? ChoosePeer()
    {
        var knowsMembers =
            _latest is { State: SyncState.Complete, LacksContents: false } && IsActive(_latest.Peer);
        return _readySince
            .Keys.Concat(knowsMembers ? [] : _joining)
            .Where(IsActive)
            .Cast<NodeIdentity?>()
            .FirstOrDefault();
    }

    private sealed record Sync(NodeIdentity Peer, HandoverTime BeganAt)
    {
        public SyncState State { get; set; }

        public bool LacksContents { get; set; }
    }
}
