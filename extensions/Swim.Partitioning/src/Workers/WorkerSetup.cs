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

    /// <summary>R22.18: which leases of that name the workers use; 0 for the default ones.</summary>
    public ulong Lease { get; init; }

    /// <summary>The name on the dashboard, which tells these workers from those of another application.</summary>
    public string PageName => Lease == 0 ? Name : $"{Name}~{Lease:x16}";

    /// <summary>The threads on which the application's code begins; null in the virtual cluster, which has only one.</summary>
    public WorkThreads? Threads { get; init; } = WorkThreads.Shared;
}
