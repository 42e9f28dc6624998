namespace Swim.Host.Tests.Simulated;

/// <summary>The traffic of members that all publish their load as a tag. <c>measurements/features.md</c> has the printed figures.</summary>
[Trait("Tier", "Slow")]
public sealed class LoadTagTests
{
    private const int Seconds = 20;

    [Theory]
    [InlineData(10, 5, 4_500)]
    [InlineData(10, 1, 15_000)]
    [InlineData(60, 5, 17_000)]
    public void Members_that_publish_their_load_keep_to_a_budget(int size, int period, int maxBytesPerSecond)
    {
        var cluster = new VirtualCluster();
        var all = cluster.Form(size, VirtualCluster.Defaults with { Keys = [cluster.DrawKey()] });
        cluster.Run(10);
        var before = Sent();

        for (var change = 0; change < size * Seconds / period; change++)
        {
            all[change % size].Tag(("zone", "eu-1"), ("load", $"{change}"));
            cluster.Run((double)period / size);
        }

        var bytesPerSecond = (Sent() - before) / size / Seconds;
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{size} members, every {period} s: {bytesPerSecond} bytes a second"
        );
        Assert.InRange(bytesPerSecond, 1, maxBytesPerSecond);

        // Every member has the latest load of every other.
        cluster.Within(5, () => all.All(one => all.All(other => LoadOf(other, one) == LoadOf(other, other))));

        long Sent() => all.Sum(one => one.Process.Transport.BytesSent);

        static string? LoadOf(VirtualMachine member, VirtualMachine reader) =>
            reader.Member.Snapshot.GetMetadata(member.Identity).Tags.GetValueOrDefault("load");
    }
}
