using Microsoft.AspNetCore.SignalR;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// A client that is connected to this instance. A write never blocks: while the transport is full, messages wait in the client's own queue, its
/// backlog. The client is disconnected when its backlog exceeds the limit for one client, and may be when all backlogs together exceed their limit.
/// </summary>
internal sealed class LocalConnection(
    HubConnectionContext context,
    ClientBacklogs backlogs,
    HubBackplaneTelemetry telemetry
)
{
    // What a queued message costs beside its bytes.
    private const int Overhead = 128;

    private readonly Lock _lock = new();

    // Null unless a write is pending.
    private Queue<(SharedMessage Message, int Bytes, TaskCompletionSource? Written)>? _backlog;
    private long _backlogBytes;
    private bool _isClosed;

    public HubConnectionContext Context => context;

    public string Id { get; } = context.ConnectionId;

    public string Protocol { get; } = context.Protocol.Name;

    /// <summary>The audiences that the connection belongs to. The lock of its <see cref="LocalHub"/> guards the set.</summary>
    public HashSet<Audience> Audiences { get; } = [];

    /// <summary>Writes a message after all earlier ones.</summary>
    /// <param name="message">The message, which must have a form in the connection's protocol.</param>
    /// <param name="bytes">The size of the message.</param>
    /// <param name="isAwaited">Whether the caller wants to wait for the transport. If not, the returned task has already completed.</param>
    public Task Write(SharedMessage message, int bytes, bool isAwaited = false)
    {
        TaskCompletionSource? written;
        Task? pending = null;

        lock (_lock)
        {
            if (_isClosed)
            {
                return Task.CompletedTask;
            }

            if (_backlog is null)
            {
                pending = WriteToTransportAsync(message);

                if (pending.IsCompleted)
                {
                    return Task.CompletedTask;
                }
            }

            written = isAwaited ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;

            if (pending is null)
            {
                Enqueue(message, bytes + Overhead, written);
            }
            else
            {
                _backlog = [];
            }
        }

        if (pending is null)
        {
            backlogs.Enforce();
        }
        else
        {
            _ = DrainAsync(pending, written);
        }

        return written?.Task ?? Task.CompletedTask;
    }

    /// <summary>Drops the waiting messages, and all later ones.</summary>
    public void Close()
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            backlogs.Closed();

            while (_backlog is { Count: > 0 })
            {
                Pool.Complete(DequeueOldest().Written);
            }
        }
    }

    /// <summary>Ends the connection, unless its backlog is empty. Returns the number of messages that were dropped.</summary>
    public int Disconnect()
    {
        lock (_lock)
        {
            var dropped = _backlog?.Count ?? 0;

            if (dropped > 0)
            {
                Close();
                context.Abort();
            }

            return dropped;
        }
    }

    private void Enqueue(SharedMessage message, int bytes, TaskCompletionSource? written)
    {
        _backlog!.Enqueue((message, bytes, written));
        _backlogBytes += bytes;
        backlogs.Hold(this, message);

        // A single message may be longer than the limit without disconnecting the client.
        if (_backlogBytes > backlogs.MaxClientBytes && _backlog.Count > 1)
        {
            telemetry.ClientTooSlow(Id, _backlog.Count, backlogs.MaxClientBytes);
            Disconnect();
        }
    }

    private async Task DrainAsync(Task pending, TaskCompletionSource? written)
    {
        // Yielding keeps a long backlog off the thread that delivers to all other clients.
        await pending.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Pool.Complete(written);

        while (Dequeue() is var (message, next))
        {
            await WriteToTransportAsync(message).ConfigureAwait(false);
            Pool.Complete(next);
        }
    }

    private (SerializedHubMessage Message, TaskCompletionSource? Written)? Dequeue()
    {
        lock (_lock)
        {
            if (_backlog!.Count > 0)
            {
                return DequeueOldest();
            }

            _backlog = null;
            return null;
        }
    }

    private (SerializedHubMessage Message, TaskCompletionSource? Written) DequeueOldest()
    {
        var entry = _backlog!.Dequeue();
        _backlogBytes -= entry.Bytes;
        backlogs.Release(this, entry.Message, wasLast: _backlog.Count == 0);
        return (entry.Message, entry.Written);
    }

    private async Task WriteToTransportAsync(SerializedHubMessage message)
    {
        try
        {
            await context.WriteAsync(message).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            telemetry.WriteFailed(Id, exception);
            context.Abort();
        }
    }
}
