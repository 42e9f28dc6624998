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

    /// <summary>The size of all its forms.</summary>
    public int Bytes { get; }

    /// <summary>The number of backlogs that have it. Only <see cref="ClientBacklogs"/> changes it, under its lock.</summary>
    public int Holders { get; set; }

    /// <summary>Completes when no backlog has it any more; null unless its sender waits.</summary>
    public TaskCompletionSource? Released { get; set; }
}

/// <summary>
/// Bounds the memory that the backlogs of all clients of this instance take together. Beyond half of the limit, a sender at this instance
/// waits for the slow receivers of its message, which is also what SignalR does without a backplane. Senders at other instances cannot be
/// slowed, so clients are disconnected at the limit. Any thread may use it.
/// <para>
/// A wait for a client that has stalled delays all others, so its backlog does not count for the wait. But the buffers of a socket also make a
/// client that reads slowly look stalled for seconds. So every backlog counts while there is no other client that the wait would delay.
/// </para>
/// </summary>
internal sealed class ClientBacklogs(
    SwimSignalROptions options,
    TimeProvider clock,
    HubBackplaneTelemetry telemetry
)
{
    // What a message costs beside its forms, and what its place in each backlog costs.
    private const int MessageOverhead = 256;
    private const int PlaceBytes = 32;

    private static readonly TimeSpan StallCheckPeriod = TimeSpan.FromMilliseconds(100);

    // A connection takes this lock while it holds its own, so no connection is called under it.
    private readonly Lock _lock = new();
    private readonly Dictionary<LocalConnection, Lag> _lagging = [];
    private readonly long _limit = options.TotalBacklogLimit;
    private readonly TimeSpan _stallTime = options.StallTime;
    private TaskCompletionSource? _room;
    private long _bytes;
    private int _clients;

    // Whether the latest message that has found the backlogs crowded also goes to another instance.
    private bool _servesOtherInstances;

    // The sum of the backlogs that are not ignored. It counts a shared message once for each of them.
    private long _movingBytes;

    public int MaxClientBytes { get; } = options.MaxClientBacklogBytes;

    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsCrowded => Math.Min(Bytes, Volatile.Read(ref _movingBytes)) > _limit / 2;

    public void Connected() => Interlocked.Increment(ref _clients);

    public void Closed() => Interlocked.Decrement(ref _clients);

    /// <summary>A message has entered the backlog of a connection.</summary>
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

    /// <summary>A message has left the backlog of a connection.</summary>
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

    /// <summary>Completes when the sender of a message may send the next: when there is room, or no backlog has this one.</summary>
    public Task WaitForRoomAsync(SharedMessage message, bool goesToOtherInstances)
    {
        if (!IsCrowded)
        {
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            _servesOtherInstances = goesToOtherInstances;

            // While senders wait, the watch keeps the marks up to date.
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

        // It frees more than it must, so that the next message does not sort the clients again.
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

        /// <summary>When it began, or when its transport last took a message.</summary>
        public long MovedAt { get; set; }

        /// <summary>Whether senders do not wait for it, because its client has stalled and the wait would delay others.</summary>
        public bool IsIgnored { get; set; }
    }
}
