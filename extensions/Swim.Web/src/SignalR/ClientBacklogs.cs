using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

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
/// waits for the slow receivers of its message, as it does without a backplane. A wait for a client that has stalled would only delay the
/// others, so its backlog does not count for that. Other senders cannot be slowed, so at the limit clients are disconnected. Any thread may
/// use it.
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

    // The sum of the backlogs that have not stalled. It counts a shared message once for each of them.
    private long _movingBytes;

    public int MaxClientBytes { get; } = options.MaxClientBacklogBytes;

    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsCrowded => Math.Min(Bytes, Volatile.Read(ref _movingBytes)) > _limit / 2;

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

            Update(lag, lag.Bytes + FullCostOf(message), lag.IsStalled);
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
            Update(lag, lag.Bytes - FullCostOf(message), isStalled: false);

            if (wasLast)
            {
                _lagging.Remove(connection);
            }

            if (message.Holders == 0)
            {
                message.Released?.TrySetResult();
            }

            EndWaitIfRoom();
        }
    }

    /// <summary>Completes when the sender of a message may send the next: when there is room, or no backlog has this one.</summary>
    public Task WaitForRoomAsync(SharedMessage message)
    {
        if (!IsCrowded)
        {
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            // While senders wait, the watch keeps the marks up to date.
            if (_room is null)
            {
                MarkStalls();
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
            MarkStalls();
            lagging =
            [
                .. from one in _lagging
                orderby one.Value.IsStalled descending, one.Value.Bytes descending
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
                MarkStalls();
            }
        }
    }

    private void MarkStalls()
    {
        var now = clock.GetTimestamp();

        foreach (var lag in _lagging.Values)
        {
            Update(lag, lag.Bytes, isStalled: clock.GetElapsedTime(lag.MovedAt, now) >= _stallTime);
        }

        EndWaitIfRoom();
    }

    private void Update(Lag lag, long bytes, bool isStalled)
    {
        _movingBytes += (isStalled ? 0 : bytes) - (lag.IsStalled ? 0 : lag.Bytes);
        lag.Bytes = bytes;
        lag.IsStalled = isStalled;
    }

    private void EndWaitIfRoom()
    {
        if (!IsCrowded)
        {
            _room?.SetResult();
            _room = null;
        }
    }

    /// <summary>The backlog of one connection.</summary>
    private sealed class Lag
    {
        public long Bytes { get; set; }

        /// <summary>When it began, or when its transport last took a message.</summary>
        public long MovedAt { get; set; }

        public bool IsStalled { get; set; }
    }
}
