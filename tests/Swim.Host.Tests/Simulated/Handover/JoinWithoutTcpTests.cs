namespace Swim.Host.Tests.Simulated;

/// <summary>R17.7: a joining member gets long values in datagrams if TCP does not pass.</summary>
public sealed class JoinWithoutTcpTests
{
    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Theory]
    [InlineData("dropped")]
    [InlineData("rejected")]
    [InlineData("off at the source")]
    public void R17_7_a_member_without_TCP_is_soon_ready_with_all_long_values(string how)
    {
        var old = _cluster.Start(Defaults with { Streams = how != "off at the source" });
        int[] lengths = [1025, 1200, 3000, 40_000, SharedItem.MaxLength];
        Array.ForEach(lengths, length => old.SetState($"{length}", Bytes(length)));
        _cluster.Run(30);
        _cluster.Network.HasStreams = how != "dropped";
        old.RejectsTcp = how == "rejected";

        var next = _cluster.Start(Defaults, old);
        _cluster.Within(4.5, () => next.Process.IsReady);

        Assert.All(lengths, length => Assert.Equal(ValueAt(old, $"{length}"), ValueAt(next, $"{length}")));
        Assert.Equal(0, next.Logged(TestLog.JoinIncomplete));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R17_7_a_value_that_almost_fills_a_datagram_does_not_hold_up_a_join(bool isOff) =>
        Assert.All(Enumerable.Range(0, 30), seed =>
        {
            var cluster = new VirtualCluster(seed);
            var options = Defaults with
            {
                Keys = [cluster.DrawKey()],
                Streams = !isOff,
                Name = new('n', 60),
                Tags = new Dictionary<string, string> { ["a"] = new('x', 500) },
            };
            cluster.Network.HasStreams = false;
            var old = cluster.Form(2, options);
            Enumerable.Range(0, 30).ToList().ForEach(key => old[0].SetState($"k{key}", 0));
            old[0].SetState($"long{seed}", new byte[1000]);
            cluster.Run(5);
            Enumerable
                .Range(1, 50)
                .ToList()
                .ForEach(at => cluster.After(at * 0.4, () => old[at % 2].SetState($"k{at}", 1)));

            var next = cluster.Start(options, old);

            cluster.Within(10, () => next.Process.IsReady);
            Assert.True(next.Member.Snapshot.TryGetState($"long{seed}", out _));
        });

    [Fact]
    public void R17_7_a_value_arrives_whole_although_it_grows_faster_than_it_travels()
    {
        var old = _cluster.Start();
        old.SetState("key", new byte[20_000]);
        _cluster.Run(30);
        var next = StartWithoutTcp(old, bitsPerSecond: 1e6);

        foreach (var count in Enumerable.Range(1, 1000))
        {
            var value = Enumerable.Repeat((byte)count, 20_000 + (count * 20)).ToArray();
            _cluster.After(count * 0.005, () => old.SetState("key", value));
        }

        _cluster.Within(5, () => next.Process.IsReady);

        var arrived = ValueAt(next, "key");
        Assert.Equal(Enumerable.Repeat((byte)((arrived.Length - 20_000) / 20), arrived.Length), arrived);
    }

    [Fact]
    public void R17_7_a_source_that_stalls_during_a_value_only_delays_the_readiness()
    {
        var (old, next) = BeginSlowFetch();

        old.Process.Pause(12);

        AssertReadyWithAll(old, next);
    }

    [Fact]
    public void R17_7_a_source_that_leaves_during_a_value_hands_the_rest_over()
    {
        var (old, next) = BeginSlowFetch();

        old.Process.Stop();

        AssertReadyWithAll(old, next);
    }

    [Fact]
    public void R17_7_a_member_stays_with_TCP_while_a_slow_link_brings_contents()
    {
        var old = StartWithValues();
        var next = _cluster.Add(Defaults, old);
        next.BitsPerSecond = 1e6;
        var longDatagrams = 0;
        _cluster.Tap = (_, _, datagram) => longDatagrams += datagram.Length > 1000 ? 1 : 0;
        next.Start();

        Assert.InRange(_cluster.Within(10, () => next.Process.IsReady), 3, 10);
        Assert.InRange(longDatagrams, 0, 20);
    }

    private static byte[] ValueAt(VirtualMachine machine, string key)
    {
        Assert.True(machine.Member.Snapshot.TryGetState(key, out var value), $"{machine} lacks {key}");
        return value.ToArray();
    }

    private byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        _cluster.Random.NextBytes(bytes);
        return bytes;
    }

    private VirtualMachine StartWithValues()
    {
        var old = _cluster.Start();
        Enumerable.Range(0, 10).ToList().ForEach(key => old.SetState($"{key}", Bytes(60_000)));
        _cluster.Run(30);
        return old;
    }

    private VirtualMachine StartWithoutTcp(VirtualMachine seed, double bitsPerSecond)
    {
        _cluster.Network.HasStreams = false;
        var next = _cluster.Add(Defaults, seed);
        next.BitsPerSecond = bitsPerSecond;
        return next.Start();
    }

    private (VirtualMachine Old, VirtualMachine Next) BeginSlowFetch()
    {
        var old = StartWithValues();
        var next = StartWithoutTcp(old, bitsPerSecond: 2e6);
        _cluster.Within(5, () => next.Member.Snapshot.States.Any());
        _cluster.Run(0.1);
        return (old, next);
    }

    private void AssertReadyWithAll(VirtualMachine old, VirtualMachine next)
    {
        var values = Enumerable.Range(0, 10).ToDictionary(key => $"{key}", key => ValueAt(old, $"{key}"));

        _cluster.Within(25, () => next.Process.IsReady);

        Assert.All(values, pair => Assert.Equal(pair.Value, ValueAt(next, pair.Key)));
    }
}
