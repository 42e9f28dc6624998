using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R24.7: decides which leases this member reserves at the witness, and which leases it may claim. A reservation is an entry in the member's row that
/// says that the member may hold or claim a lease.
/// <para>
/// Members that cannot reach each other achieve mutual exclusion through the table alone, as in Lamport's one-bit algorithm. A member stores its
/// reservation first and reads afterwards, so of two members at least one sees the other's reservation. If both do, the younger member withdraws its
/// reservation. A member whose side of a partition has had a holder keeps its reservation, and needs no further read. Any member but the holder can
/// safely withdraw.
/// </para>
/// </summary>
internal sealed class LeaseReservations(IExtensionEffects effects, FounderInquiries inquiries)
{
    private readonly MemberWitness _witness = MemberWitness.Of(effects.Member);
    private readonly Dictionary<KeptLease, Reservation> _reservations = [];

    // The reservations that are no longer needed, each with the time at which it is removed.
    private readonly Dictionary<KeptLease, AwakeTime> _lingering = [];
    private long _version;
    private bool _isPublishPending;

    /// <summary>Returns what the witness shows about a lease, as input for the lease's next step.</summary>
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
            // The reservation stays until the lease is released, because a run may still be ending here, and a successor may not have been told yet.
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

    /// <summary>Removes the withdrawn reservations whose linger time has passed.</summary>
    public void Tick()
    {
        foreach (var (lease, until) in _lingering)
        {
            WithdrawAt(lease, until);
        }
    }

    /// <summary>
    /// Whether this member knows the voters of a lease, and cannot claim without processes that the witness shows to be running. Its reservation would
    /// block those processes, which may be the majority in a partition. A member that waits only for another reservation keeps its own, because both
    /// members would otherwise give way to each other again and again.
    /// </summary>
    private static bool IsHeldUp(KeptLease lease) =>
        lease is { State.Electorate: not null, Summary: { Verdict.IsVotersCutOff: true, IsReleased: true } };

    /// <summary>
    /// Whether this member is a voter of the lease. Only a voter keeps a reservation that is in use regardless of other reservations. Any other
    /// member leaves the claim to the voters of its side. Those voters may be waiting for an older process, which would in turn wait for this
    /// member's reservation.
    /// </summary>
    private static bool IsVoter(KeptLease lease) => LeaseProtocol.isVoter(lease.State, lease.State.Self);

    /// <summary>
    /// Whether this member is likely to claim the lease, and so should reserve it. The reservation of any other member would block the oldest member
    /// of the same side, for as long as the oldest member lacks the reserving member's metadata.
    /// </summary>
    private static bool IsAboutToClaim(KeptLease lease) =>
        lease.State.Jobs > 0
        && lease.Summary is { Verdict.IsNotJoined: false } summary
        && (summary.IsOldest || summary.Verdict.IsAwaitsWitness);

    /// <summary>
    /// Updates and returns whether a reservation is in use, which means that this member has held the lease or heard its holder since the reservation
    /// was stored. A promise to a holder is not enough, because the promise can outlast the holder and the holder's reservation. Only a renewal of
    /// the lease that arrives after this reservation was stored shows that the table always had a reservation of this side.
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

            // Without further reads of the table, this member would never learn that it must withdraw its reservation.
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

    /// <summary>
    /// Withdraws a reservation, but not before the linger time has passed since the holder was last heard. A successor can then claim under the
    /// former holder's reservation, and need not wait for the database.
    /// </summary>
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

    /// <summary>Schedules one write of all reservations, so that thousands of leases that change at once share one statement.</summary>
    private void PublishSoon()
    {
        if (!_isPublishPending)
        {
            _isPublishPending = true;
            effects.Post(Publish);
        }
    }

    private void Publish()
    {
        _isPublishPending = false;
        var all = _reservations.Keys.Aggregate(WitnessReservations.None, (reservations, lease) =>
            reservations.With(lease.Reservation)
        );
        _witness.Store(new OwnReservations(all, ++_version));
    }

    private sealed class Reservation(long version)
    {
        /// <summary>The first version of this member's reservations that includes this reservation.</summary>
        public long Version => version;

        /// <summary>When a step of the lease first found that the reservation is stored in the table.</summary>
        public AwakeTime? StoredAt { get; set; }

        /// <summary>Whether this member has held the lease or heard its holder while the table had the reservation.</summary>
        public bool IsInUse { get; set; }
    }
}
