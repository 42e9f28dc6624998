namespace Swim.Host.Tests.Loop;

/// <summary>R20.15: the thread of the channels works without the socket that wakes it, and opens that when a handle is free.</summary>
[Trait("Tier", "Slow")]
public sealed class WakeSocketTests
{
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

    private sealed class Silent : IServedSocket
    {
        public bool WantsToRead => true;

        public bool WantsToWrite => false;

        public void Read() { }

        public void Write() { }
    }
}
