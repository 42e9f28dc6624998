namespace Swim.CSharp.Tests;

public sealed class IdentityContractTests
{
    private static SwimInstance<Server> Start(Mistake mistake) =>
        new(Server.At(1, 5, mistake), SwimConfig.Lan(), Server.CodecWith(mistake), 1);

    [Theory]
    [InlineData(Mistake.ComparesArrayByReference, "Equals is false")]
    [InlineData(Mistake.EqualsIgnoresGeneration, "Equals is true")]
    [InlineData(Mistake.HashCoversGeneration, "GetAddressHashCode")]
    [InlineData(Mistake.AddressCoversGeneration, "HasSameAddress")]
    [InlineData(Mistake.OlderWins, "WinsAddressConflict")]
    [InlineData(Mistake.RenewalLoses, "TryRenew")]
    [InlineData(Mistake.CodecOmitsRegion, "The codec reads")]
    [InlineData(Mistake.CodecReadsInAnotherOrder, "The codec refuses")]
    public void R1_1_the_constructor_refuses_an_identity_that_breaks_its_contract(
        Mistake mistake,
        string words
    ) => Assert.Contains(words, Assert.Throws<ArgumentException>("identity", () => Start(mistake)).Message);

    [Fact]
    public void R1_1_the_constructor_names_a_codec_that_gives_too_small_a_size()
    {
        var codec = new FaultyCodec { Fault = CodecFault.MemberSizeIsTooSmall };

        var refusal = Assert.Throws<ArgumentException>("identity", () =>
            new SwimInstance<NamedIdentity>(new("self", 1), SwimConfig.Lan(), codec, 1)
        );

        Assert.Contains("exactly as many bytes as GetMemberSize returns", refusal.Message);
    }

    [Fact]
    public void R1_1_a_renewal_that_changes_nothing_does_not_prevent_a_start() =>
        Assert.Equal(5, Start(Mistake.RenewalChangesNothing).Identity.Generation);

    [Fact]
    public void R1_1_a_change_to_an_identity_that_others_cannot_read_is_refused()
    {
        var instance = Start(Mistake.CodecWritesOneByte);

        Assert.Throws<ArgumentException>("identity", () =>
            instance.ChangeIdentity(
                instance.Identity with
                {
                    Generation = 300,
                },
                new AccumulatingRuntime<Server>()
            )
        );
        Assert.Equal(5, instance.Identity.Generation);
    }

    /// <summary>The identities keep their contract while the members are created, and then answer at random.</summary>
    [Theory]
    [InlineData(Lie.Hash)]
    [InlineData(Lie.Address)]
    [InlineData(Lie.Equality)]
    [InlineData(Lie.Order)]
    public Task R1_1_no_identity_makes_a_step_endless(Lie lie) =>
        RandomRuns.PlayAsync(1, 10, seed =>
            Task.Run(() => PlayRestarts(lie, new Random(seed))).WaitAsync(TimeSpan.FromMinutes(1))
        );

    private static void PlayRestarts(Lie lie, Random random)
    {
        var liar = new Liar(lie, random);
        var codec = new SwimIdentityCodec<Lying>(
            (writer, one) => writer.Write(one.Generation * 10 + one.Address),
            reader => reader.ReadInt32() is var number ? new(number % 10, number / 10, liar) : null!
        );
        var config = SwimConfig.Lan() with { RemoveDownAfter = TimeSpan.FromSeconds(5) };
        var network = new TraceNetwork<Lying>(random);

        for (var generation = 1; generation <= 16; generation++)
        {
            var address = random.Next(1, 5);
            liar.IsLying = false;
            var instance = new SwimInstance<Lying>(new(address, generation, liar), config, codec, 1);
            liar.IsLying = true;
            network.Members.RemoveAll(member => member.Address == address);
            network.Members.Add(new(network, address, instance));

            // A step may throw for such an identity, but it must end.
            Record.Exception(() =>
                instance.Announce(network.Members[0].Instance.Identity, network.Members[^1])
            );
            Record.Exception(() => network.Run(TimeSpan.FromSeconds(random.Next(1, 8))));
        }
    }

    public enum Lie
    {
        Hash,
        Address,
        Equality,
        Order,
    }

    private sealed class Liar(Lie chosen, Random random)
    {
        public bool IsLying { get; set; }

        public bool Lies(Lie lie) => IsLying && lie == chosen && random.Next(10) == 0;
    }

    private sealed record Lying(int Address, int Generation, Liar Liar) : IIdentity<Lying>
    {
        public bool Equals(Lying? other) =>
            ((Address, Generation) == (other?.Address, other?.Generation)) != Liar.Lies(Lie.Equality);

        public override int GetHashCode() => Address;

        public bool HasSameAddress(Lying other) => (Address == other.Address) != Liar.Lies(Lie.Address);

        public int GetAddressHashCode() => Liar.Lies(Lie.Hash) ? Address * 1000 + Generation : Address;

        public bool WinsAddressConflict(Lying other) =>
            (Generation > other.Generation) != Liar.Lies(Lie.Order);

        public bool TryRenew(out Lying renewed)
        {
            renewed = this with { Generation = Generation + 1 };
            return true;
        }
    }
}
