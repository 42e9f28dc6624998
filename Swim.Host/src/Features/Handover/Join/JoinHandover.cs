using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R17.7: moves a member from <see cref="LifeStage.Fetching"/> to <see cref="LifeStage.Ready"/>, and releases its waiting writes (R16.4). A
/// <see cref="StateFetch"/> does the work. Writes wait for three probe periods. A member that may lack values stays Fetching while a ready member may still give
/// them, because an orchestrator stops the old instances once the member is ready. The member does not wait for values that cannot arrive. A group without a
/// ready member stays Fetching while it waits for admission (R17.12).
/// </summary>
/// <param name="createFetch">Creates a fetch. Its argument says whether the member has been ready before.</param>
internal sealed class JoinHandover(
    HostedMember member,
    HandoverClock clock,
    Func<bool, StateFetch> createFetch
) : Feature
{
    /// <summary>The probe periods that writes wait for a seed, and again for the states. Then a write proceeds as in a partition.</summary>
    public const int WriteWaitPeriods = 3;

    // Limits how long writes wait for a seed, because a seed answers no later when the probe period is long.
    private static readonly TimeSpan MaxWaitForSeed = TimeSpan.FromSeconds(3);

    // The interval at which the fetch is polled, because no event reports that the core has given up a sync.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    // How long a fetch may stall if no active member is ready, unless the user has set AloneAfter. After that time, a fetch that continues is logged.
    private static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(30);

    private StateFetch? _fetch;
    private volatile bool _awaitsSync;
    private bool _wasReady;
    private bool _hasWarned;
    private long _beganAt;
    private HandoverTime _readyAt;

    public override bool IsPolled => _fetch is not null;

    public TimeSpan ReadyFor => clock.GetElapsedTime(_readyAt);

    /// <summary>Whether the member is fetching, and may lack even short values. Any thread may read it.</summary>
    public bool AwaitsSync => _awaitsSync;

    private TimeSpan Period => member.Options.Config.ProbePeriod;

    private TimeSpan? AloneAfter => member.Policy.AloneAfter;

    public override void Start()
    {
        TimeSpan[] limits = [WriteWaitPeriods * Period, MaxWaitForSeed, AloneAfter ?? MaxWaitForSeed];
        DueAt = member.Life.Now.HoldsWrites ? member.Clock.After(limits.Min()) : MemberClock.Never;
    }

    /// <summary>Begins a fetch, or schedules a tick that releases the writes, because writes cannot run in the middle of a step.</summary>
    public override void LifeChanged(Life before, Life after)
    {
        _wasReady |= before.Stage == LifeStage.Ready;

        if (after.Admission != before.Admission)
        {
            _fetch?.NoteAdmission();
        }

        if (after.IsFetching && !before.IsFetching)
        {
            Begin();
        }
        else if ((after.IsDefunct && !before.IsDefunct) || (after.HoldsWrites && after.Stage != before.Stage))
        {
            DueAt = 0;
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind == SwimEventKind.MemberDown)
        {
            _fetch?.Sources.NoteDown(occurred.Identity);
        }
    }

    public override void Delivered(SharedItem<NodeIdentity> item) => _fetch?.NoteArrived(item);

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        if (_fetch is { } fetch)
        {
            fetch.FollowSync();
            DueAt = 0;
        }
    }

    public void NoteOffered(Packet<NodeIdentity> packet) => _fetch?.NoteOffered(packet);

    public void OnLeaverProgress(NodeIdentity leaver, LeaverProgress progress) =>
        _fetch?.Sources.OnLeaverProgress(leaver, progress);

    public void OnReply(HandoverReply reply) => _fetch?.OnReply(reply);

    public override void Tick()
    {
        if (_fetch is not { } fetch)
        {
            member.Life.ReleaseWrites();
            return;
        }

        var waited = member.Clock.GetElapsedTime(_beganAt);
        _awaitsSync = fetch.AwaitsSync;

        if (!member.Life.Now.IsFetching)
        {
            End(missing: null);
        }
        else if (fetch.TryComplete() && !AwaitsAdmission(fetch))
        {
            Complete(fetch, hasGivenUp: false);
        }
        else if (waited < WriteWaitPeriods * Period)
        {
            DueAt = member.Clock.After(Pace);
        }
        else
        {
            WaitLongerOrGiveUp(fetch);
        }
    }

    /// <summary>Ends a stalled fetch, unless values may still arrive. A long <c>AloneAfter</c> does not prolong the wait for exhausted sources.</summary>
    private void WaitLongerOrGiveUp(StateFetch fetch)
    {
        if (AwaitsAdmission(fetch))
        {
            fetch.NoteProgress();
        }

        var waits = fetch.StalledFor < Period;
        var limit = AloneAfter ?? (fetch.Sources.Ready.Any() ? TimeSpan.MaxValue : MaxStall);

        if (!waits && fetch.MayLackValues && fetch.StalledFor < limit)
        {
            var areExhausted = fetch.AreSourcesExhausted();
            fetch.Sources.CheckPorts(areExhausted ? fetch.Sources.Former : []);
            waits = !areExhausted || fetch.Sources.Former.Any();
        }

        if (waits)
        {
            WarnIfStalled(fetch);
            DueAt = member.Clock.After(Pace);
            member.Life.ReleaseWrites();
        }
        else
        {
            Complete(fetch, hasGivenUp: true);
        }
    }

    private bool AwaitsAdmission(StateFetch fetch) =>
        member.Life.Now.Admission == Admission.Waiting && !fetch.Sources.HasMetReady;

    private void WarnIfStalled(StateFetch fetch)
    {
        if (!_hasWarned && fetch.StalledFor >= MaxStall)
        {
            _hasWarned = true;
            Log.JoinStalled(member.Logger, fetch.DescribeMissing(hasGivenUp: true));
        }
    }

    private void Complete(StateFetch fetch, bool hasGivenUp)
    {
        End(fetch.DescribeMissing(hasGivenUp));

        if (fetch.Sources.HasMetReady)
        {
            member.Notice(new Finding.Fetched(IsComplete: !fetch.LacksItems));
        }
    }

    private void Begin()
    {
        _fetch = createFetch(_wasReady);
        (_awaitsSync, _hasWarned) = (true, false);
        _beganAt = member.Clock.Now;
        DueAt = 0;
    }

    /// <param name="missing">What the member lacks; null for nothing.</param>
    private void End(string? missing)
    {
        if (missing is not null)
        {
            var waited = member.Clock.GetElapsedTime(_beganAt);
            Log.JoinIncomplete(member.Logger, TimeSpan.FromSeconds(Math.Round(waited.TotalSeconds)), missing);
        }

        _readyAt = clock.Now;
        _fetch = null;
        _awaitsSync = false;

        if (member.Life.Now.IsFetching)
        {
            member.Life.Become(LifeStage.Ready);
        }

        member.Life.ReleaseWrites();
    }
}
