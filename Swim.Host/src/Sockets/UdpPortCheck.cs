using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Asks a machine whether a UDP port is closed. A machine answers a datagram for a closed port with an ICMP error, which the system
/// reports only to a connected socket. So each check has a socket of its own, which sends an empty datagram.
/// </summary>
#pragma warning disable CA1001 // The check closes its socket when it ends, at the latest after its timeout.
internal sealed class UdpPortCheck : IServedSocket
#pragma warning restore CA1001
{
    private readonly IPEndPoint _remote;
    private readonly SocketThread _thread;
    private readonly ITimer _timeout;
    private Socket? _socket;
    private volatile bool _hasAsked;
    private Action<object>? _ended;

    private UdpPortCheck(IPEndPoint remote, SocketThread thread, Action<object> ended)
    {
        _remote = remote;
        _thread = thread;
        _ended = ended;
        _timeout = thread.CreateTimer(TimeProvider.System, () => End(false));
    }

    public bool WantsToRead => true;

    public bool WantsToWrite => false;

    /// <param name="thread">Runs the check, and calls back.</param>
    /// <param name="ended">
    /// Gets true if the machine says that the port is closed, false if it is silent, and an <see cref="UnauthorizedAccessException"/> if a firewall of this
    /// machine forbids the check.
    /// </param>
    public static UdpPortCheck Check(CheckUdpPort errand, SocketThread thread, Action<object> ended)
    {
        var check = new UdpPortCheck(errand.EndPoint, thread, ended);
        thread.Post(() => check.Begin(errand.Source));
        return check;
    }

    /// <summary>Whether an error shows that the machine lacks a loopback address. The name localhost also stands for ::1 where IPv6 is turned off.</summary>
    public static bool IsMissingLoopback(IPEndPoint endPoint, SocketError error) =>
        error
            is SocketError.AddressFamilyNotSupported
                or SocketError.AddressNotAvailable
                or SocketError.NetworkUnreachable
        && IPAddress.IsLoopback(endPoint.Address);

    /// <summary>
    /// Sends another datagram to a port, if this check is for that port. The member calls this just before it sends its own datagram to that port.
    /// <para>
    /// After six ICMP errors, Linux sends a host only one error a second, in answer to the first datagram that comes. The member's probes and retransmissions
    /// would otherwise use up all those errors, on a socket that never sees them.
    /// </para>
    /// </summary>
    public void AskAgain(IPEndPoint endPoint)
    {
        if (!_hasAsked || !endPoint.Equals(_remote))
        {
            return;
        }

        try
        {
            // The system reports the answer to an earlier datagram as the failure of this one.
            _socket!.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out var error);

            if (error is not (SocketError.Success or SocketError.WouldBlock))
            {
                _thread.Post(() => Answered(error));
            }
        }
        catch (ObjectDisposedException)
        {
            // The check has ended meanwhile.
        }
    }

    public void Read()
    {
        _socket!.Receive(stackalloc byte[1], SocketFlags.None, out var error);

        if (error != SocketError.WouldBlock)
        {
            Answered(error);
        }
    }

    public void Write() { }

    private void Begin(IPAddress? source)
    {
        _timeout.Change(CheckUdpPort.AnswerTimeout, Timeout.InfiniteTimeSpan);

        try
        {
            _socket = new Socket(_remote.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            _thread.Add(_socket, this);

            if (source?.AddressFamily == _remote.AddressFamily)
            {
                _socket.Bind(new IPEndPoint(source, 0));
            }

            _socket.Connect(_remote);
            _socket.Blocking = false;
            _socket.Send(ReadOnlySpan<byte>.Empty);
            _hasAsked = true;
        }
        catch (SocketException exception)
        {
            Answered(exception.SocketErrorCode);
        }
    }

    private void Answered(SocketError error)
    {
        // Windows reports the ICMP error as a reset.
        var isClosed =
            error is SocketError.ConnectionRefused or SocketError.ConnectionReset
            || IsMissingLoopback(_remote, error);

        End(error == SocketError.AccessDenied ? new UnauthorizedAccessException() : isClosed);
    }

    private void End(object result)
    {
        if (_ended is not { } ended)
        {
            return;
        }

        _ended = null;
        _timeout.Dispose();

        if (_socket is not null)
        {
            _thread.Close(_socket);
        }

        ended(result);
    }
}
