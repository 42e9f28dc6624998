using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Carries out a <see cref="CheckTcpPort"/> on the member's socket thread.</summary>
#pragma warning disable CA1001 // The check closes its socket when it ends, at the latest after its timeout.
internal sealed class TcpPortCheck : IServedSocket
#pragma warning restore CA1001
{
    private readonly IPEndPoint _remote;
    private readonly SocketThread _thread;
    private readonly ITimer _timeout;
    private Action<DialEnd>? _ended;
    private Socket? _socket;

    private TcpPortCheck(IPEndPoint remote, SocketThread thread, Action<DialEnd> ended)
    {
        _remote = remote;
        _thread = thread;
        _ended = ended;
        _timeout = thread.CreateTimer(TimeProvider.System, () => End(SocketError.TimedOut));
    }

    public bool WantsToRead => false;

    public bool WantsToWrite => true;

    /// <param name="source">The local address to connect from, so that firewalls treat the check like the member's streams.</param>
    /// <param name="thread">Runs the check, and calls back.</param>
    public static void Check(
        CheckTcpPort check,
        IPAddress source,
        SocketThread thread,
        Action<DialEnd> ended
    ) => thread.Post(() => new TcpPortCheck(check.EndPoint, thread, ended).Begin(source, check.Timeout));

    public void Read() { }

    public void Write()
    {
        try
        {
            End(ConnectResult.Of(_socket!, _remote));
        }
        catch (SocketException exception)
        {
            End(exception.SocketErrorCode);
        }
    }

    private void Begin(IPAddress source, TimeSpan timeout)
    {
        _timeout.Change(timeout, Timeout.InfiniteTimeSpan);

        try
        {
            _socket = new Socket(_remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            _thread.Add(_socket, this);
            _socket.Blocking = false;

            if (source.AddressFamily == _remote.AddressFamily && !SwimNodeOptions.IsAny(source))
            {
                _socket.Bind(new IPEndPoint(source, 0));
            }

            ConnectResult.Prepare(_socket);
            _socket.Connect(_remote);
        }
        catch (SocketException exception)
            when (exception.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The socket becomes writable when the attempt has ended.
        }
        catch (SocketException exception)
        {
            End(exception.SocketErrorCode);
        }
    }

    private void End(SocketError error)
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

        ended(UdpPortCheck.IsMissingLoopback(_remote, error) ? DialEnd.Refused : ConnectResult.EndOf(error));
    }
}
