using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Counts the jobs and leaders of one member, and refuses those for which there is no room. Any thread may use it.</summary>
internal sealed class JobLimit
{
    /// <summary>
    /// The most jobs and leaders of a member. A scheduled job uses two of the 32,768 states that the cluster has for Swim itself, which leaves 2,768 for other features.
    /// </summary>
    public const int MaxJobs = 15_000;

    private int _count;

    public static JobLimit Of(IMemberContext member) => member.GetOrAdd(_ => new JobLimit());

    /// <exception cref="InvalidOperationException">A member with so many jobs has no room for another.</exception>
    public static void RequireRoom(int count)
    {
        if (count >= MaxJobs)
        {
            throw new InvalidOperationException(
                "A member can have at most 15,000 jobs and leaders, because each uses up to two of the cluster's 32,768 states. For work for each tenant or device, use AddKeyedWorkers, or let one job serve several of them."
            );
        }
    }

    /// <summary>Counts a job that lasts as long as its member. Its registration has checked the limit.</summary>
    public void AddPermanent() => Interlocked.Increment(ref _count);

    /// <summary>Counts a job until it has ended.</summary>
    /// <exception cref="InvalidOperationException">There is no room for it.</exception>
    public Task Run(Func<Task> job)
    {
        if (Interlocked.Increment(ref _count) > MaxJobs)
        {
            Interlocked.Decrement(ref _count);
            RequireRoom(MaxJobs);
        }

        return RunAsync();

        async Task RunAsync()
        {
            try
            {
                await job().ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref _count);
            }
        }
    }
}
