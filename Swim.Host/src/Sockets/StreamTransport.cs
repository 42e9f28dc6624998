using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// The streams of a node: frames over TCP, at the port number of its UDP socket. One thread serves all connections; any other may
/// send and take frames. A frame is written, or its destination is reported. No fault of the network throws.
/// </summary>
internal sealed class StreamTransport(IPEndPoint endPoint, StreamSettings settings, NodeTelemetry telemetry)
    : IDisposable
{
    private const int AcceptBatch = 16;

    // How often limits of time are checked; and how often while one connects, or after the system accepted none for lack of handles.
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortCheckPeriod = TimeSpan.FromMilliseconds(100);

    private readonly (Socket Listener, WakeSocket Wake) _sockets = WakeSocket.OpenBeside(
        NodeSockets.Listen(endPoint, SocketType.Stream)
    );
    private readonly long _startedAt = settings.Clock.GetTimestamp();
    private readonly ConcurrentQueue<StreamFrame> _frames = [];
    private readonly ConcurrentQueue<NodeIdentity> _failures = [];

    // Guards all below, and the connections.
    private readonly Lock _lock = new();
    private readonly IncomingLimits _limits = new(settings, telemetry);
    private readonly List<TcpLink> _links = [];
    private TimeSpan _acceptAt;
    private bool _isDisposed;

    /// <summary>Called when frames or failures wait.</summary>
    public Action? Arrived { get; set; }

    /// <summary>Called when a connection could not be opened, before its frames are reported.</summary>
    public Action<DialFailure>? DialFailed { get; set; }

    /// <summary>Called when the connection of a watch has ended (R14.13).</summary>
    public Action<StreamConnection>? WatchEnded { get; set; }

    /// <summary>Decides which addresses may connect; null admits all.</summary>
    public ConnectionScreen? Screen { get; set; }

    /// <summary>Takes over a connection whose first frame asks for a channel (R20.2). It must not block.</summary>
    public Action<Socket, byte[]>? ChannelArrived { get; set; }

    /// <summary>The source address of connections where it listens at all; null leaves it to the system.</summary>
    public IPAddress? Source { get; set; }

    /// <summary>Waits for sockets, and leaves those in the lists that are ready. Tests replace it.</summary>
    public Action<List<Socket>, List<Socket>, List<Socket>, TimeSpan> Select { get; init; } = Socket.Select;

    /// <summary>Null unless a test controls the member's network.</summary>
    public TestNetwork? Network { get; set; }

    public bool HasQueued => !_frames.IsEmpty || !_failures.IsEmpty;

    /// <summary>The connections that are open or being opened, in both directions.</summary>
    public int OpenConnections => _links.Count;

    private TimeSpan Now => settings.Clock.GetElapsedTime(_startedAt);

    /// <summary>Whether no connection has anything to read, to write or to hand on.</summary>
    public bool IsIdle()
    {
        using var scope = _lock.EnterScope();
        return _isDisposed
            || !(
                HasQueued
                || _sockets.Listener.Poll(0, SelectMode.SelectRead)
                || _links.Exists(link => link.IsBusy)
            );
    }

    /// <summary>Closes the connections that its <see cref="Network"/> no longer passes. Across a split, the end that has dialed does that.</summary>
    public void CloseCutConnections()
    {
        using var scope = _lock.EnterScope();
        _links
            .FindAll(link => link.IsIncoming ? Network!.IsCutOff : !Network!.Reaches(link.Remote))
            .ForEach(link => Close(link.Connection));
    }

    /// <summary>Takes a frame that arrived. The caller returns its buffer.</summary>
    public bool TryTake(out StreamFrame frame)
    {
        if (!_frames.TryDequeue(out frame))
        {
            return false;
        }

        lock (_lock)
        {
            if (frame.Connection.IsPaused)
            {
                Wake();
            }

            frame.Connection.Taken(Now);
            return true;
        }
    }

    /// <summary>Takes a member that a frame could not be written to: once for all frames that waited for one connection.</summary>
    public bool TryTakeFailure(out NodeIdentity destination) => _failures.TryDequeue(out destination);

    /// <summary>
    /// Queues a copy of a frame: for the connection that a frame came from, if that is given; otherwise for one that this member
    /// opened, or opens now. An answer to a closed connection takes no other, as the sender may have named a victim.
    /// </summary>
    /// <returns>The connection that has the frame; null if the frame has failed.</returns>
    public StreamConnection? Send(
        NodeIdentity destination,
        ReadOnlySpan<byte> data,
        StreamConnection? answer,
        StreamPurpose purpose = default
    )
    {
        ArgumentOutOfRangeException.ThrowIfZero(data.Length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(data.Length, StreamSettings.MaxFrameSize);

        lock (_lock)
        {
            var inAll = _links.Sum(link => link.Connection.QueuedBytes) + data.Length;

            if ((answer ?? ConnectionTo(destination, purpose)) is { IsClosed: false } connection)
            {
                Wake();

                if (inAll <= settings.MaxQueuedBytesInAll && connection.TryQueue(destination, data, Now))
                {
                    return connection;
                }

                telemetry.StreamRefused(StreamRefusal.SendQueueFull);
            }

            if (purpose is not (StreamPurpose.Watch or StreamPurpose.Copy))
            {
                Fail(destination);
            }

            return null;
        }
    }

    public void Close(StreamConnection connection)
    {
        lock (_lock)
        {
            connection.Close();
            Wake();
        }
    }

    /// <summary>The address from which to connect, which firewalls expect to be the one that the member is known by.</summary>
    public IPAddress SourceFor(IPEndPoint remote) =>
        Source is { } own && own.AddressFamily == remote.AddressFamily ? own : endPoint.Address;

    /// <summary>Serves all connections until it is disposed.</summary>
    public void Run()
    {
        var (reading, writing, failed) = (new List<Socket>(), new List<Socket>(), new List<Socket>());
        var ready = new HashSet<Socket>();

        try
        {
            while (Serve(ready, reading, writing) is { } wait)
            {
                // Windows reports a connection that cannot be opened in this list only.
                failed.AddRange(writing);
                var isAnswered = TrySelect(reading, writing, failed, wait);
                ready.Clear();

                foreach (var sockets in (ReadOnlySpan<List<Socket>>)[reading, writing, failed])
                {
                    ready.UnionWith(isAnswered ? sockets : []);
                    sockets.Clear();
                }
            }
        }
        catch when (_isDisposed)
        {
            // The sockets were closed while it waited for them.
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            // A socket is closed only when the wait for it has ended.
            Wake();

            // R14.13: the leave that waits for a watcher must precede the end of its connection.
            _links.FindAll(link => link.Connection.IsKept).ForEach(link => link.Write(Now));
            _links.ForEach(link => link.Connection.Close());
            _isDisposed = true;
            _sockets.Listener.Dispose();
            _sockets.Wake.Dispose();
            _links.ToList().ForEach(End);

            while (_frames.TryDequeue(out var frame))
            {
                frame.Return();
            }
        }
    }

    /// <summary>False if a signal interrupted the wait, which .NET passes on under macOS. The lists then say nothing.</summary>
    private bool TrySelect(List<Socket> reading, List<Socket> writing, List<Socket> failed, TimeSpan wait)
    {
        try
        {
            Select(reading, writing, failed, wait);
            return true;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.Interrupted)
        {
            return false;
        }
    }

    /// <summary>Serves the sockets that are ready, and lists those to wait for. Returns how long at most; null at the end.</summary>
    private TimeSpan? Serve(HashSet<Socket> ready, List<Socket> reading, List<Socket> writing)
    {
        using var scope = _lock.EnterScope();

        if (_isDisposed)
        {
            return null;
        }

        if (ready.Contains(_sockets.Wake.Receiver))
        {
            _sockets.Wake.Clear();
        }

        for (var count = 0; count < AcceptBatch && ready.Contains(_sockets.Listener) && TryAccept(); count++)
        { }

        var isAccepting = Now >= _acceptAt;
        reading.AddRange(
            isAccepting ? [_sockets.Wake.Receiver, _sockets.Listener] : [_sockets.Wake.Receiver]
        );

        for (var index = _links.Count - 1; index >= 0; index--)
        {
            var link = _links[index];
            Serve(link, ready.Contains(link.Socket!), Now);

            if (link.Connection.IsClosed)
            {
                End(link);
                continue;
            }

            if (link is { ConnectBy: null, Connection.IsPaused: false })
            {
                reading.Add(link.Socket!);
            }

            if (link.ConnectBy is not null || link.Connection.QueuedBytes > 0)
            {
                writing.Add(link.Socket!);
            }
        }

        return !isAccepting || writing.Count > 0 ? ShortCheckPeriod
            : _links.Exists(link => link.Connection.HasDeadline) ? CheckPeriod
            : Timeout.InfiniteTimeSpan;
    }

    private void Serve(TcpLink link, bool isReady, TimeSpan now)
    {
        if (link is { ConnectBy: not null, Connection.IsClosed: false })
        {
            link.Connect(SourceFor(link.Remote), isReady, now);
        }

        if (link.ConnectBy is not null)
        {
            return;
        }

        if (isReady && link.Read(now) is { } frame && !link.TryHandOver(frame, ChannelArrived))
        {
            _frames.Enqueue(frame);
            link.Connection.IsPaused = _frames.Count > settings.MaxReceivedFrames;
            Arrived?.Invoke();
        }

        link.Write(now);
        link.Connection.CheckDeadlines(now);
    }

    private bool TryAccept()
    {
        Socket? socket = null;

        try
        {
            socket = _sockets.Listener.Accept();
            (socket.Blocking, socket.NoDelay) = (false, true);
            var remote = (IPEndPoint)socket.RemoteEndPoint!;
            Network?.Accepted(socket, remote);

            if (Screen?.Admits(remote, Now) == false)
            {
                telemetry.StreamRefused(StreamRefusal.OutsideNetworks);
            }
            else if (_limits.TryMakeRoom(_links, remote.Address, End) && Network?.IsCutOff != true)
            {
                var connection = new StreamConnection(settings, isIncoming: true, Now);
                _links.Add(new TcpLink(connection, remote, telemetry, Network) { Socket = socket });
                socket = null;
            }

            return _sockets.Listener.Poll(0, SelectMode.SelectRead);
        }
        catch (SocketException)
        {
            _acceptAt = Now + ShortCheckPeriod;
            return false;
        }
        finally
        {
            // Without the handshake that ends a connection, which would keep its port for a minute.
            socket?.Close(timeout: 0);
        }
    }

    /// <summary>The connection that this member opened to another, or opens now; null if there can be none.</summary>
    private StreamConnection? ConnectionTo(NodeIdentity member, StreamPurpose purpose)
    {
        var remote = member.EndPoint;
        var outgoing = _links.FindAll(link => link is { IsIncoming: false, Connection.IsClosed: false });
        var open = purpose == StreamPurpose.Watch ? null : outgoing.Find(link => link.Serves(remote));

        // In a large cluster without datagrams, gossip would otherwise take the connections that probes need.
        var most = purpose == StreamPurpose.Copy ? settings.MaxOutgoing / 2 : settings.MaxOutgoing;

        if (open is null && outgoing.Count >= most)
        {
            telemetry.StreamRefused(StreamRefusal.SendQueueFull);
        }
        else if (Network?.Reaches(remote) == false)
        {
            DialFailed?.Invoke(new(member, purpose, DialEnd.Failed, "a test has cut the network"));
        }
        else if (open is null && !_isDisposed)
        {
            var connection = new StreamConnection(settings, isIncoming: false, Now)
            {
                IsWatch = purpose == StreamPurpose.Watch,
            };
            open = new(connection, remote, telemetry, Network) { ConnectBy = Now + settings.ConnectTimeout };
            _links.Add(open);
        }

        open?.Expect(member, purpose);
        return open?.Connection;
    }

    private void End(TcpLink link)
    {
        if (link.Connection.Refusal is { } refusal)
        {
            telemetry.StreamRefused(refusal);
        }

        if (link.FailureWithin(settings.ConnectTimeout) is { } failure)
        {
            DialFailed?.Invoke(failure);
        }

        var unsent = link.Connection.Release();
        link.Socket?.Dispose();
        _links.Remove(link);

        if (link.Connection.IsWatch)
        {
            WatchEnded?.Invoke(link.Connection);
        }
        else
        {
            unsent.ToList().ForEach(Fail);
        }
    }

    private void Fail(NodeIdentity destination)
    {
        if (_failures.Count < settings.MaxFailures)
        {
            _failures.Enqueue(destination);
            Arrived?.Invoke();
        }
    }

    private void Wake()
    {
        if (!_isDisposed)
        {
            _sockets.Wake.Signal();
        }
    }
}
