namespace Swim.Host.Tests.Simulated;

/// <summary>What a member says of its seeds, of strangers and of lost packets.</summary>
public sealed class HintTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void Seeds_that_do_not_answer_five_times_are_named_until_this_member_knows_another()
    {
        var seed = _cluster.Add();
        var one = _cluster.Start(Defaults, seed);
        Assert.True(one.Member.Seeds.IsUnanswered);
        _cluster.Within(9, () => one.Hint(SwimHintKind.NoAnswer) is not null);
        Assert.Equal(5, one.Logged(TestLog.AskingSeed));
        _cluster.Run(400);
        AssertHint(one, SwimHintKind.NoAnswer, "No seed answers (10.0.0.1:7946).");
        AssertHint(seed.Start(), SwimHintKind.NoSeeds, "a cluster of its own");
        _cluster.Run(5);
        Assert.Empty(one.Hints.Concat(seed.Hints));
        Assert.Equal((1, false), (one.Logged(TestLog.Hint), one.Member.Seeds.IsUnanswered));

        // A seed that left said why it does not answer.
        seed.Stop();
        _cluster.Run(30);
        Assert.Empty(one.Hints);
    }

    [Fact]
    public void Seeds_of_the_other_address_family_are_named_at_once()
    {
        var one = _cluster.Start(Defaults with { Seeds = [SeedAddress.Parse("[fd00::5]:7946")] });
        _cluster.Run(0.01);
        AssertHint(
            one,
            SwimHintKind.NoAnswer,
            "IPv6 addresses ([fd00::5]:7946), and this member listens at IPv4 only"
        );
    }

    [Fact]
    public void A_member_that_is_the_only_seed_says_no_more_than_that()
    {
        var one = _cluster.Start(Defaults with { Seeds = [SeedAddress.Parse("all")] });
        _cluster.Names["all"] = [one.EndPoint];
        _cluster.Run(30);
        Assert.Empty(one.Hints);
        Assert.False(one.Member.Seeds.IsUnanswered);
        Assert.Single(one.Process.Log.Entries(), entry => entry.Message.Contains("begins a"));
    }

    [Theory]
    [InlineData("staging", "belongs to a cluster with another name")]
    [InlineData("swim", "it has no keys. Start this member without keys")]
    public void A_refusal_takes_the_place_of_what_was_known_before_for_as_long_as_it_comes(
        string name,
        string words
    )
    {
        var seed = _cluster.Add();
        var one = _cluster.Start(Defaults with { ClusterName = name, Keys = [_cluster.DrawKey()] }, seed);
        _cluster.Run(10);
        seed.Start();
        _cluster.Run(5);
        Assert.Equal(one.EndPoint, seed.Hint(SwimHintKind.Stranger)?.Member);
        seed.Crash();
        _cluster.Run(5);
        AssertHint(one, SwimHintKind.Refused, words);
        _cluster.Run(20);
        AssertHint(one, SwimHintKind.NoAnswer, "No seed answers");
    }

    [Fact]
    public void Sixteen_strangers_are_named_one_a_minute_is_logged_and_each_goes_three_minutes_after_its_last_packet()
    {
        var one = _cluster.Start();
        var strangers = Enumerable.Range(0, 20).Select(_ => _cluster.Add()).ToList();

        for (var half = 0; half < 6; half++, _cluster.Run(30))
        {
            strangers.ForEach(stranger => one.Receive(new byte[40], stranger));
        }

        _cluster.Run(149);
        Assert.Equal(16, one.Hints.Count(hint => !hint.IsOwn && hint.Since == Midnight));
        Assert.Equal(3, one.Logged(TestLog.Hint));
        Assert.Distinct(one.Process.Log.Entries(TestLog.Hint));
        _cluster.Run(2);
        one.Receive(new byte[40], strangers[^1]);
        Assert.Equal([one.EndPoint, strangers[^1].EndPoint], one.Hints.Select(hint => hint.Member));
    }

    [Fact]
    public void Long_packets_that_get_lost_are_named_with_the_length_that_still_passes()
    {
        var one = _cluster.Form(2)[0];

        for (var probe = 0; probe < 20; probe++)
        {
            Probe(one, 2, 100 + probe, isAnswered: true);
            Probe(one, 2, 1000 + probe, isAnswered: false);
        }

        AssertHint(one, SwimHintKind.LongPacketsLost, "Set MaxPacketSize below 1000,");
    }

    /// <summary>Lengths as they come, and one link of five that passes nothing.</summary>
    [Theory]
    [InlineData(0.1)]
    [InlineData(0.3)]
    [Trait("Tier", "Slow")]
    public void Packets_that_get_lost_whatever_their_length_give_no_hint_in_a_hundred_thousand_probes(
        double loss
    )
    {
        var (one, random) = (_cluster.Start(), new Random(1));

        for (var probe = 0; probe < 100_000; probe++)
        {
            var (target, bytes) = (
                random.Next(1, 6),
                random.NextDouble() < 0.5 ? 44 : random.Next(44, 1_200)
            );
            Probe(
                one,
                target,
                bytes,
                target != 5 && random.NextDouble() >= loss && random.NextDouble() >= loss
            );
        }

        Assert.Equal(0, one.Logged(TestLog.Hint));
    }

    private static void Probe(VirtualMachine at, int target, int bytes, bool isAnswered)
    {
        at.Member.Telemetry.ProbeStarted();
        at.Member.Telemetry.Sent(MessageKind.Ping, bytes);
        at.Member.Telemetry.ProbeEnded(
            new(new IPEndPoint(target, 7946), 1),
            isAnswered ? ProbeResult.Direct : ProbeResult.Indirect
        );
    }

    private static void AssertHint(VirtualMachine at, SwimHintKind kind, string words)
    {
        var hint = Assert.Single(at.Hints, one => one.Kind != SwimHintKind.NotAdmitted);
        Assert.Equal((kind, at.Identity, true), (hint.Kind, hint.Observer, hint.IsOwn));
        Assert.Contains(words, hint.Text);
    }
}
