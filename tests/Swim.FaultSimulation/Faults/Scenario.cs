namespace Swim.FaultSimulation;

/// <summary>One fault of a scenario. It has its own random seed, so it makes the same choices when other faults are left out.</summary>
/// <param name="Number">The place of the fault in the whole scenario, from 1.</param>
/// <param name="Kind">What happens.</param>
/// <param name="At">When the fault begins, in seconds.</param>
/// <param name="Seconds">How long the fault lasts.</param>
/// <param name="RandomSeed">Decides which instances the fault hits.</param>
internal sealed record Fault(int Number, FaultKind Kind, double At, double Seconds, int RandomSeed)
{
    public double End => At + Seconds;

    public bool Has(Harm harm) => (Kind.Harm & harm) != 0;
}

/// <summary>A cluster and the schedule of its faults, which a random seed determines. It is the same for every workload.</summary>
/// <param name="RandomSeed">The seed of the network and of the workloads.</param>
/// <param name="Size">The number of instances at the start.</param>
/// <param name="HasWitness">Whether they have a database witness.</param>
/// <param name="IsEncrypted">Whether they have a key.</param>
/// <param name="ResumeSeconds">How long they keep messages for a member that is down.</param>
/// <param name="Faults">The faults, in the order of their begin.</param>
internal sealed record Scenario(
    int RandomSeed,
    int Size,
    bool HasWitness,
    bool IsEncrypted,
    double ResumeSeconds,
    IReadOnlyList<Fault> Faults
)
{
    /// <summary>The second at which faults usually begin. By then the cluster has formed, and its first lease has been granted.</summary>
    public const double FirstFaultAt = 18;

    /// <summary>Whether all instances have <see cref="SwimNodeOptions.StrictGuarantees"/>. The faults of a seed are the same in both modes.</summary>
    public bool IsStrict { get; init; }

    /// <summary>Whether all instances have <see cref="SwimNodeOptions.FastCrashDetection"/>, as with five of six seeds of each <see cref="RunKind"/>.</summary>
    public bool DetectsCrashesFast { get; init; } = true;

    public SeedKind SeedKind { get; init; }

    /// <summary>Whether an instance is stopped only while another is ready, as by an orchestrator with a readiness probe.</summary>
    public bool AwaitsReadiness { get; init; }

    /// <summary>Whether a stop waits up to a minute for another instance to be ready, as a rollout does for an instance that fetches much state.</summary>
    public bool IsPatient { get; init; }

    /// <summary>Whether the scenario has only starts, stops, scaling and deployments, and at most one of the <see cref="Disturbances"/>.</summary>
    public bool IsOrdinaryDay { get; init; }

    /// <summary>Whether the scenario is a <see cref="RunKind.SingleFault"/>, for which the manual gives times.</summary>
    public bool HasTimes { get; init; }

    /// <summary>Whether a third of the processes lack the witness, as in a deployment that adds it. <see cref="HasWitness"/> is false then.</summary>
    public bool HasPartialWitness { get; init; }

    /// <summary>
    /// Returns the scenario of a random seed for a kind of run. For a run that must keep premises, <see cref="Premises.Keeping"/> changes the
    /// scenario afterwards.
    /// </summary>
    public static Scenario Of(RunKind kind, int randomSeed)
    {
        // The two kinds with overlapping faults get different schedules from one seed.
        var seed = kind == RunKind.KeptPremises ? randomSeed ^ (1 << 30) : randomSeed;
        var scenario = (kind, new Random(seed ^ 0x3C3C3C3C).Next(5)) switch
        {
            (RunKind.SingleFault, 0) => OfOrdinaryDay(seed),
            (RunKind.SingleFault, _) => OfOneFault(seed),
            (_, 0) => OfDisturbance(seed),
            (_, < 3) => OfOverlappingFaults(seed),
            _ => Of(seed),
        };

        // A member that rejoins takes a new identity, and most workloads know one identity for each process.
        return scenario with
        {
            Faults = [.. scenario.Faults.Where(one => one.Kind != LifecycleFaults.Rejoin)],
            DetectsCrashesFast = randomSeed % 6 != 0,
        };
    }

    /// <summary>One fault or disturbance in a cluster that is at rest.</summary>
    public static Scenario OfOneFault(int randomSeed)
    {
        var scenario = Of(randomSeed);
        var random = new Random(~randomSeed);
        var kinds = KindsFor(scenario.HasWitness).Concat(Disturbances.All);
        var faults = DrawFaults(
            random,
            kinds,
            FirstFaultAt + 5 + random.NextDouble(),
            double.PositiveInfinity
        );
        return scenario with { Faults = faults[..1], HasTimes = true };
    }

    /// <summary>Starts, stops, scaling and deployments. Every fourth seed has crashes too, and none has a fault of the network.</summary>
    public static Scenario OfLifecycle(int randomSeed)
    {
        FaultKind[] crashes =
            randomSeed % 4 == 0 ? [LifecycleFaults.CrashDuringStop, ProcessFaults.Crash] : [];
        var faults = DrawFaults(
            new Random(~randomSeed),
            [.. LifecycleFaults.Ordinary, .. crashes],
            FirstFaultAt,
            maxSeconds: 45
        );
        return Of(randomSeed) with { Faults = faults, AwaitsReadiness = true };
    }

    /// <summary>Only starts, stops, scaling and deployments.</summary>
    public static Scenario OfOrdinaryDay(int randomSeed)
    {
        var kinds = LifecycleFaults.Ordinary.Except([LifecycleFaults.Rejoin]);
        var faults = DrawFaults(new Random(~randomSeed), kinds, FirstFaultAt, maxSeconds: 45);
        return Of(randomSeed) with
        {
            Faults = faults,
            AwaitsReadiness = true,
            IsOrdinaryDay = true,
            HasTimes = true,
        };
    }

    /// <summary>An ordinary day with one of the <see cref="Disturbances"/>, which coincides with a start or a stop.</summary>
    public static Scenario OfDisturbance(int randomSeed)
    {
        var day = OfOrdinaryDay(randomSeed);
        var random = new Random(randomSeed ^ 0x5A5A5A5A);
        var kind = random.Draw(Weighted(Disturbances.All));
        var seconds = random.Draw(kind.Durations);

        // The faults of an ordinary day start and stop instances at these fractions of their duration.
        var met = random.Draw(day.Faults);
        var at = met.At + (met.Seconds * random.Draw([0, 0, 1 / 3.0, 0.5, 2 / 3.0, 1]));

        if (kind == Disturbances.Stall)
        {
            at += random.Draw([0.01, 0.1, 1]) * random.NextDouble();
        }
        else if (kind.Harm.HasFlag(Harm.NoDatagrams) && random.Next(2) == 0)
        {
            at = 0;
        }
        else
        {
            at = Math.Max(at - (Math.Max(seconds / 2, 4) * random.NextDouble()), 0);
        }

        var faults = day.Faults.Append(new Fault(0, kind, at, seconds, random.Next()));
        return day with
        {
            HasTimes = false,
            Faults =
            [
                .. faults.OrderBy(one => one.At).Select((one, index) => one with { Number = index + 1 }),
            ],
        };
    }

    /// <summary>Faults of every kind, starts and stops in numbers, and the <see cref="Disturbances"/>.</summary>
    public static Scenario OfOverlappingFaults(int randomSeed)
    {
        var scenario = Of(randomSeed);
        var kinds = KindsFor(scenario.HasWitness)
            .Union([.. LifecycleFaults.Ordinary, LifecycleFaults.CrashDuringStop])
            .Concat([.. Disturbances.All, .. Disturbances.All, .. Disturbances.All]);
        var faults = DrawFaults(new Random(~randomSeed), kinds, FirstFaultAt, double.PositiveInfinity);
        return scenario with { Faults = faults, AwaitsReadiness = true };
    }

    /// <summary>Returns a scenario with a large cluster, whose size may be below or above the limits of 31 voters and of 40 connections.</summary>
    public static Scenario OfLargeCluster(int randomSeed)
    {
        var random = new Random(~randomSeed);
        var kinds = FaultKind.All.Except(DatabaseFaults.All);
        var faults = DrawFaults(random, kinds, 2 * FirstFaultAt, maxSeconds: 25);
        return Of(randomSeed) with { Size = random.Draw([30, 33, 42]), Faults = faults[..2] };
    }

    public static Scenario OfPartialWitness(int randomSeed)
    {
        var faults = DrawFaults(
            new Random(~randomSeed),
            FaultKind.All,
            FirstFaultAt,
            double.PositiveInfinity
        );
        return Of(randomSeed) with { Faults = faults, HasWitness = false, HasPartialWitness = true };
    }

    /// <summary>One or two partitions, crashes or losses of machines, with instances that start or are replaced meanwhile.</summary>
    public static Scenario OfFounding(int randomSeed)
    {
        FaultKind[] kinds =
        [
            .. FoundingFaults.All,
            LinkFaults.Partition with
            {
                Weight = 3,
            },
            LinkFaults.OneWay with
            {
                Durations = Durations.Long,
            },
            ProcessFaults.Crash with
            {
                Weight = 2,
            },
            ProcessFaults.LostMachine with
            {
                Weight = 2,
            },
        ];
        var random = new Random(~randomSeed);
        var faults = DrawFaults(random, kinds, 2 * FirstFaultAt, maxSeconds: 90);
        return Of(randomSeed) with { Size = random.Next(2, 8), Faults = faults[..(1 + (randomSeed % 2))] };
    }

    public static Scenario Of(int randomSeed)
    {
        var random = new Random(randomSeed);
        var size = random.Draw([2, 2, 3, 3, 3, 3, 4, 4, 5, 5, 7]);
        var hasWitness = random.Next(5) < 2;
        var isEncrypted = random.Next(3) == 0;
        var resumeSeconds = random.Draw([5, 12, 30, 30]);

        // A few clusters meet their first fault while they form.
        var at =
            random.Next(10) == 0 ? FirstFaultAt * random.NextDouble() : FirstFaultAt + random.NextDouble();
        var faults = DrawFaults(random, KindsFor(hasWitness), at, double.PositiveInfinity);
        return new Scenario(randomSeed, size, hasWitness, isEncrypted, resumeSeconds, faults);
    }

    /// <summary>
    /// A scenario for a workload whose model covers only these kinds of faults. The cluster has no witness and no key, and forms before
    /// its first fault. No fault lasts longer than <paramref name="maxSeconds"/>.
    /// </summary>
    public static Scenario Of(int randomSeed, IEnumerable<FaultKind> kinds, int size, double maxSeconds)
    {
        var faults = DrawFaults(new Random(randomSeed), kinds, FirstFaultAt, maxSeconds);
        return new Scenario(
            randomSeed,
            size,
            HasWitness: false,
            IsEncrypted: false,
            ResumeSeconds: 5,
            faults
        );
    }

    /// <summary>Returns this scenario with one more fault, which begins before the others: a clock is far ahead for some seconds, and is then corrected.</summary>
    public Scenario WithClockFarAhead()
    {
        var random = new Random(RandomSeed);
        var kind = MachineFaults.ClockFarAhead;
        var at = Faults[0].At * random.NextDouble();
        var ahead = new Fault(Faults.Count + 1, kind, at, random.Draw(kind.Durations), random.Next());
        return this with { Faults = [ahead, .. Faults] };
    }

    /// <summary>Returns this scenario with one fault of this kind in place of its faults, and with a cluster in which that fault has an effect.</summary>
    public Scenario WithOnly(FaultKind kind)
    {
        var seconds = new Random(Faults[0].RandomSeed).Draw(kind.Durations);
        var needsThree = kind == ProcessFaults.ScaleIn || kind == LinkFaults.Bridge;
        return this with
        {
            Size = needsThree ? Math.Max(Size, 3) : Size,
            HasWitness = HasWitness || DatabaseFaults.All.Contains(kind),
            Faults = [Faults[0] with { Kind = kind, Seconds = seconds }],
        };
    }

    /// <summary>The same scenario with only the faults of these numbers.</summary>
    public Scenario With(IEnumerable<int> numbers) =>
        this with
        {
            Faults = [.. Faults.Where(fault => numbers.Contains(fault.Number))],
        };

    public override string ToString() =>
        $"{Size} {(IsStrict ? "strict " : "")}instances, {(HasPartialWitness ? "some with" : HasWitness ? "with" : "without")} a witness, {(IsEncrypted ? "with" : "without")} a key{(DetectsCrashesFast ? ", with fast crash detection" : "")}"
        + (SeedKind == SeedKind.AdvertisedAddresses ? "" : $", with {SeedKind} as seeds");

    private static IEnumerable<FaultKind> KindsFor(bool hasWitness) =>
        FaultKind.All.Where(kind => hasWitness || !DatabaseFaults.All.Contains(kind));

    private static List<FaultKind> Weighted(IEnumerable<FaultKind> kinds) =>
        [.. kinds.SelectMany(kind => Enumerable.Repeat(kind, kind.Weight))];

    private static List<Fault> DrawFaults(
        Random random,
        IEnumerable<FaultKind> kinds,
        double at,
        double maxSeconds
    )
    {
        var weighted = Weighted(kinds);
        List<Fault> faults = [];

        for (var count = random.Next(3, 8); faults.Count < count; )
        {
            var kind = random.Draw(weighted);
            var durations = Array.FindAll(kind.Durations, seconds => seconds <= maxSeconds);
            faults.Add(new Fault(faults.Count + 1, kind, at, random.Draw(durations), random.Next()));
            at += DrawGap(random, faults[^1]);
        }

        return faults;
    }

    /// <summary>
    /// Draws the time until the next fault, which begins together with the last fault, during it, just after its end, or when the cluster has had
    /// time to recover.
    /// </summary>
    private static double DrawGap(Random random, Fault last) =>
        random.Next(last.Kind.IsBackground ? 10 : 20) switch
        {
            0 => 0,
            < 8 => Math.Min(last.Seconds, 30) * random.NextDouble(),
            < 12 => last.Seconds + (3 * random.NextDouble()),
            _ => last.Seconds + 5 + (35 * random.NextDouble()),
        };
}

internal static class RandomChoice
{
    public static T Draw<T>(this Random random, IReadOnlyList<T> choices) =>
        choices[random.Next(choices.Count)];
}
