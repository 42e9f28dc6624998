namespace Swim.FaultSimulation;

/// <summary>
/// Holds the conditions that the current faults impose on the cluster. Faults may overlap, so no fault undoes its own changes. When a fault ends,
/// this class repairs everything, and applies the other conditions again.
/// </summary>
internal sealed class Conditions(VirtualCluster cluster, Action repairNames)
{
    private readonly List<Action> _kept = [];

    /// <summary>Keeps a condition in force for the whole run.</summary>
    public void Keep(Action apply)
    {
        _kept.Add(apply);
        apply();
    }

    public void Keep(Action apply, double seconds)
    {
        Keep(apply);

        if (double.IsFinite(seconds))
        {
            cluster.After(seconds, End);
        }

        void End()
        {
            _kept.Remove(apply);
            Refresh();
        }
    }

    public void Refresh()
    {
        cluster.Network.Heal();
        cluster.Network.HasStreams = true;
        cluster.MaxPacketBytes = null;
        cluster.Degrade(percent: 0);
        cluster.CarriesSegment = (_, _) => true;
        cluster.Database?.Heal();
        cluster.Machines.ForEach(Repair);
        repairNames();
        _kept.ForEach(apply => apply());
    }

    private static void Repair(VirtualMachine machine)
    {
        machine.RejectsTcp = false;
        machine.RejectsTcpByIcmp = false;
        machine.RejectsUdp = false;
        machine.DropsUdp = false;
        machine.ForwardsOnlyTcp = false;
        machine.BitsPerSecond = null;
        machine.HidesClosedPorts = false;
        machine.Icmp.AreDropped = false;
        machine.IsDiskFull = false;
        machine.DiskSeconds = VirtualMachine.UsualDiskSeconds;
        machine.Process?.LacksDescriptors = false;
    }
}
