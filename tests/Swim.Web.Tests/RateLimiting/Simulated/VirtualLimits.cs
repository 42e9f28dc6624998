using System.Threading.RateLimiting;
using Swim.Web;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>The rate limiters of one process in the virtual cluster.</summary>
internal sealed class VirtualLimits
{
    /// <summary>Starts a new process on the machine.</summary>
    public VirtualLimits(VirtualMachine machine, SwimRateLimitOptions? options = null) =>
        machine.StartWith(process => Attach(process, options ?? new()));

    /// <summary>Adds the limiters to a process that is starting.</summary>
    public VirtualLimits(VirtualProcess process) => Attach(process, new());

    public VirtualMachine Machine => Process.Machine;

    public VirtualProcess Process { get; private set; } = null!;

    public ExtensionDriver<RateLimitExtension> Driver { get; private set; } = null!;

    public bool IsSettled => Driver.Shared.IsSettled;

    public LimitsReport Report => Driver.Shared.Report();

    public long Calls => Process.Context.Messenger.Telemetry.Counts.Read().Sum(count => count.Sent);

    public static List<VirtualLimits> Form(
        VirtualCluster cluster,
        int size,
        SwimRateLimitOptions? options = null
    )
    {
        List<VirtualLimits> all = [];
        cluster.Degrade(0);

        for (var count = 0; count < size; count++)
        {
            all.Add(new(cluster.Add(null, [.. cluster.Machines.Take(1)]), options));
            cluster.Run(0.01);
        }

        cluster.Within(30, () => cluster.IsWhole);
        cluster.Run(3);
        Assert.All(all, one => Assert.True(one.IsSettled));
        return all;
    }

    public static LimitKey KeyOf(LimitRule rule, string key, string name = "test") =>
        LimitKey.Of(LimitKey.TableOf(name), rule, key);

    /// <summary>Returns a key of which this instance is the owner among all.</summary>
    public string OwnedKey(LimitRule rule, IEnumerable<VirtualLimits> all)
    {
        var roster = new OwnerRoster { Self = new(Machine.Identity) { Role = LimitRole.Owner } };

        foreach (var other in all.Where(one => one != this))
        {
            roster.Peers.FindOrAdd(other.Machine.Identity)!.Role = LimitRole.Owner;
        }

        roster.Assign();
        return Enumerable
            .Range(0, 1000)
            .Select(number => $"key {number}")
            .First(key => roster.OwnerOf(KeyOf(rule, key)) == roster.Self);
    }

    public PermitRequest Acquire(
        LimitRule rule,
        string key,
        int permits = 1,
        int queue = 0,
        QueueProcessingOrder order = QueueProcessingOrder.OldestFirst,
        string name = "test"
    ) => Request(rule, key, permits, new QueueRule(queue, order), name);

    public void Release(PermitRequest request)
    {
        using var scope = Driver.Enter();
        scope.Extension.Client.Release(request.Key, request.Permits);
    }

    public void Cancel(PermitRequest request)
    {
        using var scope = Driver.Enter();
        scope.Extension.Client.Abandon(request);
    }

    public override string ToString() => $"instance {Process}";

    private void Attach(VirtualProcess process, SwimRateLimitOptions options)
    {
        Process = process;
        Driver = RateLimitExtension.Attach(process.Context, options, process.Log);
    }

    private PermitRequest Request(LimitRule rule, string key, int permits, QueueRule queue, string name)
    {
        using var scope = Driver.Enter();
        var limit = scope.Extension.LimitOf(name);
        return RateLimitExtension
            .Acquire(Driver, limit, KeyOf(rule, key, name), rule, permits, queue)
            .Request;
    }
}

/// <summary>Three instances with rate limiters, whose packets take up to 5 ms.</summary>
public abstract class LimitedCluster
{
    private protected static readonly LimitRule Five = LimitRule.OfWindow(5, TimeSpan.FromMinutes(1), 1);

    private protected LimitedCluster(SwimRateLimitOptions? options = null) =>
        All = VirtualLimits.Form(Cluster, 3, options);

    private protected VirtualCluster Cluster { get; } = new();

    private protected List<VirtualLimits> All { get; }

    /// <summary>Waits for the result of a request, which no peer may delay beyond the timeout.</summary>
    private protected bool IsGranted(PermitRequest request)
    {
        for (var waited = 0; request.Result is null; waited++)
        {
            Assert.InRange(waited, 0, 1_001);
            Cluster.Run(0.001);
        }

        return request.Result == PermitResult.Granted;
    }

    /// <summary>Sends requests one after another to the instances in turn, and returns how many were granted.</summary>
    private protected int Granted(
        int requests,
        LimitRule rule,
        string key,
        params IEnumerable<VirtualLimits> at
    )
    {
        List<VirtualLimits> instances = at.Any() ? [.. at] : All;
        return Enumerable
            .Range(0, requests)
            .Count(i => IsGranted(instances[i % instances.Count].Acquire(rule, key)));
    }
}
