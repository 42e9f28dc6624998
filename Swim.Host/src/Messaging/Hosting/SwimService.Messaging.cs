using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <content>The messenger of the member and its registered handlers, which run until all other services have stopped.</content>
internal sealed partial class SwimService
{
    private readonly CancellationTokenSource _handlersCancelled = new();
    private readonly List<(NodeSubscription Subscription, ScopedHandler Handler)> _handled = [];
    private Task _handlers = Task.CompletedTask;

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
        _handlers = Task.WhenAll(_handled.Select(one => RunHandler(one.Subscription, one.Handler)));

    private Task RunHandler(NodeSubscription subscription, ScopedHandler handler) =>
        Context.Run($"handler {handler.Name}", () =>
            subscription.RunAsync(handler, _handlersCancelled.Token)
        );

    public async Task EndHandlersAsync()
    {
        if (_handled.Count == 0 || _handlersCancelled.IsCancellationRequested)
        {
            return;
        }

        await _handlers.WaitAsync(StopTimes.Handlers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _handled.ForEach(one => one.Subscription.Abandon());
        await Pool.CancelAsync(_handlersCancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Context
            .FlushLogAsync()
            .WaitAsync(StopTimes.Log)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
