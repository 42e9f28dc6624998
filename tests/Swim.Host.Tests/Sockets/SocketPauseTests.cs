namespace Swim.Host.Tests;

/// <summary>The thread of the channels pauses between the writes of a fast sender.</summary>
public sealed class SocketPauseTests
{
    [Fact]
    public async Task Work_that_pauses_again_and_again_keeps_running_and_lets_the_sockets_be_read()
    {
        var thread = new SocketThread();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var reader = new Reader();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var runs = 0;

        thread.Post(() => thread.Add(socket, reader));
        thread.Post(Repeat);

        await ended.Task.Within("the datagram is noticed");

        void Repeat()
        {
            if (++runs == 10)
            {
                socket.SendTo("!"u8, socket.LocalEndPoint!);
            }

            if (reader.IsReadable)
            {
                thread.Close(socket);
                ended.SetResult();
            }
            else
            {
                thread.PostDelayed(Repeat);
            }
        }
    }

    private sealed class Reader : IServedSocket
    {
        public bool IsReadable { get; private set; }

        public bool WantsToRead => true;

        public bool WantsToWrite => false;

        public void Read() => IsReadable = true;

        public void Write() { }
    }
}
