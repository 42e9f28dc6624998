namespace Swim.CSharp.Tests.Recording;

/// <summary>
/// A member that is made again from a checkpoint goes the way of the one that it was taken of, whatever happens:
/// every choice, every packet, every step. The random seed is in the name of the test.
/// </summary>
public sealed class CheckpointTests
{
    public static TheoryData<int, int> RandomSeedsAndIntervals =>
        [.. Seeds.UpTo(3).Select(randomSeed => (randomSeed, new[] { 5, 400, 1_500 }[randomSeed % 3]))];

    [Theory]
    [MemberData(nameof(RandomSeedsAndIntervals))]
    [Trait("Tier", "Long")]
    public void A_member_and_its_observer_continue_from_a_checkpoint_as_if_it_had_never_been_taken(
        int randomSeed,
        int interval
    )
    {
        var (steps, rich, lived) = (0, 0, new List<LivedStep<NodeIdentity>>());
        var bytes = Tape.Write(tape =>
            lived = RandomLives.Live(randomSeed, tape, (member, now, config, state) =>
            {
                if (++steps % interval == 0)
                {
                    tape.Checkpoint(member, now, config, state);
                    rich += IsRich(state) ? 1 : 0;
                }
            })
        );
        Same.Steps(lived, Tape.Replayed(bytes), withPayloads: false);
        Assert.True(rich > 0 || interval > 10, "no checkpoint had much in it");
        AssertObserversAgree(bytes);
    }

    /// <summary>Nothing of a state is lost: what is made again looks the same in a checkpoint of its own.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [Trait("Tier", "Long")]
    public void A_checkpoint_of_what_was_made_again_is_the_same(int randomSeed, bool keepsPayloads)
    {
        var options = new RecordingOptions { KeepsPayloads = keepsPayloads };
        var compared = 0;

        byte[] Checkpoint(int member, SwimConfig config, State<NodeIdentity> state) =>
            Tape.Write(tape => tape.Checkpoint(member, 7, config, state), options);

        Tape.Write(tape => RandomLives.Live(randomSeed, tape, (member, _, config, state) =>
            {
                var bytes = Checkpoint(member, config, state);
                var replay = Tape.NewReplay();
                Assert.Null(replay.Apply(Assert.Single(Tape.ReadWhole(bytes))));
                Same.States(state, replay.StateOf(member));
                Assert.Equal(
                    bytes,
                    Checkpoint(member, replay.RulesOf(member).Config, replay.StateOf(member))
                );
                compared++;
            }));

        Assert.Equal(4_000, compared);
    }

    /// <summary>
    /// The piles of a backlog are made anew, in another order, once most of what they hold waits no more: so that is
    /// in a checkpoint, too.
    /// </summary>
    [Fact]
    public void What_waits_no_more_is_kept_as_it_decides_the_order_of_what_does()
    {
        const int Others = 40;
        var config = SwimConfig.Simple() with { MaxPacketSize = 160 };

        CoreEvent About(IEnumerable<int> numbers, ushort incarnation) =>
            CoreEvent.NewApplyMany(numbers.Select(number => Alive(At(number), incarnation)).ToArray(), true);

        var bytes = Tape.Write(tape =>
        {
            var one = new TapedMember(tape, Self, config);
            one.Step(About(Enumerable.Range(2, Others), 0));
            one.Step(About(Enumerable.Range(2, Others).Reverse(), 1));
            one.Step(About(Enumerable.Range(2 + 8, Others - 8).Reverse(), 2));

            // One more that waits no more, and the piles are made anew: the last is then the first to be sent.
            tape.Checkpoint(0, 0, config, one.State);
            one.Step(About([9], 2));
            one.Step(CoreEvent.GossipNow);
        });

        var gossip = Tape.Replayed(bytes)[^1];
        Assert.Null(gossip.Difference);
        var sent = Assert.IsType<Effect<NodeIdentity>.Send>(gossip.Effects[0]);
        Assert.Equal(At(1 + Others), sent.Item.Updates[0].Identity);
    }

    [Fact]
    public void A_one_way_roll_call_keeps_its_patience_across_a_checkpoint()
    {
        var config = SwimConfig.Lan();

        var bytes = Tape.Write(tape =>
        {
            var one = new TapedMember(tape, Self, config);
            one.Step(CoreEvent.NewApplyMany(new[] { Alive(At(2)), Alive(At(3)) }, true));
            one.Step(CoreEvent.NewTimerFired(CoreTimer.NewProbeRandomMember(one.State.Token)));
            FailProbes(one, 1);
            one.Step(CoreEvent.NewPacketReceived(Wire.Of(Header(MessageKind.Gossip, At(2), Self), [])));
            tape.Checkpoint(0, 0, config, one.State);
            FailProbes(one, 8);
            Assert.Equal(9, one.State.SilentPeriods);
        });

        Assert.All(Tape.Replayed(bytes), step => Assert.Null(step.Difference));
    }

