namespace Swim.CSharp.Tests;

/// <summary>What must be refused, by <c>spec/vectors/rejected.json</c>, and with which error (R9.1).</summary>
public sealed class RejectedVectorTests
{
    public static TheoryData<string> Names => [.. RejectedVector.All.Keys];

    public static TheoryData<string> GoodNames => [.. PacketVector.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_rejected_vector_is_refused_with_its_error_and_nothing_changes(string name)
    {
        var vector = RejectedVector.All[name];
        var driver = new Driver(SwimConfig.Simple() with { MaxPacketSize = vector.MaxPacketSize });
        driver.Knowing(Alive(At(3)));
        var before = driver.Instance.MembershipState.ToList();
        var error = driver.Instance.HandleData(Convert.FromHexString(vector.Hex), driver.Runtime);
        Assert.Equal(vector.Error, error);

        // A stream has a limit of its own.
        if (error != SwimError.DataTooBig)
        {
            Assert.Equal(
                error,
                driver.Instance.HandleStreamData(Convert.FromHexString(vector.Hex), driver.Runtime)
            );
        }

        Assert.Equal(0, driver.Runtime.Backlog);
        Assert.Equal(before, driver.Instance.MembershipState);
    }

    [Fact]
    public void There_is_a_vector_for_every_error_of_the_wire()
    {
        var errors = RejectedVector.All.Values.Select(vector => vector.Error).ToHashSet();
        Assert.Equal([SwimError.DataTooBig, SwimError.MalformedPacket, SwimError.Decode], errors.Order());
    }

    [Theory]
    [MemberData(nameof(GoodNames))]
    public void A_packet_that_lost_its_end_in_transit_is_refused(string name)
    {
        var whole = Convert.FromHexString(PacketVector.All[name].Hex);

        for (var length = 0; length < whole.Length; length++)
        {
            Assert.Equal(SwimError.Decode, Decode(whole.AsSpan(0, length)));
        }
    }

    [Theory]
    [MemberData(nameof(GoodNames))]
    public void Any_single_flipped_bit_in_a_packet_is_detected(string name)
    {
        var damaged = Convert.FromHexString(PacketVector.All[name].Hex);

        for (var bit = 0; bit < damaged.Length * 8; bit++)
        {
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Equal(SwimError.Decode, Decode(damaged));
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    private static SwimError Decode(ReadOnlySpan<byte> data) =>
        new PacketCodec<NodeIdentity>(NodeIdentityCodec.Instance).Decode(data, out _);
}
