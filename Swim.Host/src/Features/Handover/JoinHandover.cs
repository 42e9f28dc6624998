namespace Swim.Host;

/// <summary>
/// R17.7: decides when a member that has found its cluster is ready, and bounds the waits for that. A <see cref="StateFetch"/> does the work.
/// Writes and readers wait for three probe periods. The health check waits for as long as items keep arriving, up to <c>AloneAfter</c>, because an
/// orchestrator stops the old instances when it passes.
/// </summary>
internal sealed class JoinHandover(HostedMember member, Handovers parts) : Feature
{
    // No event tells that the core has given a sync up.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private volatile StateFetch? _fetch;
    private volatile bool _hasMet;
    private Action? _fetched;
    private long _beganAt;
    private long _readyAt;
    private long _arrivedAt;
    private bool _hasNewState;
    private bool _hasWarned;

    /// <summary>Whether the member has ever known another.</summary>
    public bool HasMet => _hasMet;

    /// <summary>
    /// Whether the member knows a cluster, and may still lack its items. Any thread may read it, and so may see the first other member just
    /// before this class does.
    /// </summary>
    public bool IsFetching =>
        HasMet ? _fetch is not null : member.Snapshot.ConnectionState == ConnectionState.Active;

    /// <summary>Whether the member knows a cluster, and may still lack the metadata of its members. Any thread may read it.</summary>
    public bool IsIncomplete => HasMet ? parts.Doubt.IsActive : IsFetching;

    public HandoverRole Role =>
        member.IsDefunct ? HandoverRole.Left
        : IsFetching || (!HasMet && parts.FirstSync.IsHolding) ? HandoverRole.Joining
        : HandoverRole.Ready;

    public override bool IsPolled => _fetch is not null;

    public TimeSpan ReadyFor => parts.Clock.GetElapsedTime(_readyAt);

    private TimeSpan Period => member.Options.Config.ProbePeriod;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind != SwimEventKind.Active || HasMet)
        {
            return;
        }

        // A member that has acted alone, and now lets another in, has all that there is.
        if (parts.FirstSync.IsHolding || snapshot.IsInFirstSync)
        {
            Begin();
        }

        _hasMet = true;
        parts.FirstSync.Hold();
        DueAt = 0;
    }

    /// <summary>A member that rejoins has missed writes and leaves meanwhile.</summary>
    public override void Noticed(Finding finding)
    {
        if (finding is Finding.Rejoined && member.Options.Config.Syncs && member.Snapshot.Members.Count > 0)
        {
            Begin();
        }
    }

    public override void Delivered(SharedItem<NodeIdentity> item) =>
        _hasNewState |= item.Kind == SharedItemKind.State;

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        if (_fetch is { } fetch && SigningCodec.HeaderOf(packet) is { } header)
        {
            var isGossip = header.Kind == MessageKind.Items && channel == PacketChannel.Datagram;
            _arrivedAt = _hasNewState && !isGossip ? member.Clock.Now : _arrivedAt;
            fetch.FollowSync(answering: header.Kind == MessageKind.SyncRecords ? header.Source : null);
            DueAt = 0;
        }

        _hasNewState = false;
    }

    /// <summary>Calls back once the member is not fetching.</summary>
    public void WhenFetched(Action fetched)
    {
        if (_fetch is null)
        {
            fetched();
        }
        else
        {
            _fetched += fetched;
        }
    }

    public void Take(HandoverReply reply) => _fetch?.Take(reply);

    public override void Tick()
    {
        if (_fetch is not { } fetch)
        {
            End();
            return;
        }

        if (member.IsDefunct || fetch.TryComplete() || IsLastMember())
        {
            parts.Doubt.End();
            End();
            return;
        }

        var waited = member.Clock.GetElapsedTime(_beganAt);
        DueAt = member.Clock.After(Pace);

        if (waited < FirstSync.PatiencePeriods * Period)
        {
            return;
        }

        if (!_hasWarned && fetch.DescribeMissing() is { } missing)
        {
            _hasWarned = true;
            Log.JoinIncomplete(member.Logger, FirstSync.PatiencePeriods * Period, missing);
        }

        parts.FirstSync.End();

        if (member.Clock.GetElapsedTime(_arrivedAt) >= Period || waited >= member.Options.AloneAfter)
        {
            End();
        }
    }

    /// <summary>Whether all other members have gone, and none is still handing its items over.</summary>
    private bool IsLastMember() =>
        member.Snapshot.Members.Count == 0
        && member.Clock.GetElapsedTime(_arrivedAt) >= member.Options.Config.ProbeRtt;

    private void Begin()
    {
        _fetch = new StateFetch(member, parts);
        parts.Contents.Abandoned = _fetch.NoteAbandoned;
        _beganAt = member.Clock.Now;
        _arrivedAt = member.Clock.Now;
        _hasWarned = false;
        parts.Doubt.Begin();
        DueAt = 0;
    }

    private void End()
    {
        _readyAt = _fetch is null ? _readyAt : parts.Clock.Now;
        _fetch = null;
        parts.Contents.Abandoned = null;
        parts.FirstSync.End();
        _fetched?.Invoke();
        _fetched = null;
    }
}
