namespace Swim.Host.Tests;

/// <summary>R20.11 with real sockets: which failures show that a process has ended.</summary>
[Collection(nameof(Alone))] // The check of a port has one second, and another test could take a port that has been closed.
[Trait("Tier", "Slow")]
public sealed class FateTests : NodeTests
{
    [Theory]
    [InlineData(SocketError.ConnectionRefused, "Refused")]
    [InlineData(SocketError.AccessDenied, "Rejected")]
    [InlineData(SocketError.ConnectionReset, "Reset")]
    [InlineData(SocketError.Shutdown, "Reset")]
    [InlineData(SocketError.HostUnreachable, "Failed")]
    [InlineData(SocketError.NetworkUnreachable, "Failed")]
    [InlineData(SocketError.TimedOut, "Failed")]
    public void Only_an_answer_of_the_other_machine_is_a_sign_of_an_end(SocketError error, string expected) =>
        Assert.Equal(expected, $"{ChannelSocket.EndOf(error)}");

    [Fact]
    public async Task A_member_whose_ports_are_closed_has_ended()
    {
        var (caller, other) = await ConnectedPairAsync();
        await other.DisposeAsync();
        await Deadline.UntilAsync(() => FateAt(caller, other) == Fate.Ended, () => "the end is known");

        var failure = await FailingCallAsync(caller, other, Deadline.Longest);
        Assert.Equal(MessageError.MemberGone, failure.Error);
        Assert.True(failure.HasReceiverEnded);
    }

    [Fact]
    public async Task A_member_that_closes_its_connections_and_keeps_its_UDP_port_has_not_ended()
    {
        var (caller, other) = await ConnectedPairAsync();
        other.IsCutOff = true;

        // The call outlasts the check of the port.
        var failure = await FailingCallAsync(caller, other, TimeSpan.FromSeconds(1.5));
        Assert.False(failure.HasReceiverEnded);
        Assert.Equal(Fate.Unknown, FateAt(caller, other));
    }

    [Fact]
    public async Task The_check_of_its_port_is_no_refused_packet_at_a_running_member()
    {
        var node = Cluster.Start();
        Assert.False(await PortCheck.IsClosedAsync(node.LocalEndPoint));

        // Datagrams are handled in order, so the check has been handled when another member's packet has.
        var other = Cluster.Start(node);
        await other.WaitUntilActiveAsync(Deadline.Token);
        Assert.Empty(node.Statistics.PacketsRefused);
    }

    [Fact]
    public async Task R20_11_A_check_asks_a_port_again_just_before_the_member_sends_to_it()
    {
        using var seed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        Cluster.Start(
            TestCluster.Options with
            {
                Seeds = [SeedAddress.Parse($"{seed.Client.LocalEndPoint}")],
                JoinRetryMin = TimeSpan.FromMilliseconds(50),
                JoinRetryMax = TimeSpan.FromMilliseconds(50),
                AloneAfter = TimeSpan.FromHours(1),
            }
        );

        // Each check has a socket of its own, so a second empty datagram from one port is a repetition.
        HashSet<IPEndPoint> checks = [];
        var deadline = Deadline.Token;
        UdpReceiveResult datagram;

        do
        {
            datagram = await seed.ReceiveAsync(deadline);
        } while (datagram.Buffer.Length > 0 || checks.Add(datagram.RemoteEndPoint));

        Assert.NotEmpty((await seed.ReceiveAsync(deadline)).Buffer);
    }

    private static Fate FateAt(SwimNode observer, SwimNode subject) =>
        ((NodeMessenger)observer.Messenger).FateOf(subject.Identity);

    private static Task<SwimMessageException> FailingCallAsync(
        SwimNode caller,
        SwimNode other,
        TimeSpan timeout
    ) =>
        Assert.ThrowsAsync<SwimMessageException>(() =>
            caller.Messenger.CallAsync(other.Identity, "work", new byte[1], timeout, Deadline.Token)
        );

    private async Task<(SwimNode Caller, SwimNode Other)> ConnectedPairAsync()
    {
        // A member checks ports only while it has had a datagram within eight probe periods, which must hold on a busy machine too.
        var config = TestCluster.Options.Config with { ProbePeriod = TimeSpan.FromSeconds(5) };
        var nodes = await Cluster.FormAsync(
            2,
            TestCluster.Options with
            {
                Config = config,
                LeaveOnDispose = false,
            }
        );
        nodes[1].Messenger.Subscribe("work");
        await MessengerTests.KnowsAsync(nodes[0].Messenger, "work");
        await nodes[0].Messenger.SendAsync(nodes[1].Identity, "work", new byte[1], Deadline.Token);
        await Deadline.UntilAsync(
            () => FateAt(nodes[0], nodes[1]) == Fate.Heard,
            () => "the members are connected"
        );
        return (nodes[0], nodes[1]);
    }
}
