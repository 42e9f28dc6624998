namespace Swim.Scenarios.JobFaults;

/// <summary>What a fault allows, besides the rules that always hold.</summary>
/// <param name="MaxGap">The longest time without a holder, in seconds.</param>
/// <param name="MinGap">The time for which a survivor must wait, in seconds.</param>
/// <param name="CancelsNothing">Whether the holder must keep its runs.</param>
/// <param name="LosesLease">Whether the holder must cancel its run when its lease runs out.</param>
/// <param name="MayOverlap">Whether the fault is an exception of docs/jobs.md, so that two holders are only measured.</param>
/// <param name="MaxLaterGap">The longest time without a holder after the first takeover, in seconds, if that is judged.</param>
/// <param name="AwaitsRestart">Whether no member may take over before the missing members have restarted.</param>
/// <param name="LosesQuorum">Whether no member may ever take over, so that the cluster cannot be restored.</param>
internal sealed record Expectation(
    double MaxGap,
    double MinGap = 0,
    bool CancelsNothing = false,
    bool LosesLease = false,
    bool MayOverlap = false,
    double? MaxLaterGap = null,
    bool AwaitsRestart = false,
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

    // R22.17: the witness shows for two minutes that the others have ended.
    private static readonly Expectation FoundLost = new(140, MinGap: 110);

    // A fixed list of seeds gives no evidence. The trial watches for as long as evidence would take, and then restarts the missing members.
    private static readonly Expectation NoEvidence = new(
        FoundLost.MaxGap + SilentLoss.MaxGap,
        MinGap: FoundLost.MaxGap,
        AwaitsRestart: true
    );

    // No member may take over, even after a restart.
    private static readonly Expectation NoTakeover = new(
        double.PositiveInfinity,
        MinGap: FoundLost.MaxGap,
        LosesQuorum: true
    );

    /// <summary>The holder ends, and its machine shows that. A witness takes about three seconds to confirm it.</summary>
    public static Expectation Crash(Setup setup) =>
        setup.IsStrict ? SilentEnd(setup) : new(setup.HasWitness ? 12 : 8);

    /// <summary>The holder ends without any sign.</summary>
    public static Expectation SilentEnd(Setup setup) =>
        setup.HasQuorumWithoutHolder ? SilentLoss
        : setup.IsStrict ? NoTakeover
        : NoEvidence;

    /// <summary>
    /// All members but one end without any sign. The survivor of a large cluster notices that later, so there the bound is that of
    /// docs/guarantees.md.
    /// </summary>
    public static Expectation LastSurvivor(Setup setup) =>
        setup.Size switch
        {
            2 => SilentEnd(setup),
            _ when !setup.HasWitness => NoEvidence,
            <= 5 => FoundLost,
            _ => FoundLost with { MaxGap = 150 },
        };
}
