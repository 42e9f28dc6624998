using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Counts what the members of a test cluster have sent to each other and not yet received, so that the test's clock can wait for its arrival. The sockets
/// cannot tell, because macOS delivers on loopback only shortly after the send. Any thread may use it.
/// </summary>
internal sealed class TestTraffic
{
    private readonly Lock _lock = new();
    private readonly Dictionary<IPEndPoint, Host> _hosts = [];
    private readonly List<Connection> _connections = [];
    private readonly Dictionary<Socket, Side> _sides = [];
    private long _changedAt;

    /// <summary>
    /// After this real time without any traffic, all that is still in flight counts as lost. Even loopback drops a datagram if the receiver's
    /// buffer is full. Tests change it.
    /// </summary>
    public TimeSpan LossTime { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether each datagram, connection, byte and close has arrived, or is lost.</summary>
    public bool HasArrived()
    {
        using var scope = _lock.EnterScope();
        Forget(connection => connection.IsOver);

        if (!_hosts.Values.Any(host => host.Datagrams > 0) && !_connections.Exists(one => one.IsInFlight))
        {
            return true;
        }

        if (TimeProvider.System.GetElapsedTime(_changedAt) < LossTime)
        {
            return false;
        }

        Forget(connection => connection.IsInFlight);
        _hosts.Values.ToList().ForEach(host => host.Datagrams = 0);
        return true;
    }

    /// <summary>Adds a member that has bound its ports, which may have been those of a member that has ended.</summary>
    public Host Add(IPEndPoint endPoint)
    {
        using var scope = EnterToChange();
        return _hosts[endPoint] = new Host();
    }

    public void End(Host host)
    {
        using var scope = EnterToChange();
        (host.HasEnded, host.Datagrams) = (true, 0);
    }

    public bool HasEnded(IPEndPoint endPoint)
    {
        using var scope = _lock.EnterScope();
        return _hosts.GetValueOrDefault(endPoint)?.HasEnded == true;
    }

    /// <summary>Counts 1 before a datagram is sent, and -1 when it has been queued at its receiver or could not be sent.</summary>
    public void CountDatagrams(IPEndPoint receiver, int change)
    {
        using var scope = EnterToChange();

        if (_hosts.GetValueOrDefault(receiver) is { HasEnded: false } host)
        {
            // Members outside of the test cluster send datagrams that were not counted.
            host.Datagrams = Math.Max(0, host.Datagrams + change);
        }
    }

    /// <summary>
    /// Records a new connection, and returns false if the other member has ended. Only a bound socket is tracked, because its port identifies the connection.
    /// </summary>
    public bool TryDial(Host host, Socket socket, IPEndPoint other)
    {
        var from = socket.LocalEndPoint;
        using var scope = EnterToChange();
        var listener = _hosts.GetValueOrDefault(other);
        Forget(connection => connection.IsOver);

        if (listener is { HasEnded: false } && from is not null)
        {
            _sides[socket] = new Side(host) { Socket = socket };
            _connections.Add(new Connection(from, _sides[socket], new Side(listener)));
        }

        return listener?.HasEnded != true;
    }

    public void Accepted(Host host, Socket socket, IPEndPoint from)
    {
        using var scope = EnterToChange();
        var dialed = _connections.Find(one =>
            one.From.Equals(from) && one.Listener.Host == host && one.Listener.Socket is null
        );

        if (dialed is not null)
        {
            dialed.Listener.Socket = socket;
            _sides[socket] = dialed.Listener;
        }
    }

    /// <summary>Counts what one call has written to a TCP socket or read from it.</summary>
    public void CountBytes(Socket socket, int count, bool isSent)
    {
        using var scope = EnterToChange();

        if (count > 0 && _sides.TryGetValue(socket, out var side))
        {
            side.Written += isSent ? count : 0;
            side.Read += isSent ? 0 : count;
        }
    }

    private Lock.Scope EnterToChange()
    {
        var scope = _lock.EnterScope();
        _changedAt = TimeProvider.System.GetTimestamp();
        return scope;
    }

    private void Forget(Predicate<Connection> isForgotten)
    {
        foreach (var connection in _connections.FindAll(isForgotten))
        {
            _connections.Remove(connection);
            _sides.Remove(connection.Dialer.Socket!);

            if (connection.Listener.Socket is { } accepted)
            {
                _sides.Remove(accepted);
            }
        }
    }

    /// <summary>The counts of one member. The lock of <see cref="TestTraffic"/> guards them.</summary>
    internal sealed class Host
    {
        public bool HasEnded { get; set; }

        /// <summary>The number of datagrams that are on their way to the member.</summary>
        public int Datagrams { get; set; }
    }

    /// <summary>One end of a connection. The listener's end has no socket until the listener has accepted the connection.</summary>
    private sealed class Side(Host host)
    {
        public Host Host => host;
        public Socket? Socket { get; set; }
        public long Written { get; set; }
        public long Read { get; set; }
        public bool IsClosed => host.HasEnded || Socket?.SafeHandle.IsClosed == true;
    }

    private sealed record Connection(EndPoint From, Side Dialer, Side Listener)
    {
        /// <summary>Whether the connection needs no more tracking. An attempt that was given up before its first byte may never reach the listener.</summary>
        public bool IsOver =>
            Dialer.IsClosed && (Listener.IsClosed || (Listener.Socket is null && Dialer.Written == 0));

        /// <summary>
        /// Whether the accept, any bytes or a close are still on their way. A member closes its end when it learns that the other end is closed.
        /// </summary>
        public bool IsInFlight =>
            Listener.Socket is null
            || Dialer.IsClosed != Listener.IsClosed
            || Dialer.Written != Listener.Read
            || Listener.Written != Dialer.Read;
    }
}
