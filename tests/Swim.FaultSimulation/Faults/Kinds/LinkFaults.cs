using Swim.Simulation;

namespace Swim.FaultSimulation;

/// <summary>Links that lose or delay packets of every protocol.</summary>
internal static class LinkFaults
{
    public static readonly FaultKind Partition = new(
        "partition",
        Harm.Silence,
        Durations.Any,
        Split,
        Weight: 8
    );
    public static readonly FaultKind OneWay = new(
        "one-way partition",
        Harm.Silence,
        Durations.Any,
        SplitOneWay,
        Weight: 4
    );
    public static readonly FaultKind Bridge = new(
        "partition with a bridge",
        Harm.Silence,
        Durations.Any,
        SplitWithBridge
    );
    public static readonly FaultKind OneLink = new("broken link", Harm.Silence, Durations.Any, CutOneLink);
    public static readonly FaultKind Blackout = new("blackout", Harm.Silence, Durations.Any, fault =>
        Cut(fault, (_, _) => true)
    );
    public static readonly FaultKind Loss = new(
        "packet loss",
        Harm.Silence,
        Durations.Long,
        LosePackets,
        Weight: 3
    );
    public static readonly FaultKind Delay = new("packet delay", Harm.Silence, Durations.Long, DelayPackets);

    public static readonly FaultKind[] All = [Partition, OneWay, Bridge, OneLink, Blackout, Loss, Delay];

    private static void Split(InjectedFault fault)
    {
        var isNear = DrawSide(fault);
        Cut(fault, (from, to) => isNear(from) != isNear(to));
    }

    private static void SplitOneWay(InjectedFault fault)
    {
        var isNear = DrawSide(fault);
        var isMute = fault.Random.Next(2) == 0;
        fault.Tell(isMute ? "nothing gets out from there" : "nothing gets in there");
        Cut(fault, (from, to) => isNear(from) != isNear(to) && isNear(from) == isMute);
    }

    private static void SplitWithBridge(InjectedFault fault)
    {
        var isNear = DrawSide(fault);
        var bridge = fault.Random.Draw(fault.Fleet.Serving.Except(fault.Victims).ToList()).Machine;
        fault.Tell($"{bridge.Number} reaches both sides");
        Cut(fault, (from, to) => isNear(from) != isNear(to) && from != bridge && to != bridge);
    }

    private static void CutOneLink(InjectedFault fault)
    {
        VirtualMachine[] ends = [fault.Hit().Machine, fault.Hit().Machine];
        Cut(fault, (from, to) => ends.Contains(from) && ends.Contains(to));
    }

    /// <summary>Chooses the victims' side of a partition. In a third of the partitions, some of the machines that are added meanwhile join that side.</summary>
    private static Func<VirtualMachine, bool> DrawSide(InjectedFault fault)
    {
        var side = fault.HitSide();
        var firstNew = fault.Random.Next(3) == 0 ? fault.Cluster.Machines.Count + 1 : int.MaxValue;

        if (firstNew != int.MaxValue)
        {
            fault.Tell("new machines with even numbers are on that side too");
        }

        return machine => side.Contains(machine) || (machine.Number >= firstNew && machine.Number % 2 == 0);
    }

    public static void Cut(InjectedFault fault, Func<VirtualMachine, VirtualMachine, bool> isCut)
    {
        fault.IsCut = isCut;
        fault.Keep(() =>
        {
            foreach (var from in fault.Cluster.Machines)
            {
                var unreached = fault.Cluster.Machines.Where(to => to != from && isCut(from, to));
                fault.Cluster.Network.Cut([from.Number], [.. unreached.Select(to => to.Number)]);
            }
        });
    }

    private static void LosePackets(InjectedFault fault)
    {
        var percent = fault.Random.Draw([2, 10, 15, 25]);
        fault.Tell($"{percent}% are lost, and as many repeated or late");
        fault.Keep(() => fault.Cluster.Degrade(percent));
    }

    private static void DelayPackets(InjectedFault fault)
    {
        var longest = TimeSpan.FromMilliseconds(fault.Random.Draw([40, 150, 400]));
        var quality = new Quality(Latency.NewUniform(longest / 2, longest), 0, null, 0, 0, TimeSpan.Zero, 0);
        fault.Tell($"they take up to {longest.TotalMilliseconds} ms");
        fault.Keep(() => fault.Cluster.Network.Quality = quality);
    }
}
