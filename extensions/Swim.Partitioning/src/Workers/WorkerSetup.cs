using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>One kind of workers, with all that they need to run.</summary>
/// <param name="Options">Their options, which have a name.</param>
/// <param name="ReadKeys">The code of the application that names the keys.</param>
/// <param name="Work">The code of the application for one key.</param>
internal sealed record WorkerSetup(
    SwimKeyedWorkerOptions Options,
    Func<CancellationToken, Task<KeyList>> ReadKeys,
    Func<SwimKeyedWorkerRun, CancellationToken, Task> Work,
    TimeProvider Clock,
    ILogger Logger
)
{
    public string Name => Options.Name!;

    /// <summary>The threads on which the application's code begins; null in the virtual cluster, which has only one.</summary>
    public WorkThreads? Threads { get; init; } = WorkThreads.Shared;
}
