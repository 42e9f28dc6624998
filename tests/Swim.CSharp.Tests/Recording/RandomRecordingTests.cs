namespace Swim.CSharp.Tests.Recording;

/// <summary>
/// Lives of members made by dice: whatever happens to them replays exactly. The random seed is in the name of the test.
/// </summary>
public sealed class RandomRecordingTests
{
    public static TheoryData<int, bool> RandomSeeds =>
        [.. Seeds.UpTo(2).Select(randomSeed => (randomSeed, randomSeed % 2 == 0))];

    [Theory]
    [MemberData(nameof(RandomSeeds))]
    public void A_replay_repeats_every_recorded_step(int randomSeed, bool keepsPayloads)
    {
        List<LivedStep<NodeIdentity>> lives = [];
        var bytes = Tape.Write(
            tape => lives = RandomLives.Live(randomSeed, tape),
            new() { KeepsPayloads = keepsPayloads }
        );
        var replayed = Tape.Replayed(bytes);
        Same.Steps(lives, replayed, keepsPayloads);

        // Else the dice did not fall as they should.
        Assert.Equal(17, lives.Select(life => life.Event.Tag).Distinct().Count());
        Assert.Contains(replayed, step => step.Entry.Answers.Contains(false));
        Assert.Contains(replayed, step => step.Entry.Answers.Count > 3);
        Assert.Contains(lives, life => life.After.Broadcasts.Count > 3);
        Assert.Contains(replayed, step => IsPartOf(step));
    }

    // A key that takes some of what waits, but not all.
    private static bool IsPartOf(ReplayedStep<NodeIdentity> step) =>
        step.Entry.Event is { IsBroadcastAccepted: true, key: RecordedKey key }
        && key.Answers.Contains(true)
        && key.Answers.Contains(false);
}
