using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <summary>Hands what a member tells to the callers that wait for it, on their threads.</summary>
internal sealed class NodeReaders(int capacity, NodeTelemetry telemetry) : Feature
{
    private readonly Feed<WatchedEvent> _watched = new(capacity, telemetry.Resynchronized);
    private readonly Feed<ClusterEvent> _published = new(capacity);
    private readonly TaskCompletionSource _active = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Each state of the application that is new here, including removals.</summary>
    public Feed<SharedItem<NodeIdentity>> States { get; } = new(StateWatch.Capacity);

    /// <summary>Ends when an active member is known for the first time (R4.2).</summary>
    public Task FirstActive => _active.Task;

    /// <summary>Waits until the member's life meets a condition, or the member has ended. Any thread may call it.</summary>
    /// <param name="post">Has the member's loop do something.</param>
    public Task WaitAsync(MemberLife life, Action<Action> post, Func<Life, bool> holds)
    {
        if (holds(life.Now))
        {
            return Task.CompletedTask;
        }

        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        post(() => life.When(holds, () => Pool.Complete(reached)));
        return Task.WhenAny(reached.Task, _ended.Task);
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        _watched.PublishToAll(new WatchedEvent(occurred, snapshot));

        if (occurred.Kind == SwimEventKind.Active)
        {
            Pool.Complete(_active);
        }
    }

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item.Kind == SharedItemKind.State && !StateWatch.IsReserved(item.Key))
        {
            States.Publish(item.Key, item);
        }
    }

    public void Publish(ClusterEvent published)
    {
        if (published.IsGap)
        {
            _published.PublishToAll(published);
        }
        else
        {
            _published.Publish(published.Name, published);
        }
    }

    /// <summary>Ends all sequences, and fails the wait for the first active member. Any thread may call it.</summary>
    public void End(Exception reason)
    {
        _watched.Complete();
        _published.Complete();
        States.Complete();
        _ended.TrySetResult();
        _active.TrySetException(reason);

        // Read, so that it is no unobserved exception when no caller waits for it.
        _ = FirstActive.Exception;
    }

    /// <summary>A snapshot is taken after the queue was emptied, so it has all earlier events, and may have those that follow.</summary>
    public async IAsyncEnumerable<WatchedEvent> WatchAsync(
        SwimInstance<NodeIdentity> instance,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var reader = _watched.Add("", isPrefix: true);
        yield return new WatchedEvent(null, instance.Snapshot);

        while (await reader.WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            var (next, missed) = reader.Take(skipsAllAfterLoss: true);
            yield return missed == 0 ? next : new WatchedEvent(null, instance.Snapshot);
        }
    }

    /// <summary>The events from this call on, and not from the first read.</summary>
    public IAsyncEnumerable<ClusterEvent> SubscribeAsync(
        string? name,
        bool withGaps,
        CancellationToken stop
    ) => ReadAsync(_published.Add(name ?? "", isPrefix: name is null), withGaps, stop);

    private static async IAsyncEnumerable<ClusterEvent> ReadAsync(
        Feed<ClusterEvent>.Reader subscribed,
        bool withGaps,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        using var reader = subscribed;

        for (var missed = 0; await reader.WaitAsync(stop).ConfigureAwait(false); )
        {
            var (next, lost) = reader.Take(skipsAllAfterLoss: false);
            missed += lost + (next is { IsGap: true } ? 1 : 0);

            // Callers that share a sequence wake together, and one gets the event.
            if (next is not null && (withGaps || !next.IsGap))
            {
                yield return missed == 0 ? next : next with { Missed = missed };
                missed = 0;
            }
        }
    }
}
