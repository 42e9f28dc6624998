using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Moves bytes between a <see cref="StreamConnection"/> and its socket. No call waits, and any fault closes the connection.</summary>
internal sealed class TcpLink(
    StreamConnection connection,
    IPEndPoint remote,
    NodeTelemetry telemetry,
    TestNetwork? network
)
{
    private bool _hasRead;
    private SocketError _connectError;
    private (NodeIdentity Member, StreamPurpose Purpose)? _expected;

    public StreamConnection Connection => connection;

    public IPEndPoint Remote => remote;

    public Socket? Socket { get; set; }

    public bool IsIncoming => connection.IsIncoming;

    /// <summary>Whether no frame has arrived, and no byte waits to be read.</summary>
    public bool IsSilent => !_hasRead && Socket?.Available == 0;

    /// <summary>Whether it is connecting or closing, or has bytes to write or to read.</summary>
    public bool IsBusy =>
        ConnectBy is not null
        || connection.IsClosed
        || connection.QueuedBytes > 0
        || Socket!.Poll(0, SelectMode.SelectRead);

    /// <summary>When the time to connect is over; null once it is connected.</summary>
    public TimeSpan? ConnectBy { get; set; }

    /// <summary>Whether this outgoing link takes the frames for that address.</summary>
    public bool Serves(IPEndPoint address) => remote.Equals(address) && !connection.IsWatch;

    /// <summary>Notes what a frame is for, in case the link cannot be connected.</summary>
    public void Expect(NodeIdentity member, StreamPurpose purpose) =>
        _expected = _expected?.Purpose <= purpose ? _expected : (member, purpose);

    /// <summary>
    /// Why it could not be connected; null if that says nothing about the path. A member that resets a connection has too many, and can be
    /// reached. So can one for which this process had no handle (R20.15).
    /// </summary>
    public DialFailure? FailureWithin(TimeSpan timeout)
    {
        if (
            _connectError
                is SocketError.Success
                    or SocketError.ConnectionReset
                    or SocketError.TooManyOpenSockets
            || connection.IsWatch
            || _expected is not var (member, purpose)
        )
        {
            return null;
        }

        var end = ConnectResult.EndOf(_connectError);
        var reason = end switch
        {
            DialEnd.Ignored => $"no answer within {timeout.TotalSeconds} s",
            DialEnd.Rejected => "rejected by a firewall",
            _ => new SocketException((int)_connectError).Message,
        };
        return new(member, purpose, end, reason);
    }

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

                ConnectResult.Prepare(Socket);
                network?.Dial(Socket, remote);
                Socket.Connect(remote);
            }
            else if (isReady)
            {
                ConnectBy = null;
                _connectError = ConnectResult.Of(Socket, remote);
            }
            else if (now >= ConnectBy)
            {
                _connectError = SocketError.TimedOut;
            }
        }
        catch (SocketException exception)
        {
            _connectError = exception.SocketErrorCode;
        }

        if (_connectError is SocketError.WouldBlock or SocketError.InProgress)
        {
            _connectError = SocketError.Success;
        }
        else if (_connectError != SocketError.Success)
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
            network?.Traffic.CountBytes(Socket!, count, isSent);
        }
        else if (error != SocketError.WouldBlock)
        {
            connection.Close();
        }

        return count > 0;
    }
}
