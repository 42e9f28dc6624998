using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// R17.12: decides the member's <see cref="Admission"/>, and gives its <see cref="Permit"/>. A member is admitted if it has no seeds, has joined an admitted member, or founds a cluster with its
/// group. Silence admits no member, however long it lasts.
/// </summary>
internal sealed class Admitter(HostedMember member, SeedReach reach, OwnContact contact) : Feature
{
    // Running members ask their seeds at least once in JoinRetryMax, and their answer needs this much longer.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ReviewPeriod = TimeSpan.FromMilliseconds(500);

    // Instances that start together get this long to open their ports. It is also the time between two checks of a seed's ports.
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1.5);

    // Limits the reviews in a large group that starts together, because each review reads all seeds.
    private static readonly TimeSpan ReviewDelay = TimeSpan.FromMilliseconds(10);

    private long _discoverableUntil = Math.Min(
        member.Clock.After(member.Options.JoinRetryMax + AnswerTime),
        member.Seeds.AloneAt
    );
    private readonly List<Action> _waiting = [];
    private long _checkAt = member.Clock.After(CheckPeriod);
    private bool _hasJoinedAdmitted;
    private bool _hasFetched;
    private bool _hasSeenMark;
    private volatile string? _obstacle;

    private Admission Present => member.Life.Now.Admission;

    private SeedStates Seeds => member.Seeds;

    private Policy Policy => member.Policy;

    private bool IsPatient => member.Clock.Now < SeedCensus.Patience.Ticks;

    private bool HasPeers => member.Snapshot.Members.Count > 0;

    /// <summary>Returns what the member may do in this state of its life. Any thread may call it.</summary>
    public Permit PermitOf(Life life)
    {
        var isAssumed = life.Admission == Admission.Assumed;
        var areSeedsSettled =
            life.Admission == Admission.Admitted || (isAssumed && Seeds.WereAllClosed && !Policy.IsStrict);
        return new Permit
        {
            Admission = life.Admission,
            MayFoundLease = areSeedsSettled || (isAssumed && !Policy.LeasesNeedAdmission),
            MayTrustCache = areSeedsSettled && !contact.IsLost,
            Obstacle = _obstacle,
            Misconfiguration = reach.Misconfiguration,
        };
    }

    /// <summary>Calls back once the member has joined and may change its keys, has an <see cref="Permit.Obstacle"/>, or is defunct.</summary>
    public void WhenDecided(Action decided)
    {
        _waiting.Add(decided);
        DueAt = 0;
    }

    public override void Start()
    {
        if (Present != Admission.Admitted)
        {
            member.Metadata.Traits = member.Metadata.Traits with { Mark = AdmissionMark.Waits };
            DueAt = 0;
        }
    }

    public override void LifeChanged(Life before, Life after) =>
        DueAt = before.Stage != after.Stage && after.Admission != Admission.Admitted ? 0 : DueAt;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        var isAboutPeer =
            (occurred.IsAboutMember || occurred.Kind == SwimEventKind.MetadataChanged)
            && occurred.Identity != snapshot.Identity;

        if (isAboutPeer && Present != Admission.Admitted)
        {
            ReadMark(occurred.Identity, snapshot);
            DueAt = Math.Min(DueAt, _hasJoinedAdmitted ? 0 : member.Clock.After(ReviewDelay));
        }
    }

    /// <summary>A member that has no seed but itself does not found while another member is in the middle of joining it.</summary>
    public override void Arrived(NodeIdentity source, SwimError refusal)
    {
        if (Present == Admission.Waiting && refusal == SwimError.None && !HasPeers && !Seeds.HasAsked)
        {
            _discoverableUntil = Math.Max(
                _discoverableUntil,
                Math.Min(member.Clock.After(AnswerTime), Seeds.AloneAt)
            );
        }
    }

    public override void Noticed(Finding finding)
    {
        if (Present == Admission.Admitted)
        {
            return;
        }

        if (finding is Finding.Fetched fetched)
        {
            // The metadata of peers whose syncs are off does not arrive. Then only a complete fetch shows that they have no mark.
            _hasJoinedAdmitted |= fetched.IsComplete && !_hasSeenMark && !Policy.IsStrict;
            (_hasFetched, DueAt) = (true, 0);
        }
        else if (finding is Finding.SeedsAsked or Finding.NoSeedRuns or Finding.Returned)
        {
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        Review();

        if (Present >= Admission.Assumed || _obstacle is not null || member.IsDefunct)
        {
            _waiting.ForEach(decided => member.Life.When(life => life.HasJoined, decided));
            _waiting.Clear();
        }
    }

    private void Review()
    {
        if (Present == Admission.Admitted || member.IsDefunct)
        {
            Explain(null);
            return;
        }

        var now = member.Clock.Now;
        var isDue = now >= _discoverableUntil;
        var lists = isDue && Seeds.IsListed ? new SeedSurvey(member, now).Count() : [];
        var isWilling =
            reach.Misconfiguration is null
            && !Seeds.Lookups.IsGrowing
            && Array.Exists(lists, list => list.IsMostlyMet);
        var founds = isWilling && Array.Exists(lists, list => list.IsMostlyWilling);
        var next = Decide(founds, isDue, lists);

        if (founds && !_hasJoinedAdmitted && Seeds.HasSources)
        {
            Log.Founded(member.Logger, member.Snapshot.Members.Count + 1);
        }

        Publish(next, isWilling);
        Explain(next == Admission.Admitted || lists is [] ? null : ObstacleOf(next));

        if (next != Admission.Admitted)
        {
            CheckSeedsIfDue();
            var dueAt = Math.Min(member.Clock.After(ReviewPeriod), _checkAt);
            DueAt = isDue ? dueAt : Math.Min(dueAt, _discoverableUntil);
        }
    }

    private void CheckSeedsIfDue()
    {
        if (member.Clock.Now >= _checkAt)
        {
            _checkAt = member.Clock.After(CheckPeriod);
            var unmet = Seeds.Others.Where(seed =>
                !member.IsActive(seed) && Seeds.StateOf(seed) == SeedState.Direct
            );
            member.Judge.CheckSeeds(unmet, Seeds.NoteChecked);
        }
    }

    private Admission Decide(bool founds, bool isDue, SeedCensus[] lists)
    {
        var next = Admission.Waiting;

        if (_hasJoinedAdmitted || founds || (Policy.IsAdmittedByAnyPeer && HasPeers))
        {
            next = Admission.Admitted;
        }
        else if (
            Policy.AloneAfter is not null
            && (isDue || HasPeers)
            && member.Life.Now.Stage != LifeStage.Seeking
        )
        {
            next = Admission.Assumed;
        }
        else if (_hasFetched || Array.Exists(lists, list => list.MayServe) || MayServeAgain(lists))
        {
            next = Admission.Serving;
        }

        return next > Present ? next : Present;
    }

    /// <summary>A former member has settings that have worked, so it serves as it would if it had stayed up.</summary>
    private bool MayServeAgain(SeedCensus[] lists) =>
        Seeds.Former is not null
        && !IsPatient
        && reach.Misconfiguration is null
        && lists is [{ IsUnopposed: true }, ..];

    private void ReadMark(NodeIdentity peer, SwimSnapshot<NodeIdentity> snapshot)
    {
        var summary = snapshot.SummaryOf(peer);
        var isMarked = summary.Traits?.Mark is AdmissionMark.Waits or AdmissionMark.Willing;
        _hasSeenMark |= isMarked;

        // Without syncs, a member never gets the metadata of older members.
        _hasJoinedAdmitted |=
            !isMarked
            && (summary.InstanceId != Guid.Empty || !member.Options.Config.Syncs)
            && snapshot.StandingOf(peer) == Standing.Active
            && (!Policy.IsStrict || IsStrictInstance(peer, snapshot));
    }

    /// <summary>R25.4: only a strict instance of the same service admits a strict member, because any other member may have been admitted on weaker grounds.</summary>
    private static bool IsStrictInstance(NodeIdentity peer, SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.GetMetadata(peer).Offer.IsStrict && snapshot.IsOfOwnService(peer);

    private void Publish(Admission next, bool isWilling)
    {
        if (next != Present)
        {
            member.Life.Admit(next);
        }

        var mark =
            next == Admission.Admitted ? AdmissionMark.None
            : isWilling ? AdmissionMark.Willing
            : AdmissionMark.Waits;

        if (mark != member.Metadata.Traits.Mark)
        {
            member.Metadata.Traits = member.Metadata.Traits with { Mark = mark };
            member.Metadata.SayTraits();
        }
    }

    /// <summary>Returns null for a wait that ends by itself, because only time or a peer's decision is missing.</summary>
    private AdmissionText? ObstacleOf(Admission admission)
    {
        var lists = new SeedSurvey(member, member.Clock.After(SeedCensus.Patience)).Count();
        var endsByItself =
            Array.Exists(lists, list => list.IsMostlyMet && (IsPatient || list.IsMostlyWilling))
            || lists[0].Seeds.Any(seed => seed.Standing == SeedStanding.Unchecked)
            || (IsPatient && lists[0].IsUnopposed && Seeds.Others.Any(MayBeStarting))
            || Policy is { AloneAfter: not null, LeasesNeedAdmission: false };

        return endsByItself && reach.Misconfiguration is null
            ? null
            : AdmissionText.Of(admission, lists[0], reach, member);
    }

    /// <summary>On a slow machine, a process listens for seconds before it answers.</summary>
    private bool MayBeStarting(NodeIdentity seed) =>
        !member.IsActive(seed) && member.Judge.PortsOf(seed) == SeedPorts.Open;

    private void Explain(AdmissionText? obstacle)
    {
        if (obstacle?.Text == _obstacle)
        {
            return;
        }

        if (obstacle is not null)
        {
            Action<ILogger, string> write = obstacle.NeedsOperator ? Log.NotAdmitted : Log.NotAdmittedYet;
            write(member.Repeats, obstacle.Text);
        }

        _obstacle = obstacle?.Text;
        member.Notice(new Finding.Problem(SwimHintKind.NotAdmitted, "", _obstacle));
    }
}
