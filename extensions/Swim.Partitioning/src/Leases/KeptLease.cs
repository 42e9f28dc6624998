using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// The state of one lease, and what the <see cref="LeaseKeeper"/> knows about the lease. The object changes only under the keeper's lock. Other threads may
/// read the state, the summary, the status and the candidates, each of which is immutable.
/// </summary>
internal sealed class KeptLease(LeaseSettings settings, LeaseState<NodeIdentity> start)
{
    private volatile LeaseState<NodeIdentity> _state = start;
    private volatile LeaseSummary<NodeIdentity> _summary = new(
        Verdict<NodeIdentity>.NotJoined,
        isReported: false,
        isReleased: true,
        isOldest: false,
        isUnused: false
    );
    private volatile LeaseStatus _status = LeaseReasons.NotJoined;
    private volatile NodeIdentity[] _candidates = [];
    private volatile NodeIdentity[] _supporters = [];
    private long _reports;

    public event Action<LeaseStatus>? Changed;

    public event Action<Founding<NodeIdentity>>? Founded;

    public LeaseSettings Settings { get; set; } = settings;

    public LeaseId Id => Settings.Id;

    /// <inheritdoc cref="LeaseSettings.Reservation"/>
    public WitnessReservations Reservation { get; } = settings.Reservation;

    public LeaseState<NodeIdentity> State => _state;

    public LeaseSummary<NodeIdentity> Summary => _summary;

    public LeaseStatus Status => _status;

    public NodeIdentity[] Candidates => _candidates;

    public Census<NodeIdentity> Census { get; private set; } = new([], []);

    /// <summary>How many jobs have opened a <see cref="Lease"/> for this lease and have not closed it.</summary>
    public int Users { get; set; }

    /// <summary>The due time of this lease's entry in the keeper's timer queue.</summary>
    public AwakeTime DueAt { get; set; } = AwakeTime.Never;

    /// <summary>The renewal that this member grants again with each exchange of its holder; null if there is none.</summary>
    public ImplicitRenewal? Standing { get; set; }

    /// <summary>The link to the other member to which this member has promised the lease; null if there is none.</summary>
    public LeaseLink? Promised { get; set; }

    /// <summary>How this member has last obtained the lease. The value is set before the status reports the lease as held.</summary>
    public Succession Succession { get; private set; }

    /// <summary>How long this member has waited for the lease of a silent holder to expire; zero after a release or a visible crash.</summary>
    public TimeSpan ExpiryWait { get; private set; }

    /// <summary>This holder's predecessor, if that member has ended or fallen silent; null after a release. The value is set like <see cref="Succession"/>.</summary>
    public NodeIdentity? LostHolder { get; private set; }

    /// <summary>
    /// R22.16: the voters that have granted a renewal of this holder, including the holder, and are neither gone nor stopping. The list is empty unless the
    /// crash record counts a crash, because nothing else reads the list.
    /// </summary>
    public NodeIdentity[] Supporters => _supporters;

    /// <summary>
    /// R22.16: whether this holder repeats work after a crash, and no other voter has a copy of the crash report yet. With two voters the holder is a quorum by
    /// itself, so the report could otherwise be lost with the holder's process.
    /// </summary>
    public bool AwaitsCopy { get; private set; }

    /// <summary>Whether the lease has voters and a known holder. Its steps then read nothing about members that are neither voters nor candidates.</summary>
    public bool IsSettled =>
        (Summary.Verdict.IsHolds || Summary.Verdict.IsHeldBy) && LeaseProtocol.hasVoters(State);

    public long NextReport() => ++_reports;

    public void RaiseFounded(Founding<NodeIdentity> founding) => Founded?.Invoke(founding);

    /// <summary>Updates the candidates and the census from a view, and returns whether the candidates have changed.</summary>
    public bool See(LeaseMembers members)
    {
        var before = _candidates;
        _candidates = members.CandidatesOf(Settings);
        Census = members.Census.Of(Settings);
        return !_candidates.SequenceEqual(before);
    }

