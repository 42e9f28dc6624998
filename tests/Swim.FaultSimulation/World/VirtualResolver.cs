namespace Swim.FaultSimulation;

/// <summary>Answers the lookups of machines from <see cref="VirtualCluster.Names"/>, with the habits of real name servers. By default it has none of them.</summary>
internal sealed class VirtualResolver(VirtualCluster cluster)
{
    private readonly Dictionary<string, double> _deniedUntil = [];

    /// <summary>For how long the server repeats that a name does not exist, as a cache of denials does.</summary>
    public double DenialSeconds { get; set; }

    /// <summary>Whether an outage of the server reads as "no such name", as it does with some resolvers.</summary>
    public bool DeniesWhenDown { get; set; }

    /// <summary>The most records in an answer, which are drawn at random, as by Consul; null for all.</summary>
    public int? SampleSize { get; set; }

    /// <summary>Whether an answer lacks the machines that the asker cannot reach, as in Docker Swarm.</summary>
    public bool HasLocalView { get; set; }

    /// <exception cref="SocketException">The lookup fails.</exception>
    public IPEndPoint[] Resolve(VirtualMachine asker, string name)
    {
        if (name == asker.HostName)
        {
            return [asker.EndPoint];
        }

        if (cluster.IsNameServerDown)
        {
            throw new SocketException(
                (int)(DeniesWhenDown ? SocketError.HostNotFound : SocketError.TryAgain)
            );
        }

        if (cluster.Seconds < _deniedUntil.GetValueOrDefault(name))
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }

        if (!cluster.Names.TryGetValue(name, out var records))
        {
            _deniedUntil[name] = cluster.Seconds + DenialSeconds;
            throw new SocketException((int)SocketError.HostNotFound);
        }

        records = Array.FindAll(records, record => !HasLocalView || IsInView(asker, record));

        if (SampleSize is { } size)
        {
            cluster.Random.Shuffle(records);
            return [.. records.Take(size)];
        }

        return records;
    }

    private bool IsInView(VirtualMachine asker, IPEndPoint record) =>
        cluster.MachinesAt(record).Any(other => other == asker || asker.Reaches(other));
}
