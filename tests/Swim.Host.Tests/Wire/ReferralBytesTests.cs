namespace Swim.Host.Tests;

/// <summary>The answer to a request that has reached a member through another address (R16.13), as the previous release writes and reads it.</summary>
public sealed class ReferralBytesTests
{
    private const string ReferralBytes = """
        d493f886                          // the tag of the cluster
        5357 02 b6f6b450                  // the frame
        06 0000                           // an Announce, and the incarnation of its source
        04 0a000001 1f0a 0006474846204000 // the source, at its advertised address
        04 0a000002 1f0a 000000a18739b560 // the asker, with the number of 10.96.0.1:7946
        """;

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void A_referral_is_an_announce_whose_destination_has_the_number_of_the_asked_address()
    {
        var seed = _cluster.Start();
        var asker = AddAsker();
        _cluster.Balancer.Machines.Add(seed);
        List<byte[]> answers = [];
        _cluster.Tap = (from, _, bytes) => answers.AddRange(from == seed ? [bytes] : []);

        asker.Start();
        _cluster.Within(1, () => answers.Count > 0);

        GoldenBytes.AssertEqual(ReferralBytes, answers[0]);
    }

    [Fact]
    public void A_member_joins_at_the_source_of_a_referral()
    {
        // The balancer forwards nothing, so only the referral can lead to the seed.
        var seed = _cluster.Start();
        var asker = AddAsker().Start();
        _cluster.Run(0.1);
        Assert.False(asker.Sees(seed));

        asker.Receive(GoldenBytes.Parse(ReferralBytes), seed);

        _cluster.Within(0.1, () => _cluster.IsWhole);
    }

    private VirtualMachine AddAsker() =>
        _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("10.96.0.1:7946")], Streams = false });
}
