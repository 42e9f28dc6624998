using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Primitives;
using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>An application's own cache, which uses only the public interfaces. As in the guide, an entry takes a change token before its load.</summary>
internal sealed class VirtualOwnCache(MemoryCache memory, ISwimInvalidationPublisher<VirtualOwnCache> others)
    : IMemoryCache,
        ISwimInvalidationHandler
{
    /// <summary>Stands for a call of <see cref="ClearAsync"/>.</summary>
    public const string Everything = "(all)";

    private readonly Dictionary<string, CancellationTokenSource> _changes = [];

    /// <summary>Is told of each call. If it returns a task, the call drops nothing and returns that task.</summary>
    public Func<string, CancellationToken, Task?> Intercept { get; set; } = (_, _) => null;

    public bool TryGetValue(object key, out object? value) => memory.TryGetValue(key, out value);

    public ICacheEntry CreateEntry(object key)
    {
        _changes.TryAdd((string)key, new());
        return memory.CreateEntry(key).AddExpirationToken(new PolledToken(_changes[(string)key].Token));
    }

    public void Remove(object key)
    {
        Drop((string)key);
        _ = others.PublishAsync((string)key, CancellationToken.None);
    }

    public Task InvalidateAsync(string text, CancellationToken cancellationToken) =>
        Handle(text, [text], cancellationToken);

    public Task ClearAsync(CancellationToken cancellationToken) =>
        Handle(Everything, [.. _changes.Keys], cancellationToken);

    public void Dispose() => memory.Dispose();

    private Task Handle(string call, List<string> keys, CancellationToken cancellationToken)
    {
        Assert.False(LockOrder.IsAnyHeld, "The handler runs under a lock.");

        if (Intercept(call, cancellationToken) is { } instead)
        {
            return instead;
        }

        keys.ForEach(Drop);
        return Task.CompletedTask;
    }

    private void Drop(string key)
    {
        if (_changes.Remove(key, out var change))
        {
            change.Cancel();
        }
    }

    /// <summary>A change token that must be polled, because the callback of an active token would run on the real thread pool.</summary>
    private sealed class PolledToken(CancellationToken token) : IChangeToken
    {
        public bool HasChanged => token.IsCancellationRequested;

        public bool ActiveChangeCallbacks => false;

        public IDisposable RegisterChangeCallback(Action<object?> callback, object? state) =>
            throw new NotSupportedException();
    }
}

/// <summary>What a handler throws on purpose. Any other exception in the log of a cache fails the test.</summary>
internal sealed class HandlerFaultException : Exception;
