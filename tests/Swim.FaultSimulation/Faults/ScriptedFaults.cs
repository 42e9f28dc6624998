namespace Swim.FaultSimulation;

/// <summary>Faults that the scripted tests of several features make.</summary>
internal static class ScriptedFaults
{
    public const string Partition = "partition";
    public const string Firewall = "rejecting firewall";
    public const string IcmpFirewall = "firewall that rejects by ICMP";
    public const string ReusedAddress = "reused address";
    public const string NewMemberAtAddress = "new member at the address";

    public static readonly SwimNodeOptions Strict = Defaults with { StrictGuarantees = true };

    /// <summary>The machine loses power, so the others get no sign of its end.</summary>
    public static void Lose(this VirtualMachine machine)
    {
        machine.IsUnplugged = true;
        machine.Crash();
    }

    /// <summary>Cuts off a process that keeps running, in one of the ways that the constants name.</summary>
    public static void CutOff(this VirtualCluster cluster, VirtualMachine machine, string fault)
    {
        if (fault is Firewall or IcmpFirewall)
        {
            machine.RejectsTcp = fault == Firewall;
            machine.RejectsTcpByIcmp = fault == IcmpFirewall;
            machine.RejectsUdp = true;
            return;
        }

        var others = cluster.Running.Where(other => other != machine).ToArray();
        machine.IsUnplugged = true;
        cluster.Run(2);

        if (fault != Partition)
        {
            var heir = cluster.Add(machine.Options with { Seeds = [] }, others);
            heir.EndPoint = machine.EndPoint;
            heir.Application = machine.Application;

            if (fault == NewMemberAtAddress)
            {
                heir.Start();
            }
        }
    }

    /// <summary>Replaces these instances one at a time, with five seconds between a start and a stop.</summary>
    public static void Deploy(this VirtualCluster cluster, VirtualMachine[] old, bool startsFirst)
    {
        foreach (var machine in old)
        {
            Action stop = () => machine.Process.Stop();
            Action start = () => StartLike(machine);
            (startsFirst ? start : stop)();
            cluster.Run(5);
            (startsFirst ? stop : start)();
            cluster.Run(5);
        }

        void StartLike(VirtualMachine machine)
        {
            var seeds = cluster.Running.Where(one => one.Process.IsServing && !one.IsUnplugged);
            var next = cluster.Add(machine.Options with { Seeds = [] }, [.. seeds]);
            next.Application = machine.Application;
            next.Attach = machine.Attach;
            next.Start();
        }
    }
}
