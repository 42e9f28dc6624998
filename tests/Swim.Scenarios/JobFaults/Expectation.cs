namespace Swim.Scenarios.JobFaults;

/// <summary>What a fault allows, besides the rules that always hold.</summary>
/// <param name="MaxGap">The longest time without a holder, in seconds.</param>
/// <param name="MinGap">The time for which a survivor must wait, in seconds.</param>
/// <param name="CancelsNothing">Whether the holder must keep its runs.</param>
/// <param name="LosesLease">Whether the holder must cancel its run when its lease runs out.</param>
/// <param name="MayOverlap">Whether the fault is an exception of docs/jobs.md, so that two holders are only measured.</param>
/// <param name="MaxLaterGap">The longest time without a holder after the first takeover, in seconds, if that is judged.</param>
/// <param name="LosesQuorum">Whether no member may ever take over, so that the cluster cannot be restored.</param>
internal sealed record Expectation(
    double MaxGap,
    double MinGap = 0,
    bool CancelsNothing = false,
    bool LosesLease = false,
    bool MayOverlap = false,
    double? MaxLaterGap = null,
    bool LosesQuorum = false
)
{
    /// <summary>
    /// The time within which a holder that is cut off must end its run: the default lease time, plus time to make the fault and to end the run.
    /// </summary>
    public const int SecondsToLoseLease = 19;

    public static readonly Expectation Undisturbed = new(0, CancelsNothing: true);
    public static readonly Expectation OrderlyStop = new(2);
    public static readonly Expectation SilentLoss = new(25);

    private static readonly Expectation PartitionTimesOut = new(140, MinGap: 110);

    // No member may take over. The trial watches for as long as a survivor in the default mode may take.
    private static readonly Expectation NoTakeover = new(
        double.PositiveInfinity,
        MinGap: PartitionTimesOut.MaxGap,
        LosesQuorum: true
    );

    /// <summary>The holder ends, and its machine shows that. A witness takes about three seconds to confirm it.</summary>
    public static Expectation Crash(Setup setup) =>
        setup.IsStrict ? SilentEnd(setup) : new(setup.HasWitness ? 12 : 8);

    /// <summary>The holder ends without any sign.</summary>
    public static Expectation SilentEnd(Setup setup) =>
        setup.HasQuorumWithoutHolder ? SilentLoss
        : setup.IsStrict ? NoTakeover
        : PartitionTimesOut;

    /// <summary>
    /// All members but one end without any sign. <c>MaxPartitionTime</c> may then count from the survivor's first poll (R22.5), which comes
    /// later in a large cluster. There the bound is that of docs/guarantees.md.
    /// </summary>
    public static Expectation LastSurvivor(Setup setup) =>
        setup.Size switch
        {
            2 => SilentEnd(setup),
            <= 5 => PartitionTimesOut,
            _ => PartitionTimesOut with { MaxGap = 150 },
        };
}
