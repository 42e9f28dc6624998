namespace Swim.Host.Tests;

/// <summary>What real sockets tell a member about its own port and about the ports of its seeds.</summary>
public sealed class FirstInstanceTests
{
    private const int DoubtfulSetting = 84;
    private const int KeysChangedAlone = 86;

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_closed_port_differs_from_a_silent_one()
    {
        using var silent = new RawPeer();
        using var reserved = ClosedPort.Reserve();
        var closed = (IPEndPoint)reserved.LocalEndPoint!;
        Assert.True(await PortCheck.IsClosedAsync(closed));
        Assert.False(await PortCheck.IsClosedAsync(silent.EndPoint));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_first_instance_rotates_its_keys_once_it_knows_that_it_is_alone()
    {
        using var closed = ClosedPort.Reserve();
        using var clock = new FastClock();
        var log = new TestLog();
        await using var node = SwimNode.Start(
            TestCluster.Options with
            {
                Keys = [SwimKey.Create()],
                Seeds = [SeedAddress.Parse($"{closed.LocalEndPoint}")],
                AloneAfter = TimeSpan.FromHours(1),
                LoggerFactory = log,
                TimeProvider = clock,
            }
        );
        var key = await node.Keys.RotateAsync(null, Deadline.Token);
        Assert.False(node.IsJoining);
        await Deadline.UntilAsync(
            () => node.Keys.Uses is [var only] && only.Id == key,
            () => "it has one key"
        );
        await log.UntilAsync(KeysChangedAlone, 1, "it warns");
    }

    [Fact]
    public async Task A_rotation_waits_while_the_seeds_are_silent_and_ends_with_the_member()
    {
        using var silent = new RawPeer();
        var key = SwimKey.Create();
        var node = SwimNode.Start(
            TestCluster.Options with
            {
                Keys = [key],
                Seeds = [SeedAddress.Parse($"{silent.EndPoint}")],
                AloneAfter = TimeSpan.FromHours(1),
                LeaveTimeout = TestCluster.UnconfirmedLeave,
            }
        );
        var rotation = node.Keys.RotateAsync(null, Deadline.Token);

        // The write of a feature waits for a seed too, but only for three probe periods.
        await node.Context.SetStateAsync("swim:key", "value"u8.ToArray()).Within("the feature writes");
        Assert.Equal(key.Id, Assert.Single(node.Keys.Uses).Id);
        Assert.False(rotation.IsCompleted);
        await node.DisposeAsync();

        // Disposing leaves and then stops, and the rotation wakes up in between or after both.
        var failure = await Record.ExceptionAsync(() => rotation);
        Assert.True(
            failure is ObjectDisposedException or SwimException { Error: SwimError.NotConnected },
            $"The rotation ended with: {failure}"
        );
    }

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("localhost", true)]
    [InlineData("127.0.0.1:7946", false)]
    [InlineData("7946", false)]
    public void Only_an_address_without_a_port_may_take_another_one(string bind, bool isOptional) =>
        Assert.Equal(
            isOptional,
            new SwimOptions { Bind = bind }
                .ToNodeOptions()
                .IsPortOptional
        );

    [Fact]
    public async Task A_member_without_a_port_takes_a_free_one_if_the_usual_one_is_taken()
    {
        await using var cluster = new TestCluster();
        var log = new TestLog();
        var taken = cluster.Start().LocalEndPoint;
        var options = TestCluster.Options with
        {
            BindEndPoint = taken,
            IsPortOptional = true,
            LoggerFactory = log,
        };

        await using var second = SwimNode.Start(options);
        Assert.NotEqual(taken, second.LocalEndPoint);
        Assert.Equal(second.LocalEndPoint, second.Identity.EndPoint);
        await log.UntilAsync(DoubtfulSetting, 1, "it warns");
        Assert.Throws<SwimStartException>(() => SwimNode.Start(options with { AdvertiseEndPoint = taken }));
    }
}
