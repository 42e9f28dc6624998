using Swim.Core;

namespace Swim;

/// <summary>Runs the checks of the core after each step of a member.</summary>
/// <param name="fail">Gets the report of a step that breaks a check.</param>
internal sealed class StepChecks<TIdentity>(Action<string> fail) : IStepObserver<TIdentity>
{
    private History<TIdentity> _history = null!;
    private Rules<TIdentity> _rules = null!;

    public Rules<TIdentity> Observe(Rules<TIdentity> rules)
    {
        _history = new(rules.Identities);
        return _rules = rules;
    }

    public void Stepped(
        State<TIdentity> before,
        in Event<TIdentity> @event,
        State<TIdentity> after,
        Effects<TIdentity> effects
    )
    {
        _history.Observe(@event, effects);

        if (
            CheckReport.text<TIdentity>(new(_rules, before, @event, after, effects, _history))
            is [_, ..] report
        )
        {
            fail(report);
        }
    }

    public void Stepping() { }

    public void RolledBack() { }

    public void ConfigChanged(SwimConfig config) { }
}
