namespace Swim.Host.Tests;

/// <summary>A frame is written, or its destination is reported.</summary>
public sealed class StreamFailureTests
{
    [Fact]
    public async Task A_refused_connection_is_reported_with_its_purpose_and_the_next_frame_tries_again()
    {
        await using var sender = new TestStreams();
        var late = new RawListener();
        late.Dispose();

        foreach (var purpose in new[] { StreamPurpose.Announce, StreamPurpose.Exchange })
        {
            sender.Transport.Send(late.Identity, [1], null, purpose);
            Assert.Equal(late.Identity, await sender.FailureAsync());
            Assert.True(sender.FailedDials.TryDequeue(out var failure));
            Assert.Equal(
                (late.Identity, purpose, DialEnd.Refused),
                (failure.Member, failure.Purpose, failure.End)
            );
        }

        using var listener = new RawListener(late.EndPoint.Port);
        sender.Transport.Send(late.Identity, [3], answer: null);
        using var accepted = await listener.AcceptAsync();
        Assert.Equal([0, 0, 0, 1, 3], await accepted.ReadAsync(5));
    }

    [Fact]
    public void R16_9_A_connection_that_reaches_its_own_socket_is_refused()
    {
        Needs.Linux("a socket that connects to itself");

        // The test chooses the source port, because the system chooses the dialed port only once in thousands of attempts.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var closedPort = (IPEndPoint)socket.LocalEndPoint!;
        socket.Connect(closedPort);

        var connection = new StreamConnection(new(), isIncoming: false, TimeSpan.Zero);
        var link = new TcpLink(connection, closedPort, telemetry: null!, network: null) { Socket = socket };
        link.Expect(NodeIdentity.Unknown(closedPort), StreamPurpose.Announce);
        link.Connect(IPAddress.Loopback, isReady: true, TimeSpan.Zero);

        Assert.True(connection.IsClosed);
        Assert.Equal(DialEnd.Refused, link.FailureWithin(Deadline.Generous)?.End);
    }

    [Fact]
    public async Task Copies_leave_half_of_the_connections_to_probes()
    {
        await using var sender = new TestStreams(new() { MaxOutgoing = 2 });
        using RawListener first = new(),
            second = new();
        sender.Transport.Send(first.Identity, [1], null, StreamPurpose.Copy);
        sender.Transport.Send(second.Identity, [2], null, StreamPurpose.Copy);
        sender.Transport.Send(second.Identity, [3], null, StreamPurpose.Probe);

        using var accepted = await second.AcceptAsync();
        Assert.Equal([0, 0, 0, 1, 3], await accepted.ReadAsync(5));
        Assert.False(sender.Transport.TryTakeFailure(out _));
    }

    [Fact]
    public async Task A_member_opens_only_so_many_connections()
    {
        await using var sender = new TestStreams(new() { MaxOutgoing = 1 });
        using RawListener first = new(),
            second = new();
        sender.Transport.Send(first.Identity, [1], null);
        sender.Transport.Send(second.Identity, [1], null);
        Assert.Equal(second.Identity, await sender.FailureAsync());
    }

    [Fact]
    public async Task A_member_that_has_too_many_connections_is_not_taken_for_unreachable()
    {
        await using var sender = new TestStreams();
        await using var busy = new TestStreams(new() { MaxIncoming = 0 });

        for (var attempt = 1; attempt <= 20; attempt++)
        {
            sender.Send(busy, 1);
            await busy.RefusedAsync("too_many_connections", attempt);
            await sender.OpenAsync(0);
        }

        Assert.Empty(sender.FailedDials);
    }

