using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>A hub message for clients of this instance. All backlogs share its bytes, so <see cref="ClientBacklogs"/> counts it once.</summary>
internal sealed class SharedMessage : SerializedHubMessage
{
    public SharedMessage(SerializedMessage[] forms)
        : base(forms) => Bytes = forms.Sum(static form => form.Serialized.Length);

    public SharedMessage(HubMessage message, IHubProtocol protocol)
        : base(message) => Bytes = GetSerializedMessage(protocol).Length;

    /// <summary>The size of the message in all its hub protocols together.</summary>
    public int Bytes { get; }

    /// <summary>The number of backlogs that hold the message. Only <see cref="ClientBacklogs"/> changes the number, under its lock.</summary>
    public int Holders { get; set; }

    /// <summary>Completes when no backlog holds the message any more; null unless the sender waits.</summary>
    public TaskCompletionSource? Released { get; set; }
}

/// <summary>
/// Bounds the memory of all backlogs of this instance. A backlog is the queue of messages that one client's transport has not accepted yet. Beyond
/// half of the limit, a sender at this instance waits for the slow receivers of its message, as in SignalR without a backplane. Senders at other
/// instances cannot be slowed, so clients are disconnected at the limit. Any thread may use this class.
/// <para>
/// A stalled client's backlog is ignored when deciding whether senders wait, because that wait would delay all other clients. But a socket's buffers
/// also make a slow reader look stalled for seconds. So no backlog is ignored while the wait would delay no other client.
/// </para>
/// </summary>
internal sealed class ClientBacklogs(
    SwimSignalROptions options,
    TimeProvider clock,
    HubBackplaneTelemetry telemetry
)
{
    // The bytes that a message costs in addition to its serialized forms, and the bytes that its place in each backlog costs.
    private const int MessageOverhead = 256;
    private const int PlaceBytes = 32;

    private static readonly TimeSpan StallCheckPeriod = TimeSpan.FromMilliseconds(100);

    // A connection takes this lock while holding its own lock, so no method of a connection may be called under this lock.
    private readonly Lock _lock = new();
    private readonly Dictionary<LocalConnection, Lag> _lagging = [];
    private readonly long _limit = options.TotalBacklogLimit;
    private readonly TimeSpan _stallTime = options.StallTime;
    private TaskCompletionSource? _room;
    private long _bytes;
    private int _clients;

    // Whether the latest message that was sent while IsCrowded was true also goes to another instance.
    private bool _servesOtherInstances;

    // The total size of the backlogs that are not ignored. A shared message counts once for each such backlog.
    private long _movingBytes;

    public int MaxClientBytes { get; } = options.MaxClientBacklogBytes;

    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsCrowded => Math.Min(Bytes, Volatile.Read(ref _movingBytes)) > _limit / 2;

    public void Connected() => Interlocked.Increment(ref _clients);

    public void Closed() => Interlocked.Decrement(ref _clients);

    /// <summary>Records that a message has entered the backlog of a connection.</summary>
    public void Hold(LocalConnection connection, SharedMessage message)
    {
        lock (_lock)
        {
            if (!_lagging.TryGetValue(connection, out var lag))
            {
                lag = new Lag { MovedAt = clock.GetTimestamp() };
                _lagging.Add(connection, lag);
            }

            Update(lag, lag.Bytes + FullCostOf(message), lag.IsIgnored);
            _bytes += CostOfPlace(message);
            message.Holders++;
        }
    }

    /// <summary>Records that a message has left the backlog of a connection.</summary>
    public void Release(LocalConnection connection, SharedMessage message, bool wasLast)
    {
        lock (_lock)
        {
            message.Holders--;
            _bytes -= CostOfPlace(message);
            var lag = _lagging[connection];
            lag.MovedAt = clock.GetTimestamp();
            Update(lag, lag.Bytes - FullCostOf(message), isIgnored: false);

            if (wasLast)
            {
                _lagging.Remove(connection);
            }

            if (message.Holders == 0)
            {
                Pool.Complete(message.Released);
            }

            EndWaitIfRoom();
        }
    }

    /// <summary>Completes when the sender of a message may send again: when the backlogs have room, or no backlog holds this message.</summary>
    public Task WaitForRoomAsync(SharedMessage message, bool goesToOtherInstances)
    {
        if (!IsCrowded)
        {
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            _servesOtherInstances = goesToOtherInstances;

            // While senders wait, WatchForStallsAsync already looks for stalled clients.
            if (_room is null)
            {
                FindStalls();
            }

            if (!IsCrowded || message.Holders == 0)
            {
                return Task.CompletedTask;
            }

            if (_room is null)
            {
                _room = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _ = WatchForStallsAsync(_room.Task);
            }

            message.Released = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return Task.WhenAny(_room.Task, message.Released.Task);
        }
    }

    /// <summary>
    /// If the limit is exceeded, disconnects the clients that have stalled, and then those that are furthest behind. The caller must hold no
    /// connection's lock.
    /// </summary>
    public void Enforce()
    {
        if (Bytes <= _limit)
        {
            return;
        }

        LocalConnection[] lagging;

        lock (_lock)
        {
            var now = clock.GetTimestamp();
            lagging =
            [
                .. from one in _lagging
                orderby HasStalled(one.Value, now) descending, one.Value.Bytes descending
                select one.Key,
            ];
        }

        // More is freed than necessary, so that the next message does not sort the clients again.
        var target = _limit - (_limit / 8);

        foreach (var connection in lagging)
        {
            if (Bytes > target && connection.Disconnect() is > 0 and var dropped)
            {
                telemetry.BacklogsFull(connection.Id, dropped, _limit);
            }
        }
    }

    private static int CostOfPlace(SharedMessage message) =>
        PlaceBytes + (message.Holders == 0 ? message.Bytes + MessageOverhead : 0);

    private static int FullCostOf(SharedMessage message) => PlaceBytes + message.Bytes + MessageOverhead;

    private async Task WatchForStallsAsync(Task room)
    {
        while (!room.IsCompleted)
        {
            await room.WaitAsync(StallCheckPeriod, clock)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            lock (_lock)
            {
                FindStalls();
            }
        }
    }

    private void FindStalls()
    {
        var now = clock.GetTimestamp();
        var delaysOthers = _servesOtherInstances || Volatile.Read(ref _clients) > _lagging.Count;

        foreach (var lag in _lagging.Values)
        {
            Update(lag, lag.Bytes, isIgnored: delaysOthers && HasStalled(lag, now));
        }

        EndWaitIfRoom();
    }

    private bool HasStalled(Lag lag, long now) => clock.GetElapsedTime(lag.MovedAt, now) >= _stallTime;

    private void Update(Lag lag, long bytes, bool isIgnored)
    {
        _movingBytes += (isIgnored ? 0 : bytes) - (lag.IsIgnored ? 0 : lag.Bytes);
        lag.Bytes = bytes;
        lag.IsIgnored = isIgnored;
    }

    private void EndWaitIfRoom()
    {
        if (!IsCrowded)
        {
            Pool.Complete(_room);
            _room = null;
        }
    }

    /// <summary>The backlog of one connection.</summary>
    private sealed class Lag
    {
        public long Bytes { get; set; }

        /// <summary>When the backlog began, or when the transport last accepted a message.</summary>
        public long MovedAt { get; set; }

        /// <summary>Whether senders do not wait for this backlog, because its client has stalled and the wait would delay other clients.</summary>
        public bool IsIgnored { get; set; }
    }
}
