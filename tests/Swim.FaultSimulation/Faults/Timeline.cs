namespace Swim.FaultSimulation;

/// <summary>What has happened in a run. Checkers ask it which faults may explain an event, and a failure prints it.</summary>
internal sealed class Timeline(VirtualCluster cluster)
{
    private readonly List<(double At, Func<string> Text, bool IsDetail)> _lines = [];

    public List<InjectedFault> Faults { get; } = [];

    public void Add(InjectedFault injected)
    {
        Faults.Add(injected);

        // The text is made later, because the victims are known only when the fault has acted, and the fault's line must precede its effects.
        _lines.Add((cluster.Seconds, injected.ToString, false));
    }

    public void Tell(string what) => _lines.Add((cluster.Seconds, () => what, false));

    /// <summary>Adds a line that only the replay of a single seed prints.</summary>
    public void TellDetail(string what) => _lines.Add((cluster.Seconds, () => what, true));

    /// <summary>The faults with any of these harms that had begun by <paramref name="to"/>, and from which the cluster had not recovered by <paramref name="from"/>.</summary>
    public IEnumerable<InjectedFault> During(Harm harm, double from, double to) =>
        Faults.Where(one => (one.Harm & harm) != 0 && one.From <= to && from <= one.RecoveredAt);

    public bool Has(Harm harm, double from, double to) => During(harm, from, to).Any();

    /// <summary>The faults with any of these harms that have hit the path between two processes in the given period.</summary>
    public IEnumerable<InjectedFault> Between(
        VirtualProcess one,
        VirtualProcess other,
        double from,
        double to,
        Harm harm = Harm.Hindrance
    ) =>
        During(harm, from, to)
            .Where(fault => from <= fault.HindersUntil(one, other) && fault.Hits(one, other));

    public string Print(bool withDetails) =>
        string.Join(
            '\n',
            _lines
                .Where(line => withDetails || !line.IsDetail)
                .Select(line => $"{line.At, 9:0.000} s  {line.Text()}")
        );
}
