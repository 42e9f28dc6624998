using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Gives one member real threads: its own, one that writes its log, and the pool for the code of the application.</summary>
/// <param name="pending">Follows all work of a member whose clock a test advances; otherwise null.</param>
internal sealed class ThreadScheduler(PendingWork? pending = null) : IScheduler
{
    private readonly OutputThread _log = new("Swim log", QueuedLog.Capacity);

    public TimeProvider Clock => TimeProvider.System;

    public void Post(Action work) => Pool.Post(pending?.Track(work) ?? work);

    public ISerialQueue CreateQueue() => new SerialQueue(pending);

    public void Cancel(CancellationTokenSource source)
    {
        var callbacks = Pool.CancelAsync(source);
        pending?.Track(callbacks);
    }

    public ILogger Queue(ILogger logger) => new QueuedLog(logger, _log) { NeverWaits = true };

    public Task FlushLogAsync() => _log.FlushAsync();
}
