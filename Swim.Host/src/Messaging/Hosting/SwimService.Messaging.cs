using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <content>The messenger of the member and its registered handlers, which run until all other services have stopped.</content>
internal sealed partial class SwimService
{
    private readonly CancellationTokenSource _handlersCancelled = new();
    private readonly List<(NodeSubscription Subscription, ScopedHandler Handler)> _handled = [];

    // The run of each handler, in the order of _handled.
    private Task[] _handlers = [];

    /// <summary>The member's messenger. It exists before the member does, so that services can subscribe while they start.</summary>
    public NodeMessenger Messenger => Context.Messenger;

    /// <summary>
    /// Subscribes the registered handlers. This must precede the start of the member, which may at once deliver what services have published while
    /// they started.
    /// </summary>
    private void SubscribeHandlers()
    {
        foreach (var handler in services.GetKeyedServices<ScopedHandler>(name))
        {
            _handled.Add(((NodeSubscription)Messenger.Subscribe(handler.Name), handler));
        }
    }

    private void RunHandlers() =>
        _handlers = [.. _handled.Select(one => RunHandler(one.Subscription, one.Handler))];

    private Task RunHandler(NodeSubscription subscription, ScopedHandler handler) =>
        Context.Run($"handler {handler.Name}", () =>
            subscription.RunAsync(handler, _handlersCancelled.Token)
        );

    public async Task EndHandlersAsync(CancellationToken shutdown)
    {
        if (_handled.Count == 0 || _handlersCancelled.IsCancellationRequested)
        {
            return;
        }

        var behind = _handlers.Where((_, index) => _handled[index].Subscription.CountUnread() > 0).ToList();
        await WaitWhileHandlersReadAsync(shutdown).ConfigureAwait(false);

        // R20.8: the senders were told that the unread messages are accepted, so their handlers get all the time that the host has left.
        if (_handoverDeadline is not null && shutdown.CanBeCanceled)
        {
            await Task.WhenAll(behind)
                .WaitAsync(shutdown)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _handled.ForEach(one => one.Subscription.Abandon());
        await Pool.CancelAsync(_handlersCancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Context
            .FlushLogAsync()
            .WaitAsync(StopTimes.Log, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Waits while the handlers make progress. This wait needs no shutdown timeout, which a host lacks if it is disposed without a stop.</summary>
    private async Task WaitWhileHandlersReadAsync(CancellationToken shutdown)
    {
        var limit = CancellationToken.None;

        for (var before = int.MaxValue; CountUnread() is var unread && unread < before; before = unread)
        {
            await Task.WhenAll(_handlers)
                .WaitAsync(StopTimes.Handlers, limit)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            limit = shutdown;
        }
    }

    private int CountUnread() => _handled.Sum(one => one.Subscription.CountUnread());
}
