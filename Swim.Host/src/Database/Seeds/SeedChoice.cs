using System.Net;

namespace Swim.Host;

/// <summary>The key of a member's own row. The key includes the machine, because a loopback address means another process on each machine.</summary>
internal sealed record SeedRegistration(string Cluster, IPEndPoint EndPoint, string Machine);

/// <summary>A row of the table of seeds, as it was read.</summary>
internal sealed record SeedRow(string Address, string Machine, bool IsExpired);

/// <summary>
/// Decides which rows of the table are the seeds of a member. It does no I/O.
/// <para>
/// Each member writes its row before it reads, so of any two members at least one sees the other. The very first member sees only itself, and would act alone
/// at once. It therefore keeps reading for a short time, in which instances that started with it can register.
/// </para>
/// <para>
/// After an outage of the database, the rows of a running cluster are expired or missing. So the table is trusted to be complete only when this member has
/// used it without a failure for the recovery time.
/// </para>
/// </summary>
/// <param name="recoveryTime">The longest time that a running member needs to renew its row after the database has returned.</param>
internal sealed class SeedChoice(TimeSpan recoveryTime)
{
    /// <summary>The time that instances which start together get to register.</summary>
    public static readonly TimeSpan StartSpread = TimeSpan.FromSeconds(1.5);

    private TimeSpan? _aloneSince;
    private TimeSpan? _usableSince;
    private bool _hasFailed;
    private bool _wasFirst;

    /// <summary>
    /// The error text if this member and an earlier instance on another machine both advertise loopback addresses, and so cannot reach each other; otherwise
    /// null.
    /// </summary>
    public string? Misconfiguration { get; private set; }

    /// <summary>The seeds that were chosen last; empty before the first choice.</summary>
    public IReadOnlyList<SeedAddress> Chosen { get; private set; } = [];

    /// <summary>Whether the table may lack running instances, because they have not yet had the time to renew their rows after an outage.</summary>
    public bool AwaitsRenewals { get; private set; }

    /// <summary>
    /// Whether this member must write its row as expired. A new member does so while it awaits renewals, because a second new member would mistake a valid
    /// row for the running cluster, and the two would not wait.
    /// </summary>
    public bool HidesOwnRow => AwaitsRenewals && Chosen.Count == 0;

    /// <summary>Whether the table has been usable for so long that all running members have renewed their rows.</summary>
    public bool HasRecovered(TimeSpan now) => now - _usableSince >= recoveryTime;

    /// <summary>Records that the database could not be used, which begins the recovery time again.</summary>
    public void Failed()
    {
        (_hasFailed, AwaitsRenewals) = (true, true);
        (_aloneSince, _usableSince) = (null, null);
    }

    /// <summary>Looks for the signs of an outage in the rows that a new member has read before its first write.</summary>
    public void Preview(SeedRegistration own, IReadOnlyList<SeedRow> rows) =>
        AwaitsRenewals = MayLackInstances(own, rows, SeedsIn(own, rows));

    /// <summary>Returns the seeds, which include this member; null if it is too early to conclude that no other instance exists.</summary>
    /// <param name="own">The row that this member has just written.</param>
    /// <param name="rows">The rows that this member has read after that write.</param>
    /// <param name="now">The current time, measured from any fixed start.</param>
    /// <exception cref="InvalidOperationException">The rows lack this member's own, so they may lack those of the others too.</exception>
    public List<SeedAddress>? Choose(SeedRegistration own, IReadOnlyList<SeedRow> rows, TimeSpan now)
    {
        var wasHidden = HidesOwnRow;

        if (!rows.Any(row => IsOwn(row, own) && (wasHidden || !row.IsExpired)))
        {
            throw new InvalidOperationException(
                $"This member cannot read back the row that it has just written for the cluster '{own.Cluster}' and the machine '{own.Machine}'. The table's character set must hold both names, and reads must not go to a replica."
            );
        }

        var seeds = SeedsIn(own, rows);
        _usableSince ??= now;
        AwaitsRenewals = !HasRecovered(now) && MayLackInstances(own, rows, seeds);

        // A member that has hidden its row first writes a valid one, so that the others can see the member.
        if (AwaitsRenewals || wasHidden)
        {
            _aloneSince = null;
            return null;
        }

        _aloneSince ??= now;

        if (Chosen.Count == 0 && seeds.Count == 1 && now - _aloneSince < StartSpread)
        {
            return null;
        }

        var otherMachine = OtherMachineOnLoopback(own, rows);
        _wasFirst |= otherMachine is null;
        Misconfiguration = _wasFirst
            ? null
            : $"The table of seeds lists an instance on the machine {otherMachine}, but both advertise a loopback address, which reaches no other machine. Set Bind to :7946 at all instances, or give each machine its own ClusterName.";
        Chosen = seeds;
        return seeds;
    }

    // MySQL and SQL Server ignore case when they match a row, and so may keep an earlier spelling of the machine's name.
    private static bool IsOwn(SeedRow row, SeedRegistration own) =>
        row.Address == own.EndPoint.ToString()
        && row.Machine.Equals(own.Machine, StringComparison.OrdinalIgnoreCase);

    private static bool IsOnLoopback(SeedAddress seed) => IPAddress.IsLoopback(seed.Literal!.Address);

    private static List<SeedAddress> SeedsIn(SeedRegistration own, IReadOnlyList<SeedRow> rows)
    {
        var self = SeedAddress.Parse(own.EndPoint.ToString());
        var others =
            from row in rows
            let seed = row.IsExpired ? null : Parse(row.Address)
            where
                seed is not null
                && (!IsOnLoopback(seed) || (IsOnLoopback(self) && row.Machine == own.Machine))
            select seed;
        return [.. others.Prepend(self).Distinct()];
    }

    private static string? OtherMachineOnLoopback(SeedRegistration own, IReadOnlyList<SeedRow> rows) =>
        IPAddress.IsLoopback(own.EndPoint.Address)
            ? rows.Where(row =>
                    !row.IsExpired
                    && row.Machine != own.Machine
                    && Parse(row.Address) is { } seed
                    && IsOnLoopback(seed)
                )
                .Select(row => row.Machine)
                .Min(StringComparer.Ordinal)
            : null;

    /// <summary>Parses the address of a row; null if it is invalid. A host name counts as invalid, so that the table cannot cause DNS lookups.</summary>
    private static SeedAddress? Parse(string address) =>
        SeedAddress.TryParse(address, out var seed) && seed.Literal is not null ? seed : null;

    /// <summary>
    /// Whether an outage may be the reason why a new member finds no other instance, or why a former seed is missing. The expired row of this member's own
    /// address and machine is no such sign, because its process has ended.
    /// </summary>
    private bool MayLackInstances(
        SeedRegistration own,
        IReadOnlyList<SeedRow> rows,
        List<SeedAddress> seeds
    ) =>
        Chosen.Count == 0
            ? seeds.Count == 1 && (_hasFailed || rows.Any(row => row.IsExpired && !IsOwn(row, own)))
            : _hasFailed && Chosen.Except(seeds).Any();
}
