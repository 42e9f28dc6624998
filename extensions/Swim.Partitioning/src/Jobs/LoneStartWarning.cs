using System.Net;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Warns once if work begins at a member that has never met another, although other instances may be running at its seeds. A firewall that rejects
/// packets looks like a closed port, and a load balancer with affinity looks like a service of one instance. Any thread may use it.
/// </summary>
internal sealed class LoneStartWarning(IMemberContext member)
{
    // The warning concerns the whole member, so it does not use the category of a job.
    private const string Category = "Swim.Partitioning";
    private const int MaxNamed = 5;

    private const string FirewallAdvice =
        "If instances run there behind a firewall or a network policy, the work runs twice. Open the port for UDP and TCP, or set Swim:StrictGuarantees";

    private const string AffinityAdvice =
        "Each request leads back to this member, which is harmless if it is the only instance. Otherwise a load balancer with session affinity hides the others, and the work runs twice. Turn that affinity off, or let Seeds name all instances";

    private bool _hasWarned;

    public static LoneStartWarning Of(IMemberContext member) =>
        member.GetOrAdd(own => new LoneStartWarning(own));

    public void WarnAtBegin(MemberView view, string work)
    {
        if (view.HasEndedSearch || Volatile.Read(ref _hasWarned))
        {
            return;
        }

        // No network policy lies between the processes of one machine.
        var own = view.Snapshot!.Identity.EndPoint.Address;
        var remote = Array.FindAll(view.Seeds.Present, seed =>
            !IPAddress.IsLoopback(seed.EndPoint.Address) && !seed.EndPoint.Address.Equals(own)
        );
        var (seeds, advice) = remote is []
            ? (view.Seeds.LeadingBack, AffinityAdvice)
            : (remote, FirewallAdvice);

        if (seeds.Length > 0 && !Interlocked.Exchange(ref _hasWarned, true))
        {
            var logger = member.CreateLogger(member.Options!.LoggerFactory.CreateLogger(Category));
            var names = string.Join(", ", seeds.Take(MaxNamed).Select(seed => seed.EndPoint));
            JobLog.BeginsWithoutSeeds(logger, work, names, advice);
        }
    }
}
