using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R17.7: fetches all items of a ready member for a joining member.
/// <para>
/// The core syncs with the first member that answers, which may be fetching too. A sync counts if its peer was ready when the sync began, or if all members are
/// new and this member is the oldest. That sync fixes what this member must have, so later writes do not prolong the wait. The fetch is complete once the ages
/// of the values and the contents of the sync's notices (items without their content) have arrived. Further syncs request the missing contents.
/// </para>
/// </summary>
/// <remarks>The diagram at R17.7 in <c>spec/protocol.md</c> shows the normal course of the exchange.</remarks>
/// <param name="wasReady">Whether this member has been ready before.</param>
internal sealed class StateFetch(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    ContentRequests contents,
    MissingItems missing,
    ILifetimes lifetimes,
    bool wasReady
)
{
    // The probe periods without progress after which a request counts as lost. Other contents of the same peer may keep arriving, and hide the loss.
    private const int PeriodsOfLostRequest = 8;

    // The probe periods after which a peer without a sync is assumed to have syncs off: twice the time in which a sync falls back to datagrams (R16.3).
    private const int PeriodsWithoutSync = 8;

    // Limits the fetching members that serve as sources when no ready member is left.
    private const int MaxFetchingSources = 4;

    private readonly HandoverTime _beganAt = clock.Now;
    private readonly ulong _beganAtVersion = member.Clock.Generation;

    // The sources whose latest complete sync has named no missing value.
    private readonly HashSet<NodeIdentity> _exhausted = [];
    private long _advancedAt = member.Clock.Now;
    private FollowedSync? _latest;
    private Transfer? _ages;
    private HandoverTime _retryAt;
    private int _attempts;
    private bool _hasHeardSync;
    private bool _hasSyncThatCounts;
    private bool _hadItemsOfReady;

    public StateSources Sources { get; } = new(member, sender, clock, missing, wasReady);

    /// <summary>How long nothing has arrived that the fetch needs.</summary>
    public TimeSpan StalledFor => member.Clock.GetElapsedTime(_advancedAt);

    /// <summary>Whether values may be missing, and not only tags or ages.</summary>
    public bool MayLackValues => missing.HasValues || AwaitsSync;

    /// <summary>Whether an item is known to exist, and has not arrived.</summary>
    public bool LacksItems => missing.Any;

    /// <summary>Whether even short values may be missing.</summary>
    public bool AwaitsSync => !(_hasSyncThatCounts || _hadItemsOfReady);

    /// <summary>The members from which the fetch expects the missing items.</summary>
    private IEnumerable<NodeIdentity> Expected =>
        _hasSyncThatCounts && Sources.AreAllFetching
            ? Sources.Fetching.Take(MaxFetchingSources)
            : Sources.Ready;

    public void OnReply(HandoverReply reply)
    {
        if (_ages?.TryAccept(reply) == true)
        {
            NoteProgress();
        }
        else
        {
            Sources.OnReply(reply);
        }
    }

    /// <summary>Records the progress and the notices in a packet of a sync or of a handover, before the core handles the packet.</summary>
    public void NoteOffered(Packet<NodeIdentity> packet)
    {
        _hasHeardSync |= packet.Header.Kind == MessageKind.SyncRecords;

        if (
            packet.Header.Kind == MessageKind.SyncRecords
            && _latest?.Peer == packet.Header.Source
            && Sources.IsActive(_latest.Peer)
        )
        {
            _latest.OnRecords(packet.Sync, packet.Channel);
            _latest.HasNamedMissing |= !_hasSyncThatCounts || packet.Items.Any(missing.IsWanted);
        }

        if (_hasSyncThatCounts)
        {
            return;
        }

        foreach (var item in packet.Items)
        {
            if (
                missing.Add(item)
                || (
                    item is { Kind: SharedItemKind.State, IsNotice: false }
                    && member.Snapshot.Data.Lacks(item)
                )
            )
            {
                NoteProgress();
            }
        }
    }

    /// <summary>Counts a missing or older value as progress. While all members are fetching, older values come by gossip after a handover.</summary>
    public void NoteArrived(SharedItem<NodeIdentity> item)
    {
        var isOlder = item.Kind == SharedItemKind.State && item.Version < _beganAtVersion;

        if (missing.Remove(item) || (isOlder && !_hasSyncThatCounts))
        {
            NoteProgress();
        }
    }

    /// <summary>R17.12: forgets a sync with a peer that was fetching, because the member that has admitted this one may know a cluster by now.</summary>
    public void NoteAdmission()
    {
        if (!_hasSyncThatCounts && _latest is { IsComplete: true } sync && Sources.IsFetching(sync.Peer))
        {
            _latest = null;
        }
    }

    /// <summary>Notes that a sync of the core has begun, or has ended before it was complete.</summary>
    public void FollowSync()
    {
        var isSyncing = member.Snapshot.TryGetSyncPeer(out var peer);

        if (!isSyncing || peer != _latest?.Peer)
        {
            _latest?.NoteEndOfCore();
        }

        if (!_hasSyncThatCounts && _latest is { IsComplete: true } complete)
        {
            JudgeSync(complete);
        }
        else if (_latest is { IsComplete: true, Peer: var source })
        {
            _ = _latest.HasNamedMissing ? _exhausted.Remove(source) : _exhausted.Add(source);
        }

        // The core begins further syncs by itself while contents are missing.
        if (isSyncing && (_hasSyncThatCounts ? _latest?.Peer != peer : _latest?.IsRunning != true))
        {
            _latest = new(sender, clock, peer);
        }
    }

    /// <summary>Advances the fetch, and returns whether the member has all that it can get.</summary>
    public bool TryComplete()
    {
        FollowSync();
        _hadItemsOfReady = _hadItemsOfReady || Sources.HasItemsOfReady;

        if (_hasSyncThatCounts && !missing.Any)
        {
            return TryCompareAges();
        }

        _latest?.Advance();

        if (MayLackValues && StalledFor >= member.Options.Config.ProbeRtt)
        {
            Sources.Poll(Expected);
        }

        Sources.Ask(_latest?.Peer, needsAlternatives: _attempts > 1);
        SyncAgain();

        if (member.Snapshot.Members.Count > 0)
        {
            return false;
        }

        // The only member that has answered may have left at once, while the answers of the other seeds are still under way.
        Sources.CheckPorts(Sources.Former);
        return !Sources.Former.Any() && (Sources.HasHandover || StalledFor >= member.Options.Config.ProbeRtt);
    }

    /// <summary>
    /// Returns whether the active sources keep answering, and have nothing more to give. A path that loses long datagrams can hide a sync, so the absence of a
    /// sync counts only where a stream passes.
    /// </summary>
    public bool AreSourcesExhausted()
    {
        var sources = Expected.ToList();
        var periods = _hasHeardSync ? JoinHandover.WriteWaitPeriods : PeriodsWithoutSync;
        var timeout = periods * member.Options.Config.ProbePeriod;
        return StalledFor >= timeout
            && (
                _hasHeardSync
                    ? sources.TrueForAll(_exhausted.Contains)
                    : !sources.Exists(member.Paths.Carriers.HasNoStream)
            )
            && sources.Count > 0
            && sources.TrueForAll(source => Sources.HasAnsweredFor(source, timeout));
    }

    /// <summary>Says what is missing at the end of the fetch, as a sentence for the log; null if nothing indicates a gap.</summary>
    /// <param name="hasGivenUp">Whether the fetch has timed out, so that a source may still exist.</param>
    public string? DescribeMissing(bool hasGivenUp)
    {
        var mayLackAny = AwaitsSync && !Sources.HasHandover && (hasGivenUp || Sources.HasLostItems);
        return missing.Describe()
            ?? (mayLackAny ? "No sync with a ready member has completed, so any value may be missing" : null);
    }

    /// <summary>Restarts <see cref="StalledFor"/>.</summary>
    public void NoteProgress() => _advancedAt = member.Clock.Now;

    /// <summary>Decides whether the latest sync counts, and checks the ports of the processes for which that decision waits.</summary>
    private void JudgeSync(FollowedSync sync)
    {
        _hasSyncThatCounts = Sources.WasReadyAt(sync.Peer, sync.BeganAt);

        if (!Sources.IsFetching(sync.Peer))
        {
            return;
        }

        var verdict = new NewClusterRule(member, Sources, clock.GetElapsedTime(_beganAt)).Verdict;
        _hasSyncThatCounts = verdict == NewClusterVerdict.First;

        // All others wait for this member, so it must not wait for what they have written meanwhile.
        if (_hasSyncThatCounts && !Sources.HasHandover)
        {
            missing.ForgetValuesSince(_beganAtVersion);
        }

        Sources.CheckPorts(verdict == NewClusterVerdict.AwaitsFormerSources ? Sources.Former : []);
    }

    private bool TryCompareAges()
    {
        if (_ages is null || !Sources.IsActive(_ages.Peer))
        {
            if (Sources.Ready.Concat(Sources.Fetching).Cast<NodeIdentity?>().FirstOrDefault() is not { } peer)
            {
                return true;
            }

            _ages = new Transfer(member, sender, clock, peer);
            _ages.AddAges(lifetimes, member.Snapshot.Data.Items);
        }

        _ages.Advance();
        return _ages.IsDone;
    }

    private void SyncAgain()
    {
        var isBusy =
            _latest is { } latest
            && Sources.IsActive(latest.Peer)
            && (
                (_hasSyncThatCounts ? member.Snapshot.TryGetSyncPeer(out _) : latest.IsRunning)
                || AreContentsOnTheirWay(latest.Peer)
            );
        var hasFailed = _hasSyncThatCounts || _latest is { IsRunning: false, IsComplete: false };

        if (isBusy || (hasFailed && !clock.HasReached(_retryAt)) || ChoosePeer() is not { } peer)
        {
            return;
        }

        _attempts++;
        _retryAt = clock.After(member.Options.Config.ProbeRtt);
        _latest = new(sender, clock, peer);
        member.Instance.SyncWith(peer, member.Runtime);
    }

    private bool AreContentsOnTheirWay(NodeIdentity peer) =>
        contents.CountOf(peer) > 0 && StalledFor < PeriodsOfLostRequest * member.Options.Config.ProbePeriod;

    /// <summary>Returns the next sync's peer: the ready members in turn, or else a fetching member, whose sync brings the members it knows.</summary>
    private NodeIdentity? ChoosePeer()
    {
        var knowsMembers = _latest is { IsComplete: true } && Sources.IsActive(_latest.Peer) && !missing.Any;
        var choices = Sources.Ready.ToList() is [_, ..] ready
            ? ready
            : [.. knowsMembers ? [] : Sources.Fetching];
        return choices.Count == 0 ? null : choices[_attempts % choices.Count];
    }
}
