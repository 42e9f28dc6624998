namespace Swim.Host;

/// <summary>What a member that is not admitted knows of one listed seed. The group is the member with its active peers.</summary>
internal enum SeedStanding
{
    /// <summary>The seed is this member, or a peer that is willing to found a cluster.</summary>
    Willing,

    /// <summary>The seed is a peer that waits for seeds of its own.</summary>
    Waiting,

    /// <summary>Evidence shows that no instance runs at the seed.</summary>
    Vacant,

    /// <summary>The seed's ports are closed, or its name does not exist, but that does not count as evidence, or not yet.</summary>
    SeemsVacant,
    Unchecked,
    Silent,

    /// <summary>The seed's name has no addresses, or its provider has failed or lists nobody.</summary>
    Unknown,

    /// <summary>Each request returns to this member, as from a load balancer that may hide other instances.</summary>
    LeadsBack,

    /// <summary>A process runs at the seed, and has another key or cluster name.</summary>
    Refusing,
    Firewalled,
}

internal sealed record ListedSeed(string Name, SeedStanding Standing)
{
    /// <summary>Whether the members file says that the seed had left.</summary>
    public bool IsLeaver { get; init; }
}

/// <summary>R17.12: counts the seeds of one list, to decide whether the group may found a cluster.</summary>
/// <param name="seeds">The listed seeds, which may include the member itself.</param>
/// <param name="listsSelf">Whether they do.</param>
/// <param name="isFixed">Whether each seed has its own entry in the settings, so that new instances cannot add to the list.</param>
internal sealed class SeedCensus(ListedSeed[] seeds, bool listsSelf, bool isFixed)
{
    /// <summary>
    /// How long after its start a member waits before several closed ports count, because some networks reject the first packets of a new pod. A former
    /// member waits as long for silent seeds before it serves.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public IReadOnlyList<ListedSeed> Seeds => seeds;

    /// <summary>Whether the group has a seed, and more than half of the seeds that may be running, and no seed's answer forbids founding.</summary>
    public bool IsMostlyMet => AreMost(SeedStanding.Waiting) && !IsOpposed;

    /// <summary>Whether that also holds without the peers that wait themselves. A seed that waits for a silent cluster is no ground for founding.</summary>
    public bool IsMostlyWilling => AreMost(SeedStanding.Willing) || HasAllButLeavers;

    /// <summary>Whether the group has two seeds, and all others have been checked and do not turn it away.</summary>
    public bool MayServe => seeds.Count(seed => seed.Standing <= SeedStanding.Waiting) > 1 && IsUnopposed;

    /// <summary>Whether all seeds have been checked, and none turns the group away.</summary>
    public bool IsUnopposed =>
        !Has(SeedStanding.Unchecked) && !Has(SeedStanding.Refusing) && !Has(SeedStanding.Firewalled);

    /// <summary>
    /// A refusal shows that something runs at a seed, so no majority outweighs it. A firewall's rejection shows less, so it only keeps new instances from
    /// outnumbering the old ones in a list that grows.
    /// </summary>
    private bool IsOpposed => Has(SeedStanding.Refusing) || (Has(SeedStanding.Firewalled) && !isFixed);

    /// <summary>A peer that has not seen the leaves never becomes willing. It must not hold up the last member that ran, if no other seed may be running.</summary>
    private bool HasAllButLeavers =>
        listsSelf
        && Array.Exists(seeds, seed => seed is { IsLeaver: true, Standing: SeedStanding.Vacant })
        && Array.TrueForAll(seeds, seed => seed.Standing <= SeedStanding.Vacant);

    private bool Has(SeedStanding standing) => Array.Exists(seeds, seed => seed.Standing == standing);

    /// <summary>A member that is not listed counts on both sides, so that members which list only each other reach the same majority.</summary>
    private bool AreMost(SeedStanding highest)
    {
        var own = listsSelf ? 0 : 1;
        var met = seeds.Count(seed => seed.Standing <= highest);
        return met > 0 && 2 * (met + own) > seeds.Count(seed => seed.Standing != SeedStanding.Vacant) + own;
    }
}
