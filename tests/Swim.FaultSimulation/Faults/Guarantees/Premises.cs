using static Swim.FaultSimulation.Premise;

namespace Swim.FaultSimulation;

/// <summary>
/// Reads from a schedule which premises it may break, and changes a schedule so that it keeps some. It looks only at the kinds and times of the
/// faults, and never at what the members do. So a checker either holds a guarantee against a whole run without any excuse, or not at all.
/// </summary>
internal static class Premises
{
    private const Premise OfCuts = ShortPartitions | TrueEnds | NoStartApart | NoStopApart;

    // The seconds after which a start, a stop, or the merge after a partition is over.
    private const double Margin = 15;

    // The longest partition that keeps premise 1. A partition's time includes its merge, and counts from the start of a job that is less than ten seconds old.
    private const double LongestPartition = FaultRun.PartitionSeconds - 30;

    // The longest pause that keeps premise 5. The manual says that a silence of this length cancels no run, so no lease ends in such a pause.
    private const double LongestPause = 8;

    public static Premise BrokenBy(Scenario scenario)
    {
        var faults = scenario.Faults;
        var cuts = faults.Where(IsCut).OrderBy(one => one.At).ToList();
        var ofPairs = from cut in cuts from other in faults select BrokenNear(cut, other, scenario);
        return faults
            .Select(one => BrokenByOne(one, faults))
            .Concat(ofPairs)
            .Aggregate(LongestStretch(cuts) > LongestPartition ? ShortPartitions : None, (all, one) =>
                all | one
            );
    }

    /// <summary>
    /// Returns a scenario that keeps these premises. Each fault that would break a premise is shortened or delayed, and is left out if that does not
    /// help.
    /// </summary>
    public static Scenario Keeping(this Scenario scenario, Premise premises)
    {
        var kept = scenario with { Faults = [] };

        foreach (var fault in scenario.Faults)
        {
            var attempts =
                from seconds in fault.Kind.Durations.Where(one => one <= fault.Seconds).OrderDescending()
                from step in Enumerable.Range(0, 60)
                let changed = fault with
                {
                    At = fault.At + (5 * step),
                    Seconds = seconds,
                }
                select kept with
                {
                    Faults = [.. kept.Faults.Append(changed).OrderBy(one => one.At)],
                };
            kept = attempts.FirstOrDefault(one => (BrokenBy(one) & premises) == None) ?? kept;
        }

        return kept;
    }

    /// <summary>Whether a fault cuts an instance off. Lost and late packets do not. A failing name server cuts off each instance that starts.</summary>
    private static bool IsCut(Fault fault) =>
        fault.Kind == MachineFaults.NoNames
        || (
            fault.Has(Harm.Silence)
            && fault.Kind != LinkFaults.Loss
            && fault.Kind != LinkFaults.Delay
            && fault.Kind != Disturbances.Stall
        );

    /// <summary>
    /// Returns the premises that one fault breaks. UDP stays blocked for good, so a later fault of TCP leaves no path, and a firewall may then reject
    /// both protocols.
    /// </summary>
    private static Premise BrokenByOne(Fault fault, IReadOnlyList<Fault> all) =>
        If(fault.Has(Harm.ForgedEnd), TrueEnds)
        | If(fault.Has(Harm.WrongClock), ClocksAgree)
        | If(fault.Kind == ProcessFaults.Pause && fault.Seconds > LongestPause, NoFreeze)
        | If(IsCut(fault) && fault.At < Scenario.FirstFaultAt, NoStartApart)
        | If(
            fault.Has(Harm.BrokenTcp)
                && all.Any(one => one.Has(Harm.NoDatagrams) && one.At < fault.End + Margin),
            OfCuts
        );

    private static Premise BrokenNear(Fault cut, Fault other, Scenario scenario)
    {
        var isNear = IsNear(other.At);
        var freezes = other != cut && (other.Kind == ProcessFaults.Pause || other.Has(Harm.Starvation));
        var hasWitness = scenario.HasWitness || scenario.HasPartialWitness;

        // An instance that has crashed is replaced at the end of its fault.
        return If(
                other.Has(Harm.Crash) ? IsNear(other.End) : isNear && other.Has(Harm.Replacement),
                NoStartApart
            )
            | If(
                isNear && (other.Has(Harm.Replacement) || other.Kind == LifecycleFaults.CrashDuringStop),
                NoStopApart
            )
            | If(isNear && freezes, NoFreeze)
            | If(isNear && hasWitness && (freezes || other.Has(Harm.DatabaseOutage)), ReachableWitness)
            | If(isNear && other.Has(Harm.DatabaseLoss), DurableWitness);

        bool IsNear(double from) => from < cut.End + Margin && cut.At < other.End + Margin;
    }

    /// <summary>
    /// Returns the length of the longest cut. Cuts with a short break between them count as one cut, because the sides may not meet in that break.
    /// </summary>
    private static double LongestStretch(List<Fault> cuts)
    {
        var (longest, begin, end) = (0.0, 0.0, double.NegativeInfinity);

        foreach (var cut in cuts)
        {
            begin = cut.At > end + (2 * Margin) ? cut.At : begin;
            end = Math.Max(end, cut.End);
            longest = Math.Max(longest, Math.Round(end - begin, 3));
        }

        return longest;
    }

    private static Premise If(bool isBroken, Premise premise) => isBroken ? premise : None;
}
