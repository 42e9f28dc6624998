using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Moves bytes between a <see cref="StreamConnection"/> and its socket. No call waits, and any fault closes the connection.</summary>
internal sealed class TcpLink(StreamConnection connection, IPEndPoint remote, NodeTelemetry telemetry)
{
    private bool _hasRead;

    public StreamConnection Connection => connection;

    public IPEndPoint Remote => remote;

    public Socket? Socket { get; set; }

    public bool IsIncoming { get; init; }

    /// <summary>Whether no frame has arrived, and no byte waits to be read.</summary>
    public bool IsSilent => !_hasRead && Socket?.Available == 0;

    /// <summary>When the time to connect is over; null once it is connected.</summary>
    public TimeSpan? ConnectBy { get; set; }

    /// <summary>Why it could not be connected.</summary>
    public SocketError ConnectError { get; private set; }

    /// <summary>The member that is unreachable if it cannot be connected; none if only Announces wait for it.</summary>
    public NodeIdentity? Expected { get; set; }

    /// <summary>Begins to connect, from the address at which this member listens, or looks whether that has ended.</summary>
    public void Connect(IPAddress from, bool isReady, TimeSpan now)
    {
        try
        {
            if (Socket is null)
            {
                Socket = new(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);

                // Frames are written whole, so there is nothing to wait for.
                (Socket.Blocking, Socket.NoDelay) = (false, true);

                if (!SwimNodeOptions.IsAny(from))
                {
                    Socket.Bind(new IPEndPoint(from, 0));
                }

                Socket.Connect(remote);
            }
            else if (isReady)
            {
                ConnectBy = null;
                ConnectError = (SocketError)
                    Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            }
            else if (now >= ConnectBy)
            {
                ConnectError = SocketError.TimedOut;
            }
        }
        catch (SocketException exception)
        {
            ConnectError = exception.SocketErrorCode;
        }

        if (ConnectError is SocketError.WouldBlock or SocketError.InProgress)
        {
            ConnectError = SocketError.Success;
        }
        else if (ConnectError != SocketError.Success)
        {
            connection.Close();
        }
    }

    public void Write(TimeSpan now)
    {
        while (
            !connection.IsClosed
            && connection.QueuedBytes > 0
            && Socket!.Send(connection.Unwritten, SocketFlags.None, out var error) is var count
            && Moved(count, error, isSent: true)
        )
        {
            connection.Wrote(count, now);
        }
    }

    /// <summary>Reads no more than one frame, so that all connections get their turn.</summary>
    public StreamFrame? Read(TimeSpan now)
    {
        StreamFrame? frame = null;

        while (
            frame is null
            && connection is { IsClosed: false, IsPaused: false }
            && Socket!.Receive(connection.Room, SocketFlags.None, out var error) is var count
            && Moved(count, error, isSent: false)
        )
        {
            frame = connection.Read(count, now);
        }

        return frame;
    }

    /// <summary>Gives the socket away if this is the first frame of an incoming connection, and asks for a channel.</summary>
    public bool TryHandOver(StreamFrame frame, Action<Socket, byte[]>? taker)
    {
        var isFirst = !_hasRead;
        _hasRead = true;

        if (!isFirst || !IsIncoming || taker is null || !ChannelGreeting.Begins(frame.Data))
        {
            return false;
        }

        var greeting = frame.Data[..Math.Min(frame.Length, ChannelFrames.MaxHandshakeSize)];
        taker(Socket!, greeting.ToArray());
        frame.Return();
        Socket = null;
        connection.Close();
        return true;
    }

    private bool Moved(int count, SocketError error, bool isSent)
    {
        if (count > 0)
        {
            telemetry.StreamBytes(count, isSent);
        }
        else if (error != SocketError.WouldBlock)
        {
            connection.Close();
        }

        return count > 0;
    }
}
