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
/// waits for the slow receivers of its message, as it does without a backplane. Other senders cannot be slowed, so at the limit the clients
/// that are furthest behind are disconnected. Any thread may use it.
/// </summary>
internal sealed class ClientBacklogs(SwimSignalROptions options, HubBackplaneTelemetry telemetry)
{
    // What a message costs beside its forms, and what its place in each backlog costs.
    private const int MessageOverhead = 256;
    private const int PlaceBytes = 32;

    // A connection takes this lock while it holds its own, so no connection is called under it.
    private readonly Lock _lock = new();
    private readonly HashSet<LocalConnection> _lagging = [];
    private readonly long _limit = options.TotalBacklogLimit;
    private TaskCompletionSource? _room;
    private long _bytes;

    public int MaxClientBytes { get; } = options.MaxClientBacklogBytes;

    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsCrowded => Bytes > _limit / 2;

    /// <summary>A message has entered the backlog of a connection.</summary>
    public void Hold(LocalConnection connection, SharedMessage message)
    {
        lock (_lock)
        {
            _lagging.Add(connection);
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

            if (wasLast)
            {
                _lagging.Remove(connection);
            }

            if (message.Holders == 0)
            {
                message.Released?.TrySetResult();
            }

            if (!IsCrowded)
            {
                _room?.SetResult();
                _room = null;
            }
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
            if (!IsCrowded || message.Holders == 0)
            {
                return Task.CompletedTask;
            }

            _room ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            message.Released = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return Task.WhenAny(_room.Task, message.Released.Task);
        }
    }

    /// <summary>If the limit is exceeded, disconnects the clients that are furthest behind. The caller must hold no connection's lock.</summary>
    public void Enforce()
    {
        if (Bytes <= _limit)
        {
            return;
        }

        LocalConnection[] lagging;

        lock (_lock)
        {
            lagging = [.. _lagging];
        }

        // It frees more than it must, so that the next message does not sort the clients again.
        var target = _limit - (_limit / 8);

        foreach (var connection in lagging.OrderByDescending(one => one.BacklogBytes))
        {
            if (Bytes > target && connection.Disconnect() is > 0 and var dropped)
            {
                telemetry.BacklogsFull(connection.Id, dropped, _limit);
            }
        }
    }

    private static int CostOfPlace(SharedMessage message) =>
        PlaceBytes + (message.Holders == 0 ? message.Bytes + MessageOverhead : 0);
}
