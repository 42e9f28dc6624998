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

        var busy = _handlers.Where((_, index) => IsOwed(_handled[index].Subscription)).ToList();
        await WaitWhileHandlersReadAsync(shutdown).ConfigureAwait(false);

        // R20.8: the senders were told that the unread messages are accepted, so their handlers get all the time that the host has left.
        if (_handoverDeadline is not null && shutdown.CanBeCanceled)
        {
            await Task.WhenAll(busy)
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

    /// <summary>Whether a handler has unread messages, and has kept up so far. One that misses messages could need hours for its queue.</summary>
    private static bool IsOwed(NodeSubscription subscription) =>
        subscription.CountUnread() > 0 && !subscription.IsBehind;

    /// <summary>
    /// Waits while any handler makes progress, which is a tenth of its queue for one that is behind. This wait needs no shutdown timeout, which a
    /// host lacks if it is disposed without a stop.
    /// </summary>
    private async Task WaitWhileHandlersReadAsync(CancellationToken shutdown)
    {
        var subscriptions = _handled.ConvertAll(one => one.Subscription);

        for (var limit = CancellationToken.None; ; limit = shutdown)
        {
            var goals = subscriptions.ConvertAll(one => one.CountUnread() * (one.IsBehind ? 0.9 : 1));
            await Task.WhenAll(_handlers)
                .WaitAsync(StopTimes.Handlers, limit)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            if (!subscriptions.Where((one, index) => one.CountUnread() < goals[index]).Any())
            {
                return;
            }
        }
    }
}
