using System.Buffers.Binary;

namespace Swim.Host.Tests;

/// <summary>A TCP connection that sends what the test says.</summary>
internal sealed class RawStream(Socket socket) : IDisposable
{
    /// <summary>Connects, from another address of the loopback network if one is given.</summary>
    public static async Task<RawStream> ConnectAsync(IPEndPoint to, string? from = null)
    {
        var socket = new Socket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

        if (from is not null)
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        }

        await socket.ConnectAsync(to, Deadline.Token).AsTask().Within("it connects");
        return new RawStream(socket);
    }

    /// <summary>Connects, and waits until the other end closed the connection. That can be before it is established.</summary>
    public static async Task RefusedAsync(IPEndPoint by, string? from = null)
    {
        try
        {
            using var stream = await ConnectAsync(by, from);
            await stream.ClosedAsync();
        }
        catch (SocketException exception)
        {
            Assert.Equal(SocketError.ConnectionReset, exception.SocketErrorCode);
        }
    }

    /// <summary>A length and so many bytes of a frame, which may be fewer than the length says.</summary>
    public static byte[] Frame(int length, int bytes)
    {
        var frame = new byte[sizeof(int) + bytes];
        BinaryPrimitives.WriteInt32BigEndian(frame, length);
        return frame;
    }

    public Task SendAsync(params byte[] data) =>
        socket.SendAsync(data, Deadline.Token).AsTask().Within("the bytes are sent");

    /// <summary>Reads exactly so many bytes.</summary>
    public async Task<byte[]> ReadAsync(int count)
    {
        using var stream = new NetworkStream(socket, ownsSocket: false);
        var data = new byte[count];
        await stream.ReadExactlyAsync(data, Deadline.Token).Within($"{count} bytes arrive");
        return data;
    }

    /// <summary>Waits until the other end closed the connection; fails if it sends something.</summary>
    public async Task ClosedAsync()
    {
        try
        {
            var count = await socket
                .ReceiveAsync(new byte[1], Deadline.Token)
                .AsTask()
                .Within("the connection is closed");
            Assert.Equal(0, count);
        }
        catch (SocketException exception)
        {
            Assert.Equal(SocketError.ConnectionReset, exception.SocketErrorCode);
        }
    }

    /// <summary>Ends as the connection of a process that is killed with data unread.</summary>
    public void Abort() => socket.Close(timeout: 0);

    public void Dispose() => socket.Dispose();
}

/// <summary>A member that accepts connections when the test says so.</summary>
internal sealed class RawListener : IDisposable
{
    // An address of its own, if there is one: once it is closed, no node takes its place, and no connection to it reaches itself.
    private static readonly IPAddress Address = IPAddress.Parse(
        Needs.HasAddress("127.0.0.9") ? "127.0.0.9" : "127.0.0.1"
    );

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public RawListener(int port = 0, int backlog = 16)
    {
        _socket.ReceiveBufferSize = 4096;
        _socket.Bind(new IPEndPoint(Address, port));
        _socket.Listen(backlog);
        EndPoint = (IPEndPoint)_socket.LocalEndPoint!;
        Identity = NodeIdentity.Create(EndPoint);
    }

    public IPEndPoint EndPoint { get; }

    public NodeIdentity Identity { get; }

    /// <summary>Whether a connection waits to be accepted.</summary>
    public bool HasPending => _socket.Poll(0, SelectMode.SelectRead);

    public async Task<RawStream> AcceptAsync()
    {
        var accepting = _socket.AcceptAsync(Deadline.Token).AsTask();
        return new RawStream(await accepting.Within("a connection arrives"));
    }

    public void Dispose() => _socket.Dispose();
}
