namespace Swim.FaultSimulation;

/// <summary>
/// Decides which datagrams for a closed port a machine answers with "port unreachable". Linux sends one host six of these errors at once,
/// and then one a second. It has no such limit on loopback.
/// </summary>
internal sealed class IcmpErrors(VirtualCluster cluster)
{
    private const long Period = TimeSpan.TicksPerSecond;
    private const long MaxCredit = 6 * Period;

    // A token bucket for each receiver: the credit grows with time, and each error costs one period.
    private readonly Dictionary<VirtualMachine, (long Credit, long At)> _receivers = [];

    /// <summary>Whether a firewall drops all of these errors.</summary>
    public bool AreDropped { get; set; }

    public bool TrySend(VirtualMachine to)
    {
        var (credit, at) = _receivers.GetValueOrDefault(to, (MaxCredit, cluster.Ticks));
        credit = Math.Min(credit + cluster.Ticks - at, MaxCredit);
        var hasCredit = credit >= Period;
        _receivers[to] = (hasCredit ? credit - Period : credit, cluster.Ticks);
        return !AreDropped && (hasCredit || IPAddress.IsLoopback(to.EndPoint.Address));
    }
}
