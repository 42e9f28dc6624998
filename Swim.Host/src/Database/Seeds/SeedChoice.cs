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
/// at once. It therefore keeps reading for a short time, in which instances that started with it can register. After an outage of the database, the rows of a
/// running cluster are expired or missing, so the member then waits until all members have had time to renew their rows.
/// </para>
/// </summary>
internal sealed class SeedChoice(TimeSpan renewPeriod)
{
    /// <summary>The time that instances which start together get to register.</summary>
    public static readonly TimeSpan StartSpread = TimeSpan.FromSeconds(1.5);

    private TimeSpan? _aloneSince;
    private bool _hasFailed;
    private bool _hasChosen;
    private bool _wasFirst;

    /// <summary>
    /// The error text if this member and an earlier instance on another machine both advertise loopback addresses, and so cannot reach each other; otherwise
    /// null.
    /// </summary>
    public string? Misconfiguration { get; private set; }

    /// <summary>Records that the database could not be used, so that the member waits longer before it concludes that it is alone.</summary>
    public void Failed()
    {
        _hasFailed = true;
        _aloneSince = null;
    }

    /// <summary>Returns the seeds, which include this member; null if it is too early to conclude that no other instance exists.</summary>
    /// <param name="own">The row that this member has just written.</param>
    /// <param name="rows">The rows that this member has read after that write.</param>
    /// <param name="now">The current time, measured from any fixed start.</param>
    public List<SeedAddress>? Choose(SeedRegistration own, IReadOnlyList<SeedRow> rows, TimeSpan now)
    {
        var isOnLoopback = IPAddress.IsLoopback(own.EndPoint.Address);
        List<SeedAddress> seeds = [SeedAddress.Parse(own.EndPoint.ToString())];
        string? otherMachine = null;

        foreach (var row in rows.Where(row => !row.IsExpired))
        {
            if (Parse(row.Address) is not { Literal.Address: var address } seed)
            {
                continue;
            }

            if (!IPAddress.IsLoopback(address) || (isOnLoopback && row.Machine == own.Machine))
            {
                seeds.Add(seed);
            }
            else if (isOnLoopback)
            {
                otherMachine = new[] { otherMachine, row.Machine }.Min(StringComparer.Ordinal);
            }
        }

        seeds = [.. seeds.Distinct()];

        if (!_hasChosen && seeds.Count == 1 && !HasWaited(rows, now))
        {
            return null;
        }

        _hasChosen = true;
        _wasFirst |= otherMachine is null;
        Misconfiguration = _wasFirst
            ? null
            : $"The table of seeds lists an instance on the machine {otherMachine}, but both advertise a loopback address, which reaches no other machine. Set Bind to :7946 at all instances, or give each machine its own ClusterName.";
        return seeds;
    }

    /// <summary>Parses the address of a row; null if it is invalid. A host name counts as invalid, so that the table cannot cause DNS lookups.</summary>
    private static SeedAddress? Parse(string address)
    {
        try
        {
            return SeedAddress.Parse(address) is { Literal: not null } seed ? seed : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private bool HasWaited(IReadOnlyList<SeedRow> rows, TimeSpan now)
    {
        _aloneSince ??= now;
        var mayFollowOutage = _hasFailed || rows.Any(row => row.IsExpired);
        return now - _aloneSince >= (mayFollowOutage ? renewPeriod + StartSpread : StartSpread);
    }
}
