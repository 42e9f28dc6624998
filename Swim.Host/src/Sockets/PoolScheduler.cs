using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Runs the work of one member on the thread pool, and writes its log on one further thread.</summary>
internal sealed class PoolScheduler : IScheduler
{
    private readonly OutputThread _log = new("Swim log", QueuedLog.Capacity);

    public TimeProvider Clock => TimeProvider.System;

    public void Post(Action work) =>
        ThreadPool.UnsafeQueueUserWorkItem(static work => work(), work, preferLocal: false);

    public void Cancel(CancellationTokenSource source) => _ = source.CancelAsync();

    public ILogger Queue(ILogger logger) => new QueuedLog(logger, _log) { NeverWaits = true };

    public Task FlushLogAsync() => _log.FlushAsync();
}
