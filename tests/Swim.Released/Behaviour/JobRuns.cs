using System.Collections.Concurrent;
using Swim.Partitioning;

namespace Swim.Released.Behaviour;

/// <summary>The runs of one job at the members of a case. Each lasts until it is cancelled, and then takes some time to stop.</summary>
internal sealed class JobRuns(TimeSpan timeToStop = default)
{
    public const string None = "the job does not run";
    public const string One = "the job runs at one member";
    public const string Several = "the job runs at several members at once";

    // This is long enough for a busy machine, and well below the two minutes for which a job waits for a majority.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    private int _running;
    private volatile bool _hasOverlapped;

    /// <summary>The member of each run, in the order in which they began.</summary>
    public ConcurrentQueue<int> Members { get; } = [];

    public async Task RunAsync(int member, CancellationToken stop)
    {
        if (Interlocked.Increment(ref _running) > 1)
        {
            _hasOverlapped = true;
        }

        Members.Enqueue(member);
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(timeToStop, CancellationToken.None);
        Interlocked.Decrement(ref _running);
    }

    public Task<bool> BeginAsync(int count, CancellationToken stop) =>
        Waiting.HappensAsync(() => Members.Count >= count && Volatile.Read(ref _running) > 0, Soon, stop);

    /// <summary>Waits for so many runs, and then watches for an overlap.</summary>
    public async Task<string> OutcomeAsync(int count, TimeSpan watch, CancellationToken stop) =>
        !await BeginAsync(count, stop) ? None
        : await Waiting.HappensAsync(() => _hasOverlapped, watch, stop) ? Several
        : One;

    /// <summary>The job as a class, for a service with one member.</summary>
    public sealed class Job(JobRuns runs) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) => runs.RunAsync(0, cancellationToken);
    }
}
