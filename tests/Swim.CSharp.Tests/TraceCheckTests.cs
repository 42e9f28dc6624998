namespace Swim.CSharp.Tests;

public sealed class TraceCheckTests
{
    private static SwimMemberFactory<Server> MembersWith(Mistake mistake, SwimConfig config)
    {
        Dictionary<byte, byte> shared = [];
        return (address, generation, randomSeed) =>
            SwimInstance<Server>.WithCustomBroadcast(
                Server.At(address, generation, mistake),
                config,
                Server.CodecWith(mistake),
                randomSeed,
                new VersionHandler(mistake, mistake == Mistake.HandlersShareState ? shared : [])
            );
    }

    private static SwimConfig ConfigNamed(string name) =>
        name switch
        {
            "lan" => SwimConfig.Lan(),
            "wan" => SwimConfig.Wan(),
            "simple" => SwimConfig.Simple(),
            "foca" => SwimConfig.FocaLan(5),
            "final" => SwimConfig.Lan() with { DownIsFinal = true },
            "forgetful" => SwimConfig.Lan() with { RemoveDownAfter = TimeSpan.FromSeconds(10) },
            _ => SwimConfig.FocaLan(5) with { RemoveDownAfter = Timeout.InfiniteTimeSpan },
        };

    [Theory]
    [InlineData(Mistake.ComparesArrayByReference, "compare arrays and lists by their contents")]
    [InlineData(Mistake.EqualsIgnoresGeneration, "Compare the generation too")]
    [InlineData(Mistake.HashCoversGeneration, "GetAddressHashCode differs")]
    [InlineData(Mistake.AddressCoversGeneration, "HasSameAddress is false")]
    [InlineData(Mistake.AddressIgnoresPort, "must have different addresses")]
    [InlineData(Mistake.OlderWins, "which does not win over it")]
    [InlineData(Mistake.TiesHaveNoWinner, "must be true for exactly one")]
    [InlineData(Mistake.GenerationsCompareAsText, "The later process must win")]
    [InlineData(Mistake.RenewalLoses, "which does not win over it")]
    [InlineData(Mistake.RenewalChangesNothing, "TryRenew returns an identity that equals")]
    [InlineData(Mistake.RenewalIsRandom, "It must be pure")]
    [InlineData(Mistake.RenewalAboveOnlyReachesRival, "does not win over the rival")]
    [InlineData(Mistake.CodecOmitsRegion, "Write each field that Equals compares")]
    [InlineData(Mistake.CodecWritesOneByte, "reads the identity '1#300 in region 0' back as '1#44")]
    [InlineData(Mistake.CodecReadsInAnotherOrder, "in the same order")]
    [InlineData(Mistake.HandlerIsAlwaysFresh, "broadcast 1 Fresh when gossip repeats it")]
    [InlineData(Mistake.HandlerTakesAnyOtherVersion, "broadcast 1 Fresh when gossip repeats it")]
    [InlineData(Mistake.HandlerForgetsOwnBroadcasts, "broadcast 1 Fresh when gossip repeats it")]
    [InlineData(Mistake.HandlerGivesNoKey, "gives it no key")]
    [InlineData(Mistake.HandlerNeedsSender, "A local broadcast has no sender")]
    [InlineData(Mistake.HandlersShareState, "must not share a handler's state")]
    [InlineData(Mistake.KeyIgnoresName, "Invalidates must be true only")]
    [InlineData(Mistake.OlderKeyInvalidates, "must be true for the newer key")]
    [InlineData(Mistake.FilterRefusesAll, "ShouldAddBroadcastData returns false")]
    public void A_mistake_is_named_with_its_seed(Mistake mistake, string words)
    {
        var members = MembersWith(mistake, SwimConfig.Lan());

        var fault = Assert.Single(SwimTraceCheck.FindFaults(members, [7, 8], VersionHandler.Broadcast));

        Assert.StartsWith("Seed 7: ", fault);
        Assert.Contains(words, fault);
        Assert.DoesNotContain('\n', fault);
    }

    [Theory]
    [InlineData("lan")]
    [InlineData("wan")]
    [InlineData("simple")]
    [InlineData("foca")]
    [InlineData("final")]
    [InlineData("forgetful")]
    [InlineData("never forgets")]
    public void Correct_types_pass(string config)
    {
        var members = MembersWith(Mistake.None, ConfigNamed(config));
        SwimMemberFactory<Server> withoutGenerations = (address, _, randomSeed) =>
            new(
                Server.At(address, 1, Mistake.None) with
                {
                    CanRenew = false,
                },
                ConfigNamed(config),
                Server.CodecWith(Mistake.None, canRenew: false),
                randomSeed
            );

        RandomRuns.Play(1, 2, seed =>
        {
            Assert.Null(
                SwimTraceCheck.FindFaults(members, [seed], VersionHandler.Broadcast).SingleOrDefault()
            );
            Assert.Null(SwimTraceCheck.FindFaults(withoutGenerations, [seed]).SingleOrDefault());
        });
    }

    [Fact]
    public void A_codec_that_loses_a_field_of_the_protocol_is_named()
    {
        var faults = SwimTraceCheck.FindFaults<NamedIdentity>(
            (address, generation, randomSeed) =>
                new(new($"{address}", generation), SwimConfig.Lan(), NamedCodec.Instance, randomSeed),
            [1]
        );

        Assert.Contains("Seed 1: The codec loses PacketHeader.Health: it reads 1 back as 0.", faults);
    }

    [Fact]
    public void A_fault_that_only_a_trace_shows_is_repeated_by_its_seed()
    {
        // One address has an identity that leaves no room for a packet's header.
        SwimMemberFactory<Server> members = (address, generation, randomSeed) =>
            new(
                Server.At(address, generation, Mistake.None) with
                {
                    Roles = [new('x', address == 5 ? 1300 : 1)],
                },
                SwimConfig.Lan(),
                Server.CodecWith(Mistake.None),
                randomSeed
            );

        var fault = Assert.Single(SwimTraceCheck.FindFaults(members, Enumerable.Range(1, 20)));
        var seed = int.Parse(fault["Seed ".Length..fault.IndexOf(':')]);

        Assert.Contains("MaxPacketSize", fault);
        Assert.Equal(fault.Split('\n')[0], SwimTraceCheck.FindFaults(members, [seed])[0].Split('\n')[0]);
    }

    [Fact]
    public void Members_that_do_not_converge_are_a_fault()
    {
        // Each table has room for only one other member.
        var members = MembersWith(Mistake.None, SwimConfig.Lan() with { MaxMembers = 1 });

        Assert.Contains("do not converge", SwimTraceCheck.FindFaults(members, Enumerable.Range(1, 20))[0]);
    }

    [Fact]
    public void A_check_without_a_seed_is_refused() =>
        Assert.Throws<ArgumentException>("seeds", () =>
            SwimTraceCheck.FindFaults(MembersWith(Mistake.None, SwimConfig.Lan()), [])
        );
}
