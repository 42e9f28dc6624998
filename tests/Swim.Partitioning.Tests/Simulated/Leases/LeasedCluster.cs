namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A virtual cluster whose members have one job with a lease.</summary>
public abstract class LeasedCluster
{
    protected LeasedCluster() => Job = new VirtualJob(Cluster, Options);

    private protected VirtualCluster Cluster { get; } = new();
    private protected ClusterJobOptions Options { get; } = new() { Name = "report" };
    private protected VirtualJob Job { get; }

    /// <summary>Starts members, and waits until the job runs at one and the others vote.</summary>
    private protected VirtualMachine[] Form(int size, SwimNodeOptions? options = null)
    {
        var all = Cluster.Form(size, options, one => one.Job = Job);
        Cluster.Within(Options.SettleTime.TotalSeconds + 20, () => Job.History.Count > 0);
        Cluster.Run(3);
        return all;
    }

    /// <summary>Sends a single lease request as JSON, as a member does that has no combined exchange for all leases. Returns null if the call fails.</summary>
    private protected LeaseReply? Ask(VirtualMachine from, VirtualMachine to, LeaseRequest request)
    {
        var json = System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(
            request,
            LeaseJson.Default.LeaseRequest
        );
        var call = from.Process.Context.CallAsync(
            to.Identity,
            Job.Identity.LeaseName,
            json,
            LeaseLink.CallTimeout,
            default
        );
        Cluster.Within(3, () => call.IsCompleted);
        return call.IsCompletedSuccessfully
            ? LeaseJson.Read(call.Result.Span, LeaseJson.Default.LeaseReply)
            : null;
    }

    /// <summary>The seconds until the run of this number begins.</summary>
    private protected double UntilRun(int count, double atMost)
    {
        var began = Cluster.Seconds;
        Cluster.Within(atMost, () => Job.History.Count >= count);
        return Job.History[count - 1].BeganAt - began;
    }
}