    /// <summary>A firewall that drops TCP, as a listener whose backlog is full.</summary>
    [Fact]
    public async Task A_member_that_does_not_answer_fails_when_the_time_to_connect_is_over()
    {
        Needs.Linux("a full backlog that drops connections");
        await using var sender = new TestStreams(new() { ConnectTimeout = TimeSpan.FromMilliseconds(200) });
        using var silent = new RawListener(backlog: 0);
        using var first = await RawStream.ConnectAsync(silent.EndPoint);
        sender.Transport.Send(silent.Identity, [1], answer: null);
        sender.Transport.Send(silent.Identity, [2], answer: null);
        Assert.Equal(silent.Identity, await sender.FailureAsync());
        await sender.OpenAsync(0);
        Assert.False(sender.Transport.TryTakeFailure(out _), "two frames of one attempt are one failure");
        Assert.Equal("no answer within 0.2 s", Assert.Single(sender.FailedDials).Reason);
    }

    [Fact]
    public async Task A_peer_that_is_killed_while_it_reads_is_reported()
    {
        await using var sender = new TestStreams(new() { MaxQueuedBytes = 16 << 20 });
        using var peer = new RawListener();
        SendUntilRefused(sender, peer);
        Assert.Equal(peer.Identity, await sender.FailureAsync());
        var accepted = await peer.AcceptAsync();
        await accepted.ReadAsync(1000);
        accepted.Abort();

        Assert.Equal(peer.Identity, await sender.FailureAsync());
        await sender.OpenAsync(0);
        Assert.False(sender.Transport.TryTakeFailure(out _));
        Assert.Equal(0, sender.Buffers.Rented);
    }

    [Fact]
    public async Task A_peer_that_does_not_read_is_given_up_after_ten_seconds()
    {
        var clock = new FakeTimeProvider();
        await using var sender = new TestStreams(new() { Clock = clock, MaxQueuedBytes = 16 << 20 });
        using var peer = new RawListener();
        SendUntilRefused(sender, peer);
        Assert.Equal(peer.Identity, await sender.FailureAsync());
        Assert.Equal(1, sender.Refused("send_queue_full"));
        Assert.InRange(sender.Buffers.Rented, 1 << 20, 33 << 20);
        using var accepted = await peer.AcceptAsync();
        await accepted.ReadAsync(1);

        await AdvanceUntilAsync(clock, () => sender.Refused("slow_reader") == 1);
        Assert.Equal(peer.Identity, await sender.FailureAsync());
        await sender.OpenAsync(0);
    }

    [Fact]
    public async Task All_connections_share_a_bound_for_what_waits()
    {
        Needs.Linux("a full backlog that drops connections");
        await using var sender = new TestStreams(
            new() { MaxQueuedBytesInAll = 100_000, ConnectTimeout = TimeSpan.FromMinutes(1) }
        );
        using var silent = new RawListener(backlog: 0);
        using var first = await RawStream.ConnectAsync(silent.EndPoint);
        await using var other = new TestStreams();
        sender.Transport.Send(silent.Identity, new byte[90_000], answer: null);
        sender.Send(other, new byte[20_000]);
        Assert.Equal(other.Identity, await sender.FailureAsync());
        sender.Send(other, new byte[5_000]);
        Assert.Equal(5_000, (await other.ReceiveAsync()).Length);
    }

    [Fact]
    public async Task The_queue_of_failures_has_a_bound()
    {
        await using var sender = new TestStreams(new() { MaxFailures = 3 });
        using var peer = new RawListener();
        sender.Transport.CutOff(true);

        for (var time = 0; time < 10; time++)
        {
            sender.Transport.Send(peer.Identity, [1], answer: null);
        }

        Assert.Equal(3, Enumerable.Range(0, 10).Count(_ => sender.Transport.TryTakeFailure(out var _)));
    }

    /// <summary>Sends more than the system takes, until the queue is full.</summary>
    private static void SendUntilRefused(TestStreams sender, RawListener peer)
    {
        for (var time = 0; !sender.Transport.HasQueued; time++)
        {
            Assert.True(time < 1000, "the queue has no bound");
            sender.Transport.Send(peer.Identity, new byte[200_000], answer: null);
        }
    }

    internal static Task AdvanceUntilAsync(FakeTimeProvider clock, Func<bool> holds) =>
        Deadline.UntilAsync(
            () =>
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                return holds();
            },
            () => "it happens as time passes"
        );
}
