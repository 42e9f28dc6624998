namespace Swim.Host.Tests.Simulated;

/// <summary>Messages in the fault simulation.</summary>
public sealed class MessageSimulationTests() : SimulationTests(Simulator, FixedSeeds.Messages)
{
    private static readonly Simulator Simulator = new(run => new MessageWorkload(run));
    private static readonly Simulator Disturbed = new(run => new MessageWorkload(run))
    {
        Scenarios = Scenario.OfDisturbance,
    };

    [Fact]
    [Trait("Tier", "Slow")]
    public void No_message_is_reordered_repeated_or_missing_without_a_mark_under_faults() =>
        Simulator.Play(1, 6);

    [Fact]
    [Trait("Tier", "Slow")]
    public void No_message_is_reordered_repeated_or_missing_without_a_mark_under_a_disturbance() =>
        Disturbed.Play(1, 8);

    [Theory]
    [InlineData("0 1 2", null)]
    [InlineData("0 gap 2 farewell", null)]
    [InlineData("0 vanished", null)]
    [InlineData("0 2 1", "missing")]
    [InlineData("0 1 1 2", "duplicate")]
    [InlineData("0 vanished 2", "missing")]
    [InlineData("0 gap gap 2", "the gaps count 2")]
    [InlineData("0 1 farewell", "missing")]
    [InlineData("0 1", "missing")]
    [InlineData("0 2", "missing", 1)]
    [InlineData("0 2", null, 2)]
    public void The_checker_of_histories_finds(string story, string? fault, long readyAt = 0)
    {
        var history = new MessageHistory();
        var member = new NodeIdentity(IPEndPoint.Parse("10.0.0.1:1"), 1);
        var accepted = new Transmission(RecordKind.Published, default, "topic", 0, []);
        accepted.End(null, default);
        Enumerable
            .Range(0, 3)
            .ToList()
            .ForEach(_ => history.Add(() => member, "topic", null, 1, 4, _ => accepted));
        var read = story
            .Split(' ')
            .Select(word =>
                int.TryParse(word, out var number)
                    ? new SwimMessage(
                        SwimMessageKind.Message,
                        "topic",
                        member,
                        MessageHistory.Payload(number, 4)
                    )
                    : new SwimMessage(Enum.Parse<SwimMessageKind>(word, true), "topic", member, default)
                    {
                        Missed = word == "gap" ? 1 : null,
                    }
            );

        var failure = Record.Exception(() =>
            history.Check(member, "topic", [.. read], readyAt, isComplete: true)
        );
        Assert.True(
            fault is null ? failure is null : failure?.Message.Contains(fault) == true,
            failure?.Message
        );
    }
}
