using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>
/// Logs why the jobs of one member wait. An entry is held back for a second, so that jobs with the same reason share it, and the passing
/// stages of an election are left out. A job does not repeat its last entry after such a stage. Any thread may use it.
/// </summary>
internal sealed class WaitLog(TimeProvider clock)
{
    private const int MaxNamed = 3;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<Cause, Entry> _entries = [];
    private readonly Dictionary<JobIdentity, Cause> _written = [];

    /// <summary>Adds a job to the entry for its reason.</summary>
    public void Add(JobIdentity job, ILogger logger, string reason, bool isError)
    {
        var cause = new Cause(reason, isError);

        lock (_lock)
        {
            if (!isError && _written.GetValueOrDefault(job) == cause)
            {
                return;
            }

            if (!_entries.TryGetValue(cause, out var entry))
            {
                entry = new Entry(
                    clock.CreateTimer(_ => Write(cause), null, Delay, Timeout.InfiniteTimeSpan)
                );
                _entries[cause] = entry;
            }

            entry.Jobs[job] = logger;
        }
    }

    /// <summary>Removes a job from the pending entry for a reason that no longer holds. A pending error is still logged.</summary>
    public void Withdraw(JobIdentity job, string reason)
    {
        lock (_lock)
        {
            _entries.GetValueOrDefault(new Cause(reason, IsError: false))?.Jobs.Remove(job);
        }
    }

    /// <summary>Forgets a job's last logged reason, because the job no longer waits. Its next reason is then logged even if it is the same.</summary>
    public void Forget(JobIdentity job)
    {
        lock (_lock)
        {
            _written.Remove(job);
        }
    }

    private void Write(Cause cause)
    {
        Entry? entry;

        lock (_lock)
        {
            _entries.Remove(cause, out entry);

            foreach (var job in entry!.Jobs.Keys)
            {
                _written[job] = cause;
            }
        }

        entry.Timer.Dispose();
        var jobs = entry.Jobs.OrderBy(one => one.Key.Name, StringComparer.Ordinal).ToList();
        var isShared = jobs.Count > MaxNamed;
        var others = string.Join(", ", jobs.Skip(1).Take(MaxNamed).Select(one => one.Key.Name));
        var reason = isShared
            ? $"{cause.Reason}. The same holds for {jobs.Count - 1} more jobs, such as {others}"
            : cause.Reason;

        Action<ILogger, string, string> write = cause.IsError ? JobLog.IsStuck : JobLog.Waits;

        foreach (var (job, logger) in isShared ? jobs[..1] : jobs)
        {
            write(logger, job.Name, reason);
        }
    }

    private readonly record struct Cause(string Reason, bool IsError);

    private sealed record Entry(ITimer Timer)
    {
        public Dictionary<JobIdentity, ILogger> Jobs { get; } = [];
    }
}
