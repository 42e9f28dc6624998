using Swim.Core.Leases;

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

    private protected static News<NodeIdentity> NewsOf(
        LeaseElectorate<NodeIdentity>? electorate = null,
        NodeIdentity[]? ended = null,
        JobProgress? progress = null
    ) =>
        new(
            electorate is null ? null : new(electorate),
            [],
            ended ?? [],
            progress is null ? null : new(progress),
            isStopping: false
        );

    private protected static LeaseElectorate<NodeIdentity> ElectorateOf(
        long number,
        NodeIdentity[] voters,
        NodeIdentity? tiebreaker = null
    ) =>
        new(
            number,
            0,
            new(voters, tiebreaker is { } one ? new(one) : null, witnessVote: null),
            previous: null
        );

    private protected static Request<NodeIdentity> RequestOf(
        RequestKind kind,
        long number,
        News<NodeIdentity> news,
        long released = 0
    ) => new(kind, number, TimeSpan.FromSeconds(20).Ticks, news, successor: null, released);

    private protected static Request<NodeIdentity> PollOf(News<NodeIdentity>? news = null) =>
        RequestOf(RequestKind.Poll, 0, news ?? NewsOf());

    /// <summary>Sends one request about the job's lease, in an exchange of its own. Returns null if the call fails.</summary>
    private protected Reply<NodeIdentity>? Ask(
        VirtualMachine from,
        VirtualMachine to,
        Request<NodeIdentity> request
    )
    {
        var call = from.Process.Context.CallAsync(
            to.Identity,
            LeaseKeeper.TopicName,
            ExchangeCodec.Write(new Exchange(0, [], [(Job.Identity.LeaseId, request)])),
            LeaseLink.CallTimeout,
            default
        );
        Cluster.Within(3, () => call.IsCompleted);
        return call.IsCompletedSuccessfully ? ExchangeCodec.ReadReply(call.Result)!.Replies[0] : null;
    }

    /// <summary>The seconds until the run of this number begins.</summary>
    private protected double UntilRun(int count, double atMost)
    {
        var began = Cluster.Seconds;
        Cluster.Within(atMost, () => Job.History.Count >= count);
        return Job.History[count - 1].BeganAt - began;
    }
}
