using System.Runtime.InteropServices;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The facts about the members in one membership view, shared by all leases. A new object is made after a change, and not for each step.</summary>
internal sealed class LeaseMembers
{
    private readonly IMemberContext _member;
    private readonly MemberView _view;
    private readonly LeaseLists _lists;
    private readonly MemberWitness _witness;
    private readonly ProcessEnds _ends;
    private readonly RivalRows _rivals;
    private readonly WitnessVotes _votes;
    private readonly Surroundings<NodeIdentity> _withoutLost;
    private readonly Dictionary<string, (NodeIdentity Identity, MemberMetadata Metadata)[]> _byFilter = [];
    private readonly List<NodeIdentity> _withJob = [];
    private NodeIdentity[] _lastCandidates = [];

    // The facts are cached, because a step must see the same facts throughout, and all leases must take a step when a fact changes.
    private Dictionary<NodeIdentity, Facts> _facts = [];

    // The earlier view's facts are kept, because membership forgets the offer of a process when another process takes its address.
    private readonly Dictionary<NodeIdentity, Facts> _earlierFacts;

    public LeaseMembers(IMemberContext member, MemberView view, LeaseLists lists, LeaseMembers? earlier)
    {
        _member = member;
        _ends = ProcessEnds.Of(member);
        _earlierFacts = earlier?._facts ?? [];
        _view = view;
        _lists = lists;
        _witness = MemberWitness.Of(member);
        _votes = _witness.Votes;
        Snapshot = view.Snapshot!;
        Census = new InstanceCensus(member, view, lists);
        _rivals = new RivalRows(_witness, view);
        Rivals = _rivals.Read();
        StoredReservationsVersion = _witness.StoredVersion;
        var self = Snapshot.Identity;

        // R24.2: a strict holder keeps the vote on its list while its witness fails, because no successor could put it back.
        var openVote = _votes.HasFailed && !_ends.IsStrict ? null : _votes.Open;
        NodeIdentity[] strangers = [.. Snapshot.Members.Select(other => other.Identity).Where(LacksMetadata)];
        var unmet = view.Seeds.FindUnmet(Snapshot, _ends.IsStrict);
        Surroundings = Create(() => MayBeUnheard(countsLost: true), FactsOf);
        _withoutLost = Create(() => MayBeUnheard(countsLost: false), FactsWithoutLost);

        Surroundings<NodeIdentity> Create(Func<bool> mayBeUnheard, Func<NodeIdentity, Facts> factsOf) =>
            new(
                self,
                _ends.IsStrict,
                hasJoined: !view.IsSeeking,
                mayBeUnheard,
                isAlone: Snapshot.Members.Count == 0,
                isCallingRoll: view.IsCallingRoll,
                strangers,
                hasOlderStranger: Array.Exists(strangers, other => other.Generation < self.Generation),
                openVote is { } witnessVote ? new(witnessVote) : null,
                _votes.Won,
                _rivals.IsUndecided,
                unmet,
                factsOf
            );
    }

    public MemberView View => _view;

    public SwimSnapshot<NodeIdentity> Snapshot { get; }

    public InstanceCensus Census { get; }

    public ITestHost? TestHost => _member.TestHost;

    public Surroundings<NodeIdentity> Surroundings { get; }

    public RivalRead Rivals { get; }

    /// <inheritdoc cref="MemberWitness.StoredVersion"/>
    public long StoredReservationsVersion { get; }

    public bool HasWitnessFailed => _votes.HasFailed;

    /// <summary>
    /// Whether the witness's data or the evidence about a process differs from what this object has read. That can happen without a change of the view.
    /// </summary>
    public bool IsOutdated =>
        _votes != _witness.Votes
        || StoredReservationsVersion != _witness.StoredVersion
        || !_rivals.Read().IsSameAs(Rivals)
        || _rivals.IsUndecided != Surroundings.IsWitnessUndecided
        || Census.IsOutdated
        || HasOtherFactsThan(_facts);

    /// <summary>
    /// Returns whether a lease with a holder would read the same facts here as in the earlier object, apart from its candidates. Such a lease
    /// then takes no step, so this object continues to watch the processes that the earlier object has watched.
    /// </summary>
    public bool TryContinue(LeaseMembers earlier)
    {
        if (
            Surroundings.Self != earlier.Surroundings.Self
            || Surroundings.HasJoined != earlier.Surroundings.HasJoined
            || _votes != earlier._votes
            || StoredReservationsVersion != earlier.StoredReservationsVersion
            || !Rivals.IsSameAs(earlier.Rivals)
            || HasOtherFactsThan(earlier._facts)
        )
        {
            return false;
        }

        _facts = earlier._facts;
        return true;
    }

    /// <summary>R22.17: returns the surroundings of a lease. For a lease that waits for evidence, a lost process counts as removed.</summary>
    public Surroundings<NodeIdentity> SurroundingsOf(LeaseSettings lease) =>
        lease.WaitsForEvidence ? _withoutLost : Surroundings;

