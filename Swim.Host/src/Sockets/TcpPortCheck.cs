using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Carries out a <see cref="CheckTcpPort"/> on the member's socket thread.</summary>
#pragma warning disable CA1001 // The check closes its socket when it ends, at the latest after its timeout.
internal sealed class TcpPortCheck : IServedSocket
#pragma warning restore CA1001
{
    private readonly IPEndPoint _remote;
    private readonly TimeSpan _holdTime;
    private readonly SocketThread _thread;
    private readonly ITimer _timeout;
    private Action<DialEnd>? _ended;
    private Socket? _socket;

    private TcpPortCheck(CheckTcpPort check, SocketThread thread, Action<DialEnd> ended)
    {
        (_remote, _holdTime) = (check.EndPoint, check.HoldTime);
        _thread = thread;
        _ended = ended;
        _timeout = thread.CreateTimer(TimeProvider.System, () =>
            End(WantsToRead ? DialEnd.Connected : DialEnd.Ignored)
        );
    }

    /// <summary>Whether the connection is open, and is held.</summary>
    public bool WantsToRead { get; private set; }

    public bool WantsToWrite => !WantsToRead;

    /// <param name="source">The local address to connect from, so that firewalls treat the check like the member's streams.</param>
    /// <param name="thread">Runs the check, and calls back.</param>
    public static void Check(
        CheckTcpPort check,
        IPAddress source,
        SocketThread thread,
        Action<DialEnd> ended
    ) => thread.Post(() => new TcpPortCheck(check, thread, ended).Begin(source, check.Timeout));

    public void Read()
    {
        if (WantsToRead)
        {
            // A server of another protocol may speak first.
            End(
                _socket!.Receive(new byte[1], SocketFlags.None, out _) > 0
                    ? DialEnd.Connected
                    : DialEnd.Closed
            );
        }
    }

    public void Write()
    {
        try
        {
            var result = ConnectResult.Of(_socket!, _remote);
            WantsToRead = result == SocketError.Success && _holdTime > TimeSpan.Zero;

            if (WantsToRead)
            {
                _timeout.Change(_holdTime, Timeout.InfiniteTimeSpan);
            }
            else
            {
                End(result);
            }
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

    private void End(SocketError error) =>
        End(UdpPortCheck.IsMissingLoopback(_remote, error) ? DialEnd.Refused : ConnectResult.EndOf(error));

    private void End(DialEnd end)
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

        ended(end);
    }
}
