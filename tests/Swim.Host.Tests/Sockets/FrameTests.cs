namespace Swim.Host.Tests;

/// <summary>Frames between members that do as they should.</summary>
public sealed class FrameTests
{
    [Fact]
    public async Task Both_ends_send_frames_over_one_connection()
    {
        await using var one = new TestStreams();
        await using var other = new TestStreams();

        for (byte number = 0; number < 3; number++)
        {
            one.Send(other, 1, number);
            var question = await other.TakeAsync();
            Assert.Equal([1, number], question.Data.ToArray());
            other.Transport.Send(one.Identity, [2, number], question.Connection);
            question.Return();
            Assert.Equal([2, number], await one.ReceiveAsync("the answer arrives"));
        }

        Assert.Equal(1, one.Transport.OpenConnections);
        Assert.Equal(1, other.Transport.OpenConnections);
    }

    [Fact]
    public async Task An_answer_to_a_closed_connection_fails_and_opens_no_other_one()
    {
        await using var one = new TestStreams();
        await using var other = new TestStreams();
        one.Send(other, 1);
        var question = await other.TakeAsync();
        one.Transport.CutOff(true);
        await other.OpenAsync(0);
        one.Transport.CutOff(false);

        other.Transport.Send(one.Identity, [2], question.Connection);
        question.Return();
        Assert.Equal(one.Identity, await other.FailureAsync());
        Assert.Equal(0, other.Transport.OpenConnections);
    }

    [Theory]
    [InlineData("::1", "::1")]
    [InlineData("::", "::1")]
    [InlineData("::", "127.0.0.1")]
    [InlineData("0.0.0.0", "127.0.0.1")]
    public async Task Members_listen_at_the_addresses_of_their_udp_sockets(string bind, string reached)
    {
        Needs.Addresses(bind, reached);
        await using var listener = new TestStreams(at: new IPEndPoint(IPAddress.Parse(bind), 0));
        await using var sender = new TestStreams(at: new IPEndPoint(IPAddress.Parse(reached), 0));
        var endPoint = new IPEndPoint(IPAddress.Parse(reached), listener.EndPoint.Port);
        sender.Transport.Send(NodeIdentity.Create(endPoint), [1], answer: null);
        var frame = await listener.TakeAsync();

        // The answer without the connection: the one that listens at all addresses connects as well.
        frame.Return();
        listener.Send(sender, 2);
        Assert.Equal([2], await sender.ReceiveAsync());
    }

    [Fact]
    public async Task Frames_of_every_size_arrive_as_they_were_sent_and_in_order()
    {
        int[] sizes = [1, 4095, 4096, 4097, 8192, 100_000, StreamSettings.MaxFrameSize, 2];
        var settings = new StreamSettings { MaxReceivedFrames = 2 };
        await using var sender = new TestStreams(settings);
        await using var receiver = new TestStreams(settings);
        var random = new Random(1);
        var frames = sizes.Select(size => new byte[size]).ToList();
        frames.ForEach(random.NextBytes);
        frames.ForEach(frame => sender.Send(receiver, frame));

        foreach (var frame in frames)
        {
            Assert.Equal(frame, await receiver.ReceiveAsync($"the frame of {frame.Length} bytes arrives"));
        }

        await Deadline.UntilAsync(() => sender.Buffers.Rented == 0, () => "what was written is returned");
    }

    /// <summary>The first connection is gone, and another one takes its place.</summary>
    [Fact]
    public async Task A_peer_that_restarted_gets_frames_again()
    {
        await using var sender = new TestStreams();
        var former = new TestStreams();
        sender.Send(former, 1);
        Assert.Equal([1], await former.ReceiveAsync());
        await former.DisposeAsync();
        await sender.OpenAsync(0);

        await using var restarted = new TestStreams(at: former.EndPoint);
        sender.Send(restarted, 2);
        Assert.Equal([2], await restarted.ReceiveAsync());
        Assert.False(sender.Transport.TryTakeFailure(out _));
    }
}
