namespace Swim.CSharp.Tests.Recording;

/// <summary>The example of <c>spec/vectors/recording.txt</c>, both ways: it holds the library to the format.</summary>
public sealed class RecordingFormatTests
{
    private static readonly NodeIdentity Self = At(1, generation: 1_764_000_000_000_001);
    private static readonly NodeIdentity Peer = At(2, generation: 1_764_000_000_000_002);
    private static readonly RecordingOptions About = new()
    {
        StartedAt = 1_764_000_000_000_000,
        ProductVersion = "0.1.0",
    };

    private static readonly byte[] Example = ExampleIn(
        RepositoryFiles.Read("spec", "vectors", "recording.txt")
    );

    [Fact]
    public void The_example_is_what_is_written()
    {
        var config = SwimConfig.Simple();
        var written = Tape.Write(
            tape =>
            {
                var now = 5L;
                var one = new TapedMember(tape, Self, config, randomSeed: 42, now);
                void Step(CoreEvent happened) => one.Step(happened, now += 1_000);
                Step(
                    CoreEvent.NewPacketReceived(
                        Wire.Of(Header(MessageKind.Ping, Peer, Self, 7, incarnation: 3))
                    )
                );
                Step(CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), new byte[] { 9, 9 }));
                Step(CoreEvent.NewTimerFired(CoreTimer.NewProbeRandomMember(one.State.Token)));
                Step(CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 2), new byte[] { 9 }));
                Step(CoreEvent.NewShare(SharedItemKind.State, "key", new byte[] { 9 }));
                tape.Checkpoint(0, now, config, one.State);
                tape.MemberStopped(0, 1_000_005);
            },
            About
        );

        Assert.Equal(Convert.ToHexStringLower(Example), Convert.ToHexStringLower(written));
    }

    [Fact]
    public void The_example_replays()
    {
        var steps = Tape.Replayed(Example);
        Assert.Equal(5, steps.Count);
        Assert.All(steps, step => Assert.Null(step.Difference));
    }

    // In the one block of the text that begins with the magic; what follows a semicolon is a comment.
    private static byte[] ExampleIn(string text)
    {
        var lines = text.Split('\n');
        return Convert.FromHexString(
            string.Concat(lines.Select(line => line.Split(';')[0].Replace(" ", "")))
        );
    }
}
