namespace Swim.FaultSimulation;

/// <summary>What has happened in a run. Checkers ask it which faults may explain an event, and a failure prints it.</summary>
internal sealed class Timeline(VirtualCluster cluster)
{
    private readonly List<(double At, Func<string> Text, bool IsDetail)> _lines = [];

    public List<InjectedFault> Faults { get; } = [];

    public void Add(InjectedFault injected)
    {
        Faults.Add(injected);

        // The victims are known only when the fault has acted, and what it does to them belongs below it.
        _lines.Add((cluster.Seconds, injected.ToString, false));
    }

    public void Tell(string what) => _lines.Add((cluster.Seconds, () => what, false));

    /// <summary>Adds a line that only the replay of a single seed prints.</summary>
    public void TellDetail(string what) => _lines.Add((cluster.Seconds, () => what, true));

    /// <summary>The faults with any of these harms that had begun by <paramref name="to"/>, and from which the cluster had not recovered by <paramref name="from"/>.</summary>
    public IEnumerable<InjectedFault> During(Harm harm, double from, double to) =>
        Faults.Where(one => (one.Harm & harm) != 0 && one.From <= to && from <= one.RecoveredAt);

    public bool Has(Harm harm, double from, double to) => During(harm, from, to).Any();

    /// <summary>Whether such a fault is in force, or has been within the last seconds.</summary>
    public bool HasRecent(Harm harm, double seconds) => Has(harm, cluster.Seconds - seconds, cluster.Seconds);

    /// <summary>The length of the longest stretch with such faults that touches this time. A break of up to <paramref name="gap"/> seconds does not end a stretch.</summary>
    public double LongestStretch(Harm harm, double from, double to, double gap)
    {
        var longest = 0.0;
        var begin = 0.0;
        var end = double.NegativeInfinity;

        foreach (var injected in During(harm, 0, to))
        {
            begin = injected.From > end + gap ? injected.From : begin;
            end = Math.Max(end, Math.Min(injected.RecoveredAt, to));
            longest = end + gap >= from ? Math.Max(longest, end - begin) : longest;
        }

        return longest;
    }

    public string Print(bool withDetails) =>
        string.Join(
            '\n',
            _lines
                .Where(line => withDetails || !line.IsDetail)
                .Select(line => $"{line.At, 9:0.000} s  {line.Text()}")
        );
}
