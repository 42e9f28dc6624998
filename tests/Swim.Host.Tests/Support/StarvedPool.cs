namespace Swim.Host.Tests.Support;

/// <summary>Blocks every thread that the pool may have, until it is disposed. The test must neither await nor share its process meanwhile.</summary>
internal sealed class StarvedPool : IDisposable
{
    // The threads wait for this monitor, because the pool would add a thread for each thread that waits for a task.
    private readonly object _gate = new();
    private readonly int _most;
    private readonly int _ports;
    private readonly Task _starved;

    public StarvedPool()
    {
        ThreadPool.GetMinThreads(out var least, out _);
        ThreadPool.GetMaxThreads(out _most, out _ports);
        var limit = Math.Max(least, Environment.ProcessorCount);
        Assert.True(ThreadPool.SetMaxThreads(limit, _ports));
        Monitor.Enter(_gate);

        for (var count = 0; count < 1000 + limit; count++)
        {
            ThreadPool.QueueUserWorkItem(_ => Pass());
        }

        _starved = Task.Factory.StartNew(
            () => { },
            CancellationToken.None,
            TaskCreationOptions.PreferFairness,
            TaskScheduler.Default
        );
    }

    /// <summary>Waits until something holds, and asserts that no work of the pool has run meanwhile.</summary>
    public void Until(Func<bool> holds, string what)
    {
        Assert.True(SpinWait.SpinUntil(holds, Deadline.Generous), what);
        Assert.False(_starved.IsCompleted);
    }

    public void Dispose()
    {
        Monitor.Exit(_gate);
        ThreadPool.SetMaxThreads(_most, _ports);
    }

    private void Pass()
    {
        Monitor.Enter(_gate);
        Monitor.Exit(_gate);
    }
}
