namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Faults that come and go beside those of a random day, and that its judge is not told of, because no member may notice them: a thread pool
/// starves (R20.13), and a firewall drops TCP (R20.14). They have their own random numbers.
/// </summary>
internal sealed class SideFaults(VirtualCluster cluster, int randomSeed)
{
    private readonly Random _random = new(~randomSeed);
    private bool _hasEnded;

    /// <summary>Gives a quarter of the days each of these faults, and another quarter members whose channels need TCP.</summary>
    public static SideFaults Add(VirtualCluster cluster, int randomSeed)
    {
        var faults = new SideFaults(cluster, randomSeed);

        switch (randomSeed % 8)
        {
            case 1 or 4:
                cluster.NeedTcp();
                break;
            case 2 or 7:
                faults.DropTcp();
                break;
            case 3 or 6:
                faults.StarveOne();
                break;
        }

        return faults;
    }

    /// <summary>No further fault begins, and no pool is starved any longer.</summary>
    public void End()
    {
        _hasEnded = true;
        Array.ForEach(cluster.Running, machine => machine.Process.Scheduler.IsPoolStarved = false);
    }

    private void DropTcp()
    {
        cluster.Network.HasStreams = _hasEnded;
        var seconds = 20 + _random.Next(200);
        cluster.After(seconds, () => cluster.Network.HasStreams = true);
        cluster.After(seconds + _random.Next(40), DropTcp);
    }

    private void StarveOne()
    {
        var seconds = 1 + _random.Next(40);
        var serving = Array.FindAll(cluster.Running, machine => !machine.Process.IsStopping);

        if (serving.Length > 0 && !_hasEnded)
        {
            var scheduler = serving[_random.Next(serving.Length)].Process.Scheduler;
            scheduler.IsPoolStarved = true;
            cluster.After(seconds, () => scheduler.IsPoolStarved = false);
        }

        cluster.After(seconds + _random.Next(10), StarveOne);
    }
}
