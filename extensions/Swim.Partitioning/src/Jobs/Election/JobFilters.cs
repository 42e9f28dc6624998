using System.Runtime.InteropServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Tells apart the jobs of one member that differ only in their filters, such as one for each zone. A lease has one filter, so the first
/// job keeps the plain name of the lease, and the others get names that include their filters. All members agree on that, because they
/// start their jobs in the same order.
/// </summary>
internal sealed class JobFilters
{
    private readonly Lock _lock = new();

    // The jobs that have the plain name of their lease.
    private readonly Dictionary<LeaseId, List<(string Filter, CancellationToken Stop)>> _plain = [];

    public static JobFilters Of(IMemberContext member) => member.GetOrAdd(_ => new JobFilters());

    /// <summary>Returns the identity under which a job runs. A job that was told to stop does not count, because this one may replace it.</summary>
    public JobIdentity Add(JobIdentity job, MemberFilter filter, CancellationToken stop)
    {
        var text = FilterText.Of(filter);

        lock (_lock)
        {
            var namesakes = CollectionsMarshal.GetValueRefOrAddDefault(_plain, job.LeaseId, out _) ??= [];
            namesakes.RemoveAll(other => other.Stop.IsCancellationRequested);

            if (namesakes.Exists(other => other.Filter != text))
            {
                return job.For(filter);
            }

            namesakes.Add((text, stop));
            stop.UnsafeRegister(_ => Forget(job.LeaseId), null);
            return job;
        }
    }

    /// <summary>Removes a lease's entry once all its jobs have stopped, because jobs may come and go with ever new names.</summary>
    private void Forget(LeaseId lease)
    {
        lock (_lock)
        {
            if (_plain.GetValueOrDefault(lease)?.TrueForAll(one => one.Stop.IsCancellationRequested) == true)
            {
                _plain.Remove(lease);
            }
        }
    }
}
