using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <summary>Continues an async method on the thread pool, through <see cref="Pool.Post"/>.</summary>
#pragma warning disable CA1822 // The compiler calls the members of an awaiter on an instance.
internal readonly struct PoolAwaiter : INotifyCompletion
{
    public bool IsCompleted => false;

    public PoolAwaiter GetAwaiter() => this;

    public void OnCompleted(Action continuation) => Pool.Post(continuation);

    public void GetResult() { }
}
#pragma warning restore CA1822
