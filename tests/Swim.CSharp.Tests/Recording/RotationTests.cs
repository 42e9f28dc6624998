namespace Swim.CSharp.Tests.Recording;

/// <summary>A recording with a bound continues in another file, and each of its files replays by itself.</summary>
public sealed class RotationTests
{
    // The longest payload of the dice has 70,000 bytes.
    private const int MaxFileBytes = 96 << 10;

    private static readonly SwimConfig Config = SwimConfig.Simple();
    private readonly Files _files = new();

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [Trait("Tier", "Long")]
    public void Each_file_replays_by_itself_and_all_together_have_every_step_and_time(
        int randomSeed,
        bool keepsPayloads
    )
    {
        using var tape = _files.Open(MaxFileBytes, new() { KeepsPayloads = keepsPayloads, StartedAt = 77 });
        var lived = RandomLives.Live(randomSeed, tape);
        var (files, last) = (_files.All.ConvertAll(file => file.ToArray()), 0L);
        Assert.True(files.Count > 3, $"{files.Count} files");
        Same.Steps(lived, [.. files.SelectMany(Tape.Replayed)], keepsPayloads);
        foreach (var file in files)
        {
            Assert.InRange(file.Length, 1, MaxFileBytes);
            using var reader = Tape.Open(file);
            var entries = reader.ReadAll().ToList();
            Assert.Equal(
                (77, last, last == 0),
                (reader.Header!.StartedAt, entries[0].Microseconds, entries[0] is MemberStarted<NodeIdentity>)
            );
            last = entries[^1].Microseconds;
        }
    }

    /// <summary>What was recorded before stays as it is, and nothing follows.</summary>
    [Fact]
    public void A_state_that_does_not_fit_ends_the_recording()
    {
        using var tape = _files.Open(MaxFileBytes, new RecordingOptions());
        var (one, steps) = (new TapedMember(tape, Self, Config), 0);
        var refused = Assert.Throws<RecordingFullException>(() =>
        {
            for (; steps < 100; steps++)
            {
                one.Step(CoreEvent.NewApplyMany(Crowd(2 + (500 * steps), 500), false));
            }
        });

        Assert.Matches(
            "^The state of the members takes \\d+ bytes, .* a file has room for 49152 .* 98304 in all\\.$",
            refused.Message
        );
        Assert.Throws<RecordingException>(() => tape.MemberStopped(0, 0));
        Assert.Single(_files.All);
        Assert.Equal(steps, Tape.Replayed(_files.All[0].ToArray()).Count);
    }

    [Fact]
    public void An_entry_that_does_not_fit_ends_the_recording()
    {
        using var tape = _files.Open(MaxFileBytes, new RecordingOptions { KeepsPayloads = true });

        tape.MemberStarted(0, 0, At(1), 1, Config);
        var happened = CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), new byte[MaxFileBytes]);

        Assert.Throws<RecordingFullException>(() => tape.Note(happened));
        Assert.Single(_files.All);
    }

    [Fact]
    public void A_bound_costs_no_memory_in_a_step()
    {
        using var tape = _files.Open(1 << 20, new RecordingOptions());

        tape.MemberStarted(0, 0, At(1), 1, Config);
        _files.All[0].Capacity = 1 << 20;
        Tape.AssertAllocatesNothing(() => tape.Note(CoreEvent.GossipNow));
    }

    /// <summary>All files of a recording, which no disk throws away.</summary>
    private sealed class Files
    {
        public List<MemoryStream> All { get; } = [];

        public RecordingWriter<NodeIdentity> Open(long maxFileBytes, RecordingOptions options) =>
            new(Next(), NodeIdentityCodec.Instance, options, new RecordingRotation(maxFileBytes, Next));

        private MemoryStream Next()
        {
            All.Add(new MemoryStream());
            return All[^1];
        }
    }
}
