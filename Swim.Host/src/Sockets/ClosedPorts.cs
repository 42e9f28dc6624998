using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Asks machines whether a UDP port is closed. A machine answers a datagram for a closed port with an ICMP error, which the system
/// reports only to a connected socket. So each port has a socket of its own, which sends an empty datagram.
/// </summary>
internal sealed class ClosedPorts
{
    private readonly SocketThread _thread;
    private readonly HashSet<Socket> _waiting = [];
    private readonly ConcurrentDictionary<IPEndPoint, Socket> _asked = [];
    private readonly ITimer _timeout;
    private Action<object>? _ended;

    private ClosedPorts(SocketThread thread, Action<object> ended)
    {
        _thread = thread;
        _ended = ended;
        _timeout = thread.CreateTimer(TimeProvider.System, () => End(false));
    }

    /// <param name="thread">Runs the check, and calls back.</param>
    /// <param name="ended">
    /// Gets true if the machine of each endpoint says that the port is closed, false if any is silent, and an
    /// <see cref="UnauthorizedAccessException"/> if a firewall of this machine forbids the check.
    /// </param>
    public static ClosedPorts Check(CheckPortsClosed check, SocketThread thread, Action<object> ended)
    {
        var ports = new ClosedPorts(thread, ended);
        thread.Post(() => ports.Begin(check));
        return ports;
    }

    /// <summary>
    /// Sends another datagram to a port, if the port belongs to this check. The member calls this just before it sends its own datagram to that port.
    /// <para>
    /// After six ICMP errors, Linux sends a host only one error a second, in answer to the first datagram that comes. The member's probes and retransmissions
    /// would otherwise use up all those errors, on a socket that never sees them.
    /// </para>
    /// </summary>
    public void AskAgain(IPEndPoint endPoint)
    {
        if (!_asked.TryGetValue(endPoint, out var socket))
        {
            return;
        }

        try
        {
            // The system reports the answer to an earlier datagram as the failure of this one.
            socket.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out var error);

            if (error is not (SocketError.Success or SocketError.WouldBlock))
            {
                _thread.Post(() => OnError(socket, endPoint, error));
            }
        }
        catch (ObjectDisposedException)
        {
            // The port has answered meanwhile, or the check has ended.
        }
    }

    private void Begin(CheckPortsClosed check)
    {
        _timeout.Change(CheckPortsClosed.AnswerTimeout, Timeout.InfiniteTimeSpan);

        foreach (var endPoint in check.EndPoints.TakeWhile(_ => _ended is not null))
        {
            Ask(endPoint, check.Source);
        }

        EndIfAllClosed();
    }

    private void Ask(IPEndPoint endPoint, IPAddress? source)
    {
        Socket? socket = null;

        try
        {
            socket = new Socket(endPoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            _waiting.Add(socket);
            _thread.Add(socket, new Port(this, socket, endPoint));

            if (source?.AddressFamily == endPoint.AddressFamily)
            {
                socket.Bind(new IPEndPoint(source, 0));
            }

            socket.Connect(endPoint);
            socket.Blocking = false;
            socket.Send(ReadOnlySpan<byte>.Empty);
            _asked[endPoint] = socket;
        }
        catch (SocketException exception)
        {
            Answered(socket, endPoint, exception.SocketErrorCode);
        }
    }

    private void OnError(Socket socket, IPEndPoint endPoint, SocketError error)
    {
        Answered(socket, endPoint, error);
        EndIfAllClosed();
    }

    private void Answered(Socket? socket, IPEndPoint endPoint, SocketError error)
    {
        if (socket is not null && _waiting.Remove(socket))
        {
            _thread.Close(socket);
        }

        var isClosed = error switch
        {
            // Windows reports the ICMP error as a reset.
            SocketError.ConnectionRefused or SocketError.ConnectionReset => true,

            // The name localhost also stands for ::1 on a machine that has IPv6 turned off.
            SocketError.AddressFamilyNotSupported
            or SocketError.AddressNotAvailable
            or SocketError.NetworkUnreachable => IPAddress.IsLoopback(endPoint.Address),
            _ => false,
        };

        if (!isClosed)
        {
            End(error == SocketError.AccessDenied ? new UnauthorizedAccessException() : false);
        }
    }

    private void EndIfAllClosed()
    {
        if (_waiting.Count == 0)
        {
            End(true);
        }
    }

    private void End(object result)
    {
        _timeout.Dispose();
        _waiting.ToList().ForEach(_thread.Close);
        _waiting.Clear();
        _ended?.Invoke(result);
        _ended = null;
    }

    private sealed class Port(ClosedPorts check, Socket socket, IPEndPoint endPoint) : IServedSocket
    {
        public bool WantsToRead => true;

        public bool WantsToWrite => false;

        public void Read()
        {
            socket.Receive(stackalloc byte[1], SocketFlags.None, out var error);

            if (error != SocketError.WouldBlock)
            {
                check.OnError(socket, endPoint, error);
            }
        }

        public void Write() { }
    }
}
