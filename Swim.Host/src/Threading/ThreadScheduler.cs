using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Gives one member real threads: its own, one that writes its log, and the pool for the code of the application.</summary>
internal sealed class ThreadScheduler : IScheduler
{
    private readonly OutputThread _log = new("Swim log", QueuedLog.Capacity);

    public TimeProvider Clock => TimeProvider.System;

    public void Post(Action work) => Pool.Post(work);

    public ISerialQueue CreateQueue() => new SerialQueue();

    public void Cancel(CancellationTokenSource source) => _ = Pool.CancelAsync(source);

    public ILogger Queue(ILogger logger) => new QueuedLog(logger, _log) { NeverWaits = true };

    public Task FlushLogAsync() => _log.FlushAsync();
}
