namespace Swim.FaultSimulation;

/// <summary>
/// The random seeds that every test run plays for one feature. Their single faults go through <see cref="Kinds"/> in turn, because random draws
/// repeat the common kinds and miss the rare ones. Each feature begins at another kind, just before those that matter most to it.
/// </summary>
/// <param name="Count">How many seeds each <see cref="RunKind"/> gets.</param>
/// <param name="FirstKind">The kind of the first single fault.</param>
internal sealed record FixedSeeds(int Count, FaultKind FirstKind)
{
    public static readonly FixedSeeds State = new(35, Disturbances.SlowLink);
    public static readonly FixedSeeds Messages = new(30, ProcessFaults.Stop);
    public static readonly FixedSeeds Membership = new(10, TransportFaults.ReusedAddress)
    {
        HasAliases = true,
    };
    public static readonly FixedSeeds Jobs = new(40, DatabaseFaults.Down) { HasAliases = true };
    public static readonly FixedSeeds StrictJobs = new(12, ProcessFaults.LostMachine);
    public static readonly FixedSeeds Workers = new(4, ProcessFaults.Crash);
    public static readonly FixedSeeds StrictWorkers = new(2, TransportFaults.RejectingFirewall);
    public static readonly FixedSeeds Caches = new(25, ProcessFaults.Tool) { HasAliases = true };
    public static readonly FixedSeeds OwnCaches = new(5, LinkFaults.OneWay);
    public static readonly FixedSeeds StrictCaches = new(8, TransportFaults.NoChannels);
    public static readonly FixedSeeds Hubs = new(25, ProcessFaults.ScaleIn);
    public static readonly FixedSeeds Presence = new(22, ProcessFaults.Restart);
    public static readonly FixedSeeds Limits = new(18, ProcessFaults.Deployment);
    public static readonly FixedSeeds KeyRings = new(25, LinkFaults.Partition);
    public static readonly FixedSeeds AllFeatures = new(2, MachineFaults.StarvedPool);

    // The first random seeds whose run has a single fault, one for each of the <see cref="Kinds"/>. The seeds in between have only starts and stops.
    private static readonly List<int> SeedsInTurn =
    [
        .. Enumerable
            .Range(1, int.MaxValue)
            .Where(seed => Scenario.Of(RunKind.SingleFault, seed) is { IsOrdinaryDay: false })
            .Take(Kinds.Count),
    ];

    /// <summary>Whether a fifth of the runs name second addresses as seeds, and another fifth a virtual address.</summary>
    public bool HasAliases { get; init; }

    /// <summary>The kinds of fault that a run can have alone.</summary>
    public static List<FaultKind> Kinds => [.. FaultKind.All, .. Disturbances.All];

    public static IEnumerable<FixedSeeds> All =>
        typeof(FixedSeeds).GetFields().Select(one => (FixedSeeds)one.GetValue(null)!);

    /// <summary>
    /// Returns the scenario of a random seed. The first seeds with a single fault go through the kinds in turn. Later seeds have the same faults for
    /// every feature.
    /// </summary>
    public Scenario ScenarioOf(RunKind kind, int randomSeed)
    {
        var scenario = Scenario.Of(kind, randomSeed) with
        {
            SeedKind = (HasAliases ? randomSeed % 5 : 0) switch
            {
                3 => SeedKind.SecondAddresses,
                4 => SeedKind.VirtualAddress,
                _ => SeedKind.AdvertisedAddresses,
            },
        };
        var turn = kind == RunKind.SingleFault ? SeedsInTurn.IndexOf(randomSeed) : -1;
        return turn < 0
            ? scenario
            : scenario.WithOnly(Kinds[(Kinds.IndexOf(FirstKind) + turn) % Kinds.Count]);
    }
}