    /// <summary>Stores the outcome of a step, and raises <see cref="Changed"/> if the outcome concerns the jobs.</summary>
    /// <param name="members">The current view of the members, which supplies their names.</param>
    /// <param name="isNews">Whether to raise the event even if nothing has changed.</param>
    public void Apply(in LeaseOutcome<NodeIdentity> outcome, LeaseMembers members, bool isNews, AwakeTime now)
    {
        var before = _state;
        _state = outcome.State;
        var isSame = outcome.Summary.Equals(_summary);

        // R22.4: slow a test's clock while the lease is free, because long steps would hide that members claim one after the other.
        if (before.Pace.FreeSince is null && _state.Pace.FreeSince is not null)
        {
            members.TestHost?.SlowClock();
        }

        if (_state.Role.IsHolding && !before.Role.IsHolding)
        {
            Succession = Successions.After(before, _candidates);
            var silence = (now - before.Vote.Heard?.Value.Item2) ?? 0;
            var hasExpired = silence >= Settings.Times.LeaseTime;
            ExpiryWait = TimeSpan.FromTicks(hasExpired ? Math.Min(silence, Settings.Times.PromiseTime) : 0);
            LostHolder =
                hasExpired || Succession == Succession.Vacant ? before.Vote.Heard?.Value.Item1 : null;
        }

        var hasOtherBackup = UpdateBackup();

        if (isNews || !outcome.Summary.Verdict.Equals(_summary.Verdict))
        {
            _status = LeaseReasons.Of(outcome.Summary.Verdict, Settings, members);
        }

        _summary = isSame ? _summary : outcome.Summary;

        if (isNews || !isSame || hasOtherBackup || HasNewsOfRuns(before))
        {
            Changed?.Invoke(_status);
        }
    }

    /// <summary>Updates <see cref="Supporters"/> and <see cref="AwaitsCopy"/>, and returns whether either has changed.</summary>
    private bool UpdateBackup()
    {
        var (supporters, awaitedCopy) = (_supporters, AwaitsCopy);

        if (
            _state.Role is Role<NodeIdentity>.Holding { tenure.Peers: var peers }
            && _state.Progress?.Value is JobProgress { Crashes: { Count: > 0 } crashes }
        )
        {
            var staying = Array.FindAll(peers, IsStaying);
            _supporters = [.. staying.Where(peer => peer.Grant is not null).Select(peer => peer.Member)];
            AwaitsCopy = crashes.IsOpen && IsOnlyCopy(staying);
        }
        else
        {
            (_supporters, AwaitsCopy) = ([], false);
        }

        return awaitedCopy != AwaitsCopy || !supporters.SequenceEqual(_supporters);
    }

    private bool IsStaying(Peer<NodeIdentity> peer) =>
        _candidates.Contains(peer.Member) && LeaseProtocol.isStaying(_state, peer.Member);

    private bool IsOnlyCopy(Peer<NodeIdentity>[] staying)
    {
        var others = Array.FindAll(staying, peer => peer.Member != _state.Self);
        return others.Length > 0
            && !Array.Exists(others, peer =>
                ReferenceEquals(peer.Grant?.Value.Renewal.News.Progress, _state.Progress)
            );
    }

    /// <summary>
    /// Whether a step has brought news about a scheduled run. A report with only crashes does not count, because only a new holder reads the crashes.
    /// </summary>
    private bool HasNewsOfRuns(LeaseState<NodeIdentity> before) =>
        _state.Progress?.Value is JobProgress { Run: not null }
        && (!ReferenceEquals(before.Progress, _state.Progress) || HasWrittenOffOthers(before));

    private bool HasWrittenOffOthers(LeaseState<NodeIdentity> before) =>
        !ReferenceEquals(before.Electorate, _state.Electorate)
        || before.Roster.Ended.Length != _state.Roster.Ended.Length;
}
