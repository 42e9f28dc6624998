namespace Swim.Host;

/// <summary>
/// R17.7: takes a member from <see cref="LifeStage.Fetching"/> to <see cref="LifeStage.Ready"/>, and ends the wait of its writes (R16.4). A
/// <see cref="StateFetch"/> does the work. Writes and readers wait for three probe periods. The health check waits for as long as items keep
/// arriving, up to <c>AloneAfter</c>, because an orchestrator stops the old instances when it passes.
/// </summary>
internal sealed class JoinHandover(
    HostedMember member,
    HandoverClock clock,
    MetadataDoubt doubt,
    ContentRequests contents,
    Func<StateFetch> createFetch
) : Feature
{
    /// <summary>The probe periods for a seed to answer, and as many for the states. After that a write is one in a partition.</summary>
    public const int PatiencePeriods = 3;

    // Long probe periods make no seed answer later.
    private static readonly TimeSpan MaxWaitForSeed = TimeSpan.FromSeconds(3);

    // No event tells that the core has given a sync up.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private StateFetch? _fetch;
    private long _beganAt;
    private long _arrivedAt;
    private HandoverTime _readyAt;
    private bool _hasNewState;
    private bool _hasWarned;

    public override bool IsPolled => _fetch is not null;

    public TimeSpan ReadyFor => clock.GetElapsedTime(_readyAt);

    private TimeSpan Period => member.Options.Config.ProbePeriod;

    public override void Start()
    {
        TimeSpan[] limits = [PatiencePeriods * Period, MaxWaitForSeed, member.Options.AloneAfter];
        DueAt = member.Life.Now.HoldsWrites ? member.Clock.After(limits.Min()) : MemberClock.Never;
    }

    /// <summary>Writes cannot run in the middle of a step, so a member that has nothing to fetch releases them in its next tick.</summary>
    public override void LifeChanged(Life before, Life after)
    {
        if (after.IsFetching && !before.IsFetching)
        {
            Begin();
        }
        else if ((after.IsDefunct && !before.IsDefunct) || (after.HoldsWrites && after.Stage != before.Stage))
        {
            DueAt = 0;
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

    public void Take(HandoverReply reply) => _fetch?.Take(reply);

    public override void Tick()
    {
        if (_fetch is not { } fetch)
        {
            member.Life.ReleaseWrites();
            return;
        }

        if (!member.Life.Now.IsFetching || fetch.TryComplete() || IsLastMember())
        {
            doubt.End();
            End();
            return;
        }

        var waited = member.Clock.GetElapsedTime(_beganAt);
        DueAt = member.Clock.After(Pace);

        if (waited < PatiencePeriods * Period)
        {
            return;
        }

        if (!_hasWarned && fetch.DescribeMissing() is { } missing)
        {
            _hasWarned = true;
            Log.JoinIncomplete(member.Logger, PatiencePeriods * Period, missing);
        }

        member.Life.ReleaseWrites();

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
        _fetch = createFetch();
        contents.Abandoned = _fetch.NoteAbandoned;
        _beganAt = member.Clock.Now;
        _arrivedAt = member.Clock.Now;
        _hasWarned = false;
        doubt.Begin();
        DueAt = 0;
    }

    private void End()
    {
        _readyAt = clock.Now;
        _fetch = null;
        contents.Abandoned = null;

        if (member.Life.Now.IsFetching)
        {
            member.Life.Become(LifeStage.Ready);
        }

        member.Life.ReleaseWrites();
    }
}