    [Fact]
    public void A_suspect_stays_unreachable_across_a_checkpoint()
    {
        var config = SwimConfig.Lan();

        var bytes = Tape.Write(tape =>
        {
            var one = new TapedMember(tape, Self, config);
            one.Step(CoreEvent.NewApplyMany(new[] { Alive(At(2)), Alive(At(3)) }, true));
            one.Step(CoreEvent.NewTimerFired(CoreTimer.NewProbeRandomMember(one.State.Token)));
            var target = one.State.Probe.Target.Value.Identity;
            one.Step(CoreEvent.NewTimerFired(CoreTimer.NewSendIndirectProbe(target, one.State.Token)));
            var probe = one.State.Probe;
            var nack = new PacketHeader<NodeIdentity>(
                source: probe.Helpers.Head,
                sourceIncarnation: 0,
                destination: Self,
                kind: MessageKind.Nack,
                named: default,
                probeNumber: probe.Number,
                health: 0
            );
            one.Step(CoreEvent.NewPacketReceived(Wire.Of(nack, [])));
            tape.Checkpoint(0, 0, config, one.State);
            one.Step(CoreEvent.NewPortReportedClosed(target));
            Assert.Equal(1, one.State.Members.ActiveCount);
        });

        Assert.All(Tape.Replayed(bytes), step => Assert.Null(step.Difference));
    }

    [Fact]
    public void Payloads_are_in_a_checkpoint_only_if_asked_for()
    {
        var config = SwimConfig.Simple();
        var rules = Tape.RulesOf(config);
        byte[] secret = [11, 22, 33, 44, 55, 66, 77];
        var (state, _) = Protocol.step(
            rules,
            State.create(At(1), 1),
            CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), secret)
        );

        foreach (var keepsPayloads in new[] { false, true })
        {
            var options = new RecordingOptions { KeepsPayloads = keepsPayloads };
            var bytes = Tape.Write(tape => tape.Checkpoint(0, 0, config, state), options);
            Assert.Equal(keepsPayloads, bytes.AsSpan().IndexOf(secret) >= 0);
        }
    }

    private static void FailProbes(TapedMember one, int count)
    {
        for (var failed = 0; failed < count; failed++)
        {
            var target = one.State.Probe.Target.Value.Identity;
            one.Step(CoreEvent.NewTimerFired(CoreTimer.NewSendIndirectProbe(target, one.State.Token)));
            one.Step(CoreEvent.NewTimerFired(CoreTimer.NewProbeRandomMember(one.State.Token)));
        }
    }

    /// <summary>Most of what a state can hold is there.</summary>
    private static bool IsRich(State<NodeIdentity> state) =>
        state.Members.Cursor > 0
        && state.Members.ActiveCount < state.Members.Count
        && state.Updates.Count > 2
        && state.Broadcasts.Count > 1
        && state.Probe.Target.IsSome;

    /// <summary>One that came with the last checkpoint judges each step as one that saw all.</summary>
    private static void AssertObserversAgree(byte[] bytes)
    {
        var replay = Tape.NewReplay();
        Dictionary<int, History<NodeIdentity>> earlier = [],
            later = [];
        foreach (var entry in Tape.ReadWhole(bytes))
        {
            if (replay.Apply(entry) is { } step)
            {
                Assert.Equal(Broken(step, earlier[entry.Member]), Broken(step, later[entry.Member]));
            }
            else if (entry is MemberStarted<NodeIdentity>)
            {
                (earlier[entry.Member], later[entry.Member]) = (new(Tape.Identities), new(Tape.Identities));
            }
            else if (entry is MemberCheckpoint<NodeIdentity>)
            {
                (later[entry.Member] = new(Tape.Identities)).Resume(replay.StateOf(entry.Member));
            }
        }
    }

    private static IEnumerable<string> Broken(ReplayedStep<NodeIdentity> step, History<NodeIdentity> history)
    {
        history.Observe(step.Entry.Event, step.Effects);
        return Checks.broken<NodeIdentity>(
            new(step.Rules, step.Before, step.Entry.Event, step.After, step.Effects, history)
        );
    }
}
