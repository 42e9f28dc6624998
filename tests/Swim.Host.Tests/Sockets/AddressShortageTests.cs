namespace Swim.Host.Tests;

/// <summary>R20.15: a process without a free handle cannot list the addresses of its machine.</summary>
public sealed class AddressShortageTests : NodeTests
{
    [Fact]
    public async Task A_list_that_fails_is_tried_again_and_does_not_count_as_empty()
    {
        var clock = new Microsoft.Extensions.Time.Testing.FakeTimeProvider(DateTimeOffset.UtcNow);
        var lists = 0;
        var node = Cluster.Start(
            TestCluster.Options with
            {
                BindEndPoint = new(IPAddress.Any, 0),
                AdvertiseWithin = "127.0.0.0/8",
                TimeProvider = clock,
                ListAddresses = _ =>
                    Interlocked.Increment(ref lists) == 1
                        ? [new(IPAddress.Loopback, "lo")]
                        : throw new SwimStartException("Too many open files"),
            }
        );

        await Deadline.PollAsync(
            () =>
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                return Task.FromResult(Volatile.Read(ref lists) >= 4);
            },
            () => "the addresses are listed again"
        );

        Assert.DoesNotContain(node.Hints, hint => hint.Kind == SwimHintKind.NoAddress);
    }
}
