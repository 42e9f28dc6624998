using System.Collections.Concurrent;

namespace Swim.Host.Tests.Support;

/// <summary>Stands in for a system that refuses threads from some time on. The test must not share its process meanwhile.</summary>
internal sealed class RefusedThreads : IDisposable
{
    private readonly ThreadStarter _before = ThreadStarter.Shared;
    private readonly ConcurrentDictionary<string, int> _refusals = [];
    private volatile bool _isShort;
    private string? _only;

    public RefusedThreads() => ThreadStarter.Shared = new ThreadStarter(Launch);

    public int CountOf(string name) => _refusals.GetValueOrDefault(name);

    /// <param name="only">
    /// The one name to refuse; null for all. Only the first refused thread is tried again, so a test that counts attempts must not let a thread
    /// that an earlier test has caused come before its own.
    /// </param>
    public void Begin(string? only = null)
    {
        _only = only;
        ThreadStarter.Shared.Prepare();
        _isShort = true;
    }

    public void End() => _isShort = false;

    public Task RefusedAsync(string name, int times = 1) =>
        Deadline.UntilAsync(() => CountOf(name) >= times, () => $"{name} is refused");

    public Task AnyRefusedAsync() =>
        Deadline.UntilAsync(() => !_refusals.IsEmpty, () => "a thread is refused");

    public void Dispose()
    {
        End();
        ThreadStarter.Shared = _before;
    }

    private void Launch(Thread thread)
    {
        if (_isShort && (_only is null || _only == thread.Name))
        {
            _refusals.AddOrUpdate(thread.Name!, 1, (_, count) => count + 1);
#pragma warning disable CA2201 // The runtime throws just this.
            throw new OutOfMemoryException();
#pragma warning restore CA2201
        }

        thread.UnsafeStart();
    }
}
