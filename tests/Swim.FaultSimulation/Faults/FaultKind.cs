namespace Swim.FaultSimulation;

/// <summary>What a fault does to the cluster, in the terms by which the manual makes its promises.</summary>
[Flags]
internal enum Harm
{
    None = 0,

    /// <summary>Instances start, or stop in order.</summary>
    Replacement = 1,

    /// <summary>A process ends without telling the other members.</summary>
    Crash = 2,

    /// <summary>Some instances cannot hear others, or hear them late, although those may be running.</summary>
    Silence = 4,

    /// <summary>Connections break or cannot be made, while datagrams pass.</summary>
    BrokenTcp = 8,

    /// <summary>The signs of a crash, such as a closed port, are missing.</summary>
    HiddenEnd = 16,

    /// <summary>The signs of a crash, such as a closed port, appear for a process that is running.</summary>
    ForgedEnd = 32,

    /// <summary>The application's code gets no thread.</summary>
    Starvation = 64,

    /// <summary>Some instances cannot use the database.</summary>
    DatabaseOutage = 128,

    /// <summary>The database loses more than its last second of writes.</summary>
    DatabaseLoss = 256,

    WrongClock = 512,

    /// <summary>A clock is wrong by more than an hour.</summary>
    WrongDay = 1024,

    /// <summary>Files cannot be written, or only slowly.</summary>
    Disk = 2048,

    /// <summary>A link has little bandwidth.</summary>
    SlowLink = 4096,

    /// <summary>Long packets are lost without a sign, so a TCP connection hangs at its first long segment.</summary>
    LongPacketsLost = 8192,

    /// <summary>Datagrams do not pass, while TCP does.</summary>
    NoDatagrams = 16384,

    /// <summary>No further thread can start, even for Swim's own code.</summary>
    ThreadShortage = 32768,

    /// <summary>What one instance sends to another can be late or lost.</summary>
    Hindrance = Outage | BrokenTcp | SlowLink | NoDatagrams | ThreadShortage,

    /// <summary>Members crash or become silent without leaving, so the cluster has to recover afterwards.</summary>
    Outage = Crash | Silence,
}

/// <summary>One way in which things go wrong. <see cref="All"/> has the kinds that each workload meets.</summary>
/// <param name="Name">The name of the fault in a timeline.</param>
/// <param name="Harm">What the fault does to the cluster.</param>
/// <param name="Durations">The seconds for which the fault may last.</param>
/// <param name="Begin">Injects the fault.</param>
/// <param name="Weight">How often this kind is drawn, compared with other kinds.</param>
internal sealed record FaultKind(
    string Name,
    Harm Harm,
    double[] Durations,
    Action<InjectedFault> Begin,
    int Weight = 2
)
{
    public static IReadOnlyList<FaultKind> All =>
        field ??= [
            .. ProcessFaults.All,
            .. LinkFaults.All,
            .. TransportFaults.All,
            .. MachineFaults.All,
            .. DatabaseFaults.All,
        ];

    /// <summary>Whether this kind matters mostly while another fault happens. The schedule then lets the next faults begin during this fault.</summary>
    public bool IsBackground => (Harm & (Harm.Outage | Harm.Replacement)) == 0;

    /// <summary>
    /// Whether this kind could take the only serving instance away. Such a fault is then left out, because nothing is promised once all instances are
    /// gone.
    /// </summary>
    public bool NeedsTwo { get; init; } = (Harm & Harm.Outage) != 0;

    public override string ToString() => Name;
}

/// <summary>The usual durations of faults, in seconds. They lie on both sides of the product's timeouts.</summary>
internal static class Durations
{
    public static readonly double[] Moment = [0];
    public static readonly double[] Short = [0.3, 1.5, 4, 8, 15, 25];
    public static readonly double[] Long = [8, 25, 45, 60, 90];
    public static readonly double[] Any = [0.3, 1.5, 4, 8, 12, 15, 19, 25, 25, 45, 90, 150];
}
