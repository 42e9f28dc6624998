using System.Runtime.CompilerServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Tells apart the jobs of one member that differ only in their filters, such as one for each zone. A lease has one filter, so the first
/// job keeps the plain name of the lease, and the others get names that include their filters. All members agree on that, because they
/// start their jobs in the same order.
/// </summary>
internal sealed class JobFilters
{
    private static readonly ConditionalWeakTable<ISwimCluster, JobFilters> OfCluster = [];

    private readonly Lock _lock = new();

    // For each plain name of a lease, the filter of the jobs that use it, and their number.
    private readonly Dictionary<string, (string Filter, int Jobs)> _users = [];

    public static JobFilters Of(ISwimCluster cluster) => OfCluster.GetOrCreateValue(cluster);

    /// <summary>Returns the identity under which a job runs. Pass it to <see cref="Remove"/> when the job has stopped.</summary>
    public JobIdentity Add(JobIdentity job, MemberFilter filter)
    {
        var text = JobIdentity.TextOf(filter);

        lock (_lock)
        {
            var users = _users.GetValueOrDefault(job.LeaseName, (Filter: text, Jobs: 0));

            if (users.Filter != text)
            {
                return job.For(filter);
            }

            _users[job.LeaseName] = (text, users.Jobs + 1);
            return job;
        }
    }

    public void Remove(JobIdentity job)
    {
        lock (_lock)
        {
            if (_users.Remove(job.LeaseName, out var users) && users.Jobs > 1)
            {
                _users[job.LeaseName] = (users.Filter, users.Jobs - 1);
            }
        }
    }
}
