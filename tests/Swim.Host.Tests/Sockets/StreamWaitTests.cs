namespace Swim.Host.Tests;

/// <summary>How the streams wait for their sockets under the habits of macOS and Windows.</summary>
public sealed class StreamWaitTests
{
    [Fact]
    public async Task Frames_pass_although_signals_interrupt_every_other_wait()
    {
        await using var sender = new TestStreams(select: InterruptedSelect());
        await using var receiver = new TestStreams(select: InterruptedSelect());

        for (byte number = 0; number < 10; number++)
        {
            sender.Send(receiver, number);
            Assert.Equal([number], await receiver.ReceiveAsync());
        }
    }

    /// <summary>The lists of an interrupted wait still hold all sockets, and a socket that counts as ready counts as connected.</summary>
    [Fact]
    public async Task An_interrupted_wait_makes_no_socket_ready()
    {
        var clock = new FakeTimeProvider();
        await using var receiver = new TestStreams();
        await using var sender = new TestStreams(new() { Clock = clock }, select: (_, _, _, _) =>
            throw new SocketException((int)SocketError.Interrupted)
        );

        sender.Send(receiver, 1);
        await StreamFailureTests.AdvanceUntilAsync(clock, () => sender.Transport.HasQueued);

        Assert.Equal(receiver.Identity, await sender.FailureAsync());
        Assert.False(receiver.Transport.HasQueued);
    }

    [Fact]
    public void The_time_to_connect_outlasts_the_two_seconds_that_windows_takes_to_report_a_refusal()
    {
        Assert.True(StreamSettings.ConnectTimeoutOn(isWindows: true) > TimeSpan.FromSeconds(2.5));
        Assert.Equal(TimeSpan.FromSeconds(2), StreamSettings.ConnectTimeoutOn(isWindows: false));
    }

    [Fact]
    public async Task A_refusal_is_reported_before_the_time_to_connect_is_over()
    {
        await using var sender = new TestStreams();
        var refused = new TaskCompletionSource<NodeIdentity>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        sender.Transport.DialFailed = failure =>
            refused.TrySetResult(failure.End == DialEnd.Refused ? failure.Member : default);
        var ended = new RawListener();
        ended.Dispose();

        sender.Transport.Send(ended.Identity, [1], answer: null);

        Assert.Equal(ended.EndPoint, (await refused.Task.Within("the refusal is reported")).EndPoint);
    }

    private static Action<List<Socket>, List<Socket>, List<Socket>, TimeSpan> InterruptedSelect()
    {
        var calls = 0;

        return (reading, writing, failed, wait) =>
        {
            if (++calls % 2 == 1)
            {
                throw new SocketException((int)SocketError.Interrupted);
            }

            Socket.Select(reading, writing, failed, wait);
        };
    }
}
