namespace Swim.FaultSimulation;

/// <summary>Runs the checks of the core after each step of a member.</summary>
internal sealed class StepChecks : IStepObserver<NodeIdentity>
{
    private readonly History<NodeIdentity> _history = new(
        new IdentityOperations<NodeIdentity>(NodeIdentityCodec.Instance)
    );
    private Rules<NodeIdentity> _rules = null!;

    public Rules<NodeIdentity> Observe(Rules<NodeIdentity> rules) => _rules = rules;

    public void Stepped(
        State<NodeIdentity> before,
        in Event<NodeIdentity> @event,
        State<NodeIdentity> after,
        Effects<NodeIdentity> effects
    )
    {
        _history.Observe(@event, effects);
        var report = CheckReport.text<NodeIdentity>(new(_rules, before, @event, after, effects, _history));
        Assert.True(report.Length == 0, report);
    }

    public void Stepping() { }

    public void RolledBack() { }

    public void ConfigChanged(SwimConfig config) { }
}
