using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// Drives a <see cref="Backplane"/> with a real member and real time. It runs from before the start of all other services until after
/// their end, because they may use the cache in both.
/// </summary>
internal sealed class BackplaneService : IHostedLifecycleService, IAsyncDisposable
{
    // The first event goes at once, and the removals that follow within this time go together.
    private static readonly TimeSpan EventBatchTime = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _publishing = new(1, 1);
    private readonly Backplane _backplane;
    private readonly ISwimCluster _cluster;
    private readonly ISwimSubscription _subscription;
    private readonly BackplaneWorld _world;
    private Task _ready = Task.CompletedTask;
    private Task _running = Task.CompletedTask;
    private bool _hasWarned;
    private int _isLeaving;
    private int _isDisposed;

    public BackplaneService(Backplane backplane, ISwimCluster cluster, ISwimMessenger messenger)
    {
        _backplane = backplane;
        _cluster = cluster;
        _subscription = NodeMessenger.SubscribeFeature(
            messenger,
            backplane.Topic,
            NameOwner.FeatureWithFallback
        );
        messenger.AddPublication(backplane.Topic);
        _world = new BackplaneWorld(backplane.Topic, cluster, messenger, _subscription, backplane.Clock);
        backplane.Start(_world);
        (cluster as SwimService)?.BeforeLeaving.Add(BeforeLeavingAsync);
        (cluster as SwimService)?.Dependents.Add(this);
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        var stop = _stop.Token;
        AppDomain.CurrentDomain.ProcessExit += DeliverAtExit;
        var followed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ready = RunAsync(() => StepWhenReadyAsync(followed.Task, stop));
        _running = Task.WhenAll(
            RunAsync(() => ReceiveAsync(stop)),
            RunAsync(() => FollowAsync(followed, stop)),
            RunAsync(() => StepAsync(followed.Task, stop)),
            RunAsync(() => ReceiveEventsAsync(stop)),
            RunAsync(() => SendEventsAsync(stop))
        );
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        // A host can be disposed without being stopped.
        AppDomain.CurrentDomain.ProcessExit -= DeliverAtExit;
        await BeforeLeavingAsync(CancellationToken.None).ConfigureAwait(false);

        if (!_hasWarned)
        {
            _backplane.WarnIfUndelivered();
        }

        _backplane.Stop();

        // The subscription stays, because the member's farewell must follow the last removal, and the member ends it then.
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running, (_backplane.Logger as QueuedLog)?.FlushAsync() ?? Task.CompletedTask)
            .WaitAsync(LeaveTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private TimeSpan LeaveTimeout =>
        (_cluster as SwimService)?.Settings.LeaveTimeout ?? new SwimOptions().LeaveTimeout;

    /// <summary>
    /// A member that leaves learns of no further instances. So a tool that has just started first waits until it knows them, and they know
    /// it. Otherwise its removals would be lost, or the others would have to fear that.
    /// </summary>
    private async Task BeforeLeavingAsync(CancellationToken cancellationToken)
    {
        if (
            Interlocked.Exchange(ref _isLeaving, 1) != 0
            || _cluster is not SwimService { Running: { ConnectionState: not ConnectionState.Defunct } node }
        )
        {
            return;
        }

        if (_world.HasPublished || node.Members.Count > 0)
        {
            await _ready
                .WaitAsync(LeaveTimeout, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // After it has left, a member no longer shows that it never joined. Without channels it also needs the tags of the others.
        var lacksTags = !_world.HasChannels && !_ready.IsCompleted;

        if (_world.HasPublished && (node.IsJoining || lacksTags))
        {
            _hasWarned = true;
            CacheLog.NotDelivered(_backplane.Logger, _backplane.Topic, "it has not joined the cluster");
        }

        await PublishEventAsync(cancellationToken)
            .WaitAsync(LeaveTimeout, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A tool may return from its main method without stopping its host, and its removals must still arrive.</summary>
    private void DeliverAtExit(object? sender, EventArgs arguments)
    {
        if (_world.HasPublished)
        {
            BeforeLeavingAsync(CancellationToken.None).Wait(LeaveTimeout);
            _backplane.WaitForInstancesAsync().Wait(LeaveTimeout);
        }
    }

    /// <summary>If a part fails, all end, because the rest would let the memory be trusted while no removal arrives.</summary>
    private async Task RunAsync(Func<Task> part)
    {
        try
        {
            await part().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // If the member did not start, the host says why.
            if (
                exception is not (OperationCanceledException or ObjectDisposedException)
                && _world.Snapshot is not null
            )
            {
                CacheLog.Failed(_backplane.Logger, exception, _backplane.Topic);

                // Otherwise the others would wait for answers that never come.
                _subscription.Dispose();
            }

            _backplane.Stop();
            await _stop.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task ReceiveAsync(CancellationToken stop)
    {
        await foreach (var message in _subscription.WithCancellation(stop).ConfigureAwait(false))
        {
            _backplane.Receive(message);
        }
    }

    private async Task FollowAsync(TaskCompletionSource followed, CancellationToken stop)
    {
        await foreach (var watched in _cluster.WatchAsync(stop).ConfigureAwait(false))
        {
            _world.Started();
            _backplane.Follow(watched);

            if (followed.TrySetResult())
            {
                _cluster.GetPages().GetOrAdd(CachesPage.PageName, () => new CachesPage())?.Add(_backplane);
            }
        }
    }

    private async Task StepWhenReadyAsync(Task followed, CancellationToken stop)
    {
        await followed.WaitAsync(stop).ConfigureAwait(false);
        await _cluster.WaitWhileJoiningAsync(stop).ConfigureAwait(false);
        _world.Joined();

        if (_world.HasChannels)
        {
            await _subscription.WaitUntilReadyAsync(stop).ConfigureAwait(false);
        }

        _backplane.Step();
    }

    private async Task StepAsync(Task followed, CancellationToken stop)
    {
        await followed.WaitAsync(stop).ConfigureAwait(false);
        using var timer = new PeriodicTimer(_backplane.StepPeriod, _backplane.Clock);

        while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false))
        {
            _backplane.Step();
        }
    }

    private async Task ReceiveEventsAsync(CancellationToken stop)
    {
        await foreach (
            var told in _cluster.SubscribeWithGapsAsync(_backplane.Topic, stop).ConfigureAwait(false)
        )
        {
            _backplane.Receive(told);
        }
    }

    private async Task SendEventsAsync(CancellationToken stop)
    {
        while (await _backplane.Events.WaitAsync(stop).ConfigureAwait(false))
        {
            await PublishEventAsync(stop).ConfigureAwait(false);
            await Task.Delay(EventBatchTime, _backplane.Clock, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Calls take turns, so that the last one before the leave also waits for an event that an earlier one has taken.</summary>
    private async Task PublishEventAsync(CancellationToken stop)
    {
        await _publishing.WaitAsync(stop).ConfigureAwait(false);

        try
        {
            if (_backplane.TakeEvent() is { } payload)
            {
                await _cluster.PublishAsync(_backplane.Topic, payload, stop).ConfigureAwait(false);
                _backplane.EventPublished(null);
            }
        }
        catch (SwimException exception)
        {
            _backplane.EventPublished(exception);
        }
        finally
        {
            _publishing.Release();
        }
    }
}