    /// <summary>The active members that have the job and match its filter, the oldest first. Most leases share one array.</summary>
    public NodeIdentity[] CandidatesOf(LeaseSettings lease)
    {
        if (!_byFilter.TryGetValue(lease.FilterKey, out var chosen))
        {
            chosen = Choose(lease.Filter);
            _byFilter[lease.FilterKey] = chosen;
        }

        _withJob.Clear();

        foreach (var member in chosen)
        {
            if (HasJob(member, lease))
            {
                _withJob.Add(member.Identity);
            }
        }

        var isSame = CollectionsMarshal.AsSpan(_withJob).SequenceEqual(_lastCandidates);
        return _lastCandidates = isSame ? _lastCandidates : [.. _withJob];
    }

    private bool HasJob((NodeIdentity Identity, MemberMetadata Metadata) member, LeaseSettings lease) =>
        (member.Identity == Surroundings.Self || _lists.MayHave(member.Identity, lease.Id))
        && (
            lease.Tag is null
            || member.Metadata.Tags.GetValueOrDefault(lease.Tag) is null or LeaseSettings.TagValue
        );

    private (NodeIdentity Identity, MemberMetadata Metadata)[] Choose(MemberFilter filter) =>
        [
            .. from member in new MemberChoice(filter).From(Snapshot)
            orderby Snapshot.RankOf(member.Identity)
            select (member.Identity, Snapshot.GetMetadata(member.Identity)),
        ];

    /// <summary>
    /// Whether other members may be running that do not hear this member. For a test host that is also true until it knows the jobs of all other hosts of its
    /// test cluster, because a busy machine can outlast the short <c>SettleTime</c> of tests. Of two hosts that begin a lease, the later then always knows of
    /// the earlier.
    /// </summary>
    private bool MayBeUnheard(bool countsLost) =>
        !_view.Permit.MayFoundLease
        || (_view.MayBeUnheard && (countsLost || !AreAllSilentLost))
        || _member.TestHost?.KnowsAllHosts(Snapshot) == false;

    private bool AreAllSilentLost =>
        Snapshot.Members.Count == 0 && _view.Silences.Count > 0 && _view.Silences.Keys.All(IsAccountedFor);

    /// <summary>R22.17: whether the seeds list a silent member, which may have succeeded the lost voters without this member learning of it.</summary>
    private bool HasSilentSeed =>
        Array.Exists(_view.Seeds.Present, seed =>
            Snapshot.TryGetMember(seed, out var record)
            && !record.IsActive
            && !IsAccountedFor(record.Identity)
        );

    private bool IsAccountedFor(NodeIdentity process) =>
        (FactsOf(process) & (Facts.Lost | Facts.Removed | Facts.Ended | Facts.Left)) != 0;

    private Facts FactsWithoutLost(NodeIdentity process) =>
        FactsOf(process) is var facts && facts.HasFlag(Facts.Lost) && !HasSilentSeed
            ? facts | Facts.Removed
            : facts;

    private bool HasOtherFactsThan(Dictionary<NodeIdentity, Facts> facts) =>
        facts.Any(known => Read(known.Key) != known.Value);

    private bool IsSuspected(NodeIdentity process) =>
        Snapshot.TryGetMember(process, out var record)
        && record.Identity == process
        && record.Status == MemberStatus.Suspect;

    private bool LacksMetadata(NodeIdentity member) => Snapshot.GetMetadata(member).InstanceId == Guid.Empty;

    private Facts FactsOf(NodeIdentity process)
    {
        if (!_facts.TryGetValue(process, out var facts))
        {
            facts = Read(process);
            _facts[process] = facts;
        }

        return facts;
    }

    private Facts Read(NodeIdentity process)
    {
        var state = _member.StateOf(process) with { Standing = Snapshot.StandingOf(process) };
        var metadata = Snapshot.GetMetadata(process);
        return If(state.Standing == Standing.Active, Facts.Active)
            | If(state.Standing == Standing.Left, Facts.Left)
            | If(state.Standing == Standing.Replaced, Facts.Superseded)
            | If(_ends.IsRemoved(process), Facts.Removed)
            | If(_ends.IsLost(process, _view), Facts.Lost)
            | If(LacksMetadata(process), Facts.LacksMetadata)
            | If(_ends.HasEnded(process, state) || Census.HasEndedAtStart(process), Facts.Ended)
            | If(state.IsHeard || _ends.IsRunning(process), Facts.Heard)
            | If(state.Fate == Fate.Rejected, Facts.Rejected)
            | If(MemberWitness.IsUsedBy(metadata), Facts.HasWitness)
            | If(_witness.Rows.GetValueOrDefault(process) is { IsRenewed: true }, Facts.RenewsRow)
            | If(metadata.Offer.IsStrict, Facts.Strict)
            | If(IsSuspected(process), Facts.Suspected)
            | If(process.Generation < Snapshot.Identity.Generation, Facts.Older)
            | If(_view.Silences.ContainsKey(process), Facts.Watched)
            | If(_rivals.MayBeHeir(process), Facts.MayBeHeir)
            | If(_ends.IsRefuted(process), Facts.Refuted)
            | (_earlierFacts.GetValueOrDefault(process) & Facts.Strict);

        static Facts If(bool holds, Facts fact) => holds ? fact : Facts.None;
    }
}
