namespace Swim.Host.Tests;

/// <summary>R20.15: the thread of the channels works without the socket that wakes it, and opens that when a handle is free.</summary>
[Trait("Tier", "Slow")]
public sealed class WakeSocketTests : IDisposable
{
    private readonly UdpClient _silent = new(new IPEndPoint(IPAddress.Loopback, 0));

    [Fact]
    public async Task A_socket_that_could_not_be_opened_is_opened_later()
    {
        var attempts = 0;
        var thread = new SocketThread
        {
            TryOpenWake = () => Interlocked.Increment(ref attempts) == 1 ? null : WakeSocket.TryOpen(),
        };
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        thread.Post(() => thread.Add(socket, new Silent()));

        await Deadline.UntilAsync(() => Volatile.Read(ref attempts) == 2, () => "it is opened again");
        thread.Post(() => thread.Close(socket));
        thread.Post(closed.SetResult);
        await closed.Task.Within("the socket is closed");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TCP_carries_the_signal_where_UDP_is_refused_or_dropped(bool isRefused)
    {
        using var wake = WakeSocket.Open(OpenBlockedUdp, WakeSocket.OpenTcp);
        Assert.Equal(SocketType.Stream, wake.Receiver.SocketType);
        Assert.False(wake.Receiver.Poll(0, SelectMode.SelectRead));

        wake.Signal();

        Assert.True(wake.Receiver.Poll(Deadline.Generous, SelectMode.SelectRead));

        // A socket that is connected to a silent one never hears itself.
        WakeSocket OpenBlockedUdp()
        {
            var udp = isRefused
                ? throw new SocketException((int)SocketError.AccessDenied)
                : WakeSocket.OpenUdp();
            udp.Receiver.Connect(_silent.Client.LocalEndPoint!);
            return udp;
        }
    }

    public void Dispose() => _silent.Dispose();

    private sealed class Silent : IServedSocket
    {
        public bool WantsToRead => true;

        public bool WantsToWrite => false;

        public void Read() { }

        public void Write() { }
    }
}
