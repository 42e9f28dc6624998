using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R24.7: decides which leases this member reserves at the witness, and which it may claim.
/// <para>
/// Members that cannot reach each other exclude each other through the table alone, as in Lamport's one-bit algorithm. A member stores its
/// reservation first and reads afterwards, so of two members at least one sees the other's reservation. If both do, the younger one withdraws. A member
/// whose side has had a holder keeps its reservation, and needs no further read. Any member but the holder can safely withdraw.
/// </para>
/// </summary>
internal sealed class LeaseReservations(IExtensionEffects effects, FounderInquiries inquiries)
{
    private readonly MemberWitness _witness = MemberWitness.Of(effects.Member);
    private readonly Dictionary<KeptLease, Reservation> _reservations = [];

    // The reservations that are no longer needed, each with the time at which it goes.
    private readonly Dictionary<KeptLease, AwakeTime> _lingering = [];
    private long _version;
    private bool _hasNews;

    /// <summary>What the witness says about a lease, for its next step.</summary>
    public Rows<NodeIdentity> RowsOf(KeptLease lease, LeaseMembers members)
    {
        var rivals = members.Rivals;
        var reservation = _reservations.GetValueOrDefault(lease);
        var outOfReach = rivals.RunningFor(lease);

        if (!_witness.IsPresent || members.HasWitnessFailed || reservation is { IsInUse: true })
        {
            return new(outOfReach, isAdmitted: true, reserving: []);
        }

        var reserving = rivals.Reserving(lease);
        var isAdmitted = reservation?.Version <= rivals.ReadAfterVersion && reserving.Length == 0;
        return new(outOfReach, isAdmitted, [.. from row in reserving where row.IsRenewed select row.Process]);
    }

    /// <summary>Sets or withdraws the reservation of a lease after its step.</summary>
    public void Review(KeptLease lease, LeaseMembers members)
    {
        if (!_witness.IsPresent)
        {
            return;
        }

        var reservation = _reservations.GetValueOrDefault(lease);
        _lingering.Remove(lease);

        if (lease.Users == 0 || !lease.Candidates.Contains(lease.State.Self))
        {
            // A run may still be ending here, and a successor may not have been told yet.
            if (lease.Summary.IsReleased)
            {
                Withdraw(lease);
            }
        }
        else if (IsHeldUp(lease))
        {
            Withdraw(lease);
        }
        else if (reservation is null || !NoteUse(reservation, lease, members) || !IsVoter(lease))
        {
            Decide(lease, reservation, members);
        }
    }

    /// <summary>Withdraws the reservations that have lingered long enough.</summary>
    public void Tick()
    {
        foreach (var (lease, until) in _lingering)
        {
            WithdrawAt(lease, until);
        }
    }

    /// <summary>
    /// Whether a member knows a lease, and waits for processes that the witness shows to be running. Its reservation would hold up those processes,
    /// which may be the majority in a partition.
    /// </summary>
    private static bool IsHeldUp(KeptLease lease) =>
        lease is { State.Electorate: not null, Summary: { Verdict.IsVotersCutOff: true, IsReleased: true } };

    /// <summary>
    /// Only a voter keeps a reservation in use whatever others reserve. Any other member leaves the claim to the voters of its side. Those may be
    /// waiting for an older process, which would in turn wait for this member's reservation.
    /// </summary>
    private static bool IsVoter(KeptLease lease) => LeaseProtocol.isVoter(lease.State, lease.State.Self);

    /// <summary>
    /// Only a member that is likely to claim sets a reservation. The reservation of any other would hold up the oldest member of its own side while that one
    /// lacks its metadata.
    /// </summary>
    private static bool IsAboutToClaim(KeptLease lease) =>
        lease.State.Jobs > 0
        && lease.Summary is { Verdict.IsNotJoined: false } summary
        && (summary.IsOldest || summary.Verdict.IsAwaitsWitness);

    /// <summary>
    /// Returns whether a reservation is in use. A promise alone does not show that, because it can outlast the holder and the holder's reservation. Only a
    /// renewal that arrives after this reservation was stored shows that the table was never without a reservation of this side.
    /// </summary>
    private bool NoteUse(Reservation reservation, KeptLease lease, LeaseMembers members)
    {
        if (!reservation.IsInUse && reservation.Version <= members.StoredReservationsVersion)
        {
            reservation.StoredAt ??= effects.AwakeNow;
            reservation.IsInUse =
                lease.State.Role.IsHolding || lease.State.Vote.Heard?.Value.Item2 > reservation.StoredAt;
        }

        return reservation.IsInUse;
    }

    private void Decide(KeptLease lease, Reservation? reservation, LeaseMembers members)
    {
        if (lease.State.Role.IsHolding || lease.Summary.Verdict.IsHeldBy)
        {
            Set(lease);
        }
        else if (IsAboutToClaim(lease) && !members.Rivals.IsReservedByOlder(lease))
        {
            Set(lease);

            // Without further reads, it would never learn that it must withdraw.
            if (reservation is null || lease.State.Role.IsPolling)
            {
                inquiries.AskWhoRuns();
            }
        }
        else if (lease.Summary.IsReleased)
        {
            Withdraw(lease);
        }
    }

    private void Set(KeptLease lease)
    {
        if (!_reservations.ContainsKey(lease))
        {
            _reservations[lease] = new Reservation(_version + 1);
            PublishSoon();
        }
    }

    /// <summary>The reservation of a former holder lingers, because a successor claims by it and need not wait for the database.</summary>
    private void Withdraw(KeptLease lease)
    {
        if (_reservations.ContainsKey(lease))
        {
            var heardAt = lease.State.Vote.Heard?.Value.Item2 ?? AwakeTime.LongAgo;
            WithdrawAt(lease, _lingering[lease] = heardAt + Rivals.ReservationLingerTime);
        }
    }

    private void WithdrawAt(KeptLease lease, AwakeTime until)
    {
        if (effects.AwakeNow < until)
        {
            effects.WakeAt(until);
            return;
        }

        _lingering.Remove(lease);
        _reservations.Remove(lease);
        PublishSoon();
    }

    /// <summary>Thousands of leases may change at once, and share one statement.</summary>
    private void PublishSoon()
    {
        if (!_hasNews)
        {
            _hasNews = true;
            effects.Post(Publish);
        }
    }

    private void Publish()
    {
        _hasNews = false;
        var all = _reservations.Keys.Aggregate(
            WitnessReservations.None,
            (reservations, lease) => reservations.With(lease.Reservation)
        );
        _witness.Store(new OwnReservations(all, ++_version));
    }

    private sealed class Reservation(long version)
    {
        /// <summary>The first version of this member's reservations that has it.</summary>
        public long Version => version;

        /// <summary>When a step first found that the table has it.</summary>
        public AwakeTime? StoredAt { get; set; }

        /// <summary>Whether this member has held the lease or heard its holder while the table had the reservation.</summary>
        public bool IsInUse { get; set; }
    }
}
