namespace Swim.CSharp.Tests.Support;

/// <summary>A core whose steps are written to a tape, if there is one.</summary>
internal sealed class TapedMember
{
    private readonly BroadcastAnswers<NodeIdentity> _answers = new();
    private readonly RecordingWriter<NodeIdentity>? _tape;
    private readonly Rules<NodeIdentity> _rules;

    public TapedMember(
        RecordingWriter<NodeIdentity>? tape,
        NodeIdentity identity,
        SwimConfig config,
        ulong randomSeed = 1,
        long now = 0
    )
    {
        (_tape, _rules, State) = (
            tape,
            _answers.ListenTo(Tape.RulesOf(config)),
            Core.State.create(identity, randomSeed)
        );
        tape?.MemberStarted(0, now, identity, randomSeed, config);
    }

    public State<NodeIdentity> State { get; private set; }

    public void Step(CoreEvent happened, long now = 0)
    {
        _answers.Clear();
        var (after, effects) = Protocol.step(_rules, State, happened);
        _tape?.Stepped(0, now, State, happened, _answers, after, effects);
        State = after;
    }
}
