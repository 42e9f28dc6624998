using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// What an application's handler is told in one go: either some texts, or to clear everything. A batch is filled under the lock of its
/// backplane, and its texts no longer change once it runs.
/// </summary>
#pragma warning disable CA1001 // The source has no timer, and the application may keep its token.
internal sealed class HandlerBatch
#pragma warning restore CA1001
{
    private const int MaxTexts = 100_000;
    private const int MaxCharacters = 16 << 20;

    private readonly CancellationTokenSource _cancellation = new();
    private readonly List<TaskCompletionSource> _waiters = [];
    private List<string>? _texts = [];
    private int _characters;

    /// <summary>By the time of <see cref="Trust"/>, no invalidation from before this depends on the batch.</summary>
    public required long CompleteAt { get; set; }

    /// <summary>When the batch was created, by the monotonic clock.</summary>
    public required long CreatedAt { get; init; }

    public bool Clears => _texts is null;

    public bool HasFailed { get; set; }

    /// <summary>Returns false if the batch is full. A clearing that has not begun covers any text.</summary>
    public bool TryAdd(string text)
    {
        if (_texts is null)
        {
            return true;
        }

        _texts.Add(text);
        _characters += text.Length;
        return _texts.Count <= MaxTexts && _characters <= MaxCharacters;
    }

    public void MakeClearing() => _texts = null;

    /// <summary>Completes under the lock, so only the backplane may wait for it.</summary>
    public Task WhenHandled()
    {
        if (_waiters.Count == 0)
        {
            _waiters.Add(new TaskCompletionSource());
        }

        return _waiters[0].Task;
    }

    public void ReleaseWaiters() => _waiters.ForEach(waiter => waiter.TrySetResult());

    /// <summary>Those who wait for texts now wait for the clearing. Nobody waits for a second clearing, because each may fail.</summary>
    public void PassWaitersTo(HandlerBatch clearing)
    {
        if (Clears)
        {
            ReleaseWaiters();
        }
        else
        {
            clearing._waiters.AddRange(_waiters);
        }
    }

    public void Cancel(IExtensionEffects effects) => effects.Cancel(_cancellation);

    /// <summary>Calls the application's code, so it must run without any lock.</summary>
    public async Task RunAsync(ISwimInvalidationHandler handler)
    {
        var token = _cancellation.Token;

        if (_texts is null)
        {
            token.ThrowIfCancellationRequested();
            await handler.ClearAsync(token).ConfigureAwait(false);
            return;
        }

        foreach (var text in _texts)
        {
            token.ThrowIfCancellationRequested();
            await handler.InvalidateAsync(text, token).ConfigureAwait(false);
        }
    }
}
