namespace Swim.FaultSimulation;

/// <summary>Firewalls, proxies and reused addresses. They break one protocol, or hide or forge the signs of a crash (R20.11).</summary>
internal static class TransportFaults
{
    public static readonly FaultKind DroppedTcp = new(
        "dropped TCP",
        Harm.BrokenTcp,
        Durations.Long,
        DropTcp,
        Weight: 6
    );
    public static readonly FaultKind RejectedTcp = new(
        "rejected TCP",
        Harm.BrokenTcp,
        Durations.Any,
        RejectTcp
    );
    public static readonly FaultKind ResetConnections = new(
        "reset connections",
        Harm.BrokenTcp,
        Durations.Moment,
        Reset,
        Weight: 3
    );
    public static readonly FaultKind DeadSidecar = new(
        "dead sidecar",
        Harm.BrokenTcp,
        Durations.Any,
        KillSidecar,
        Weight: 3
    );
    public static readonly FaultKind NoChannels = new(
        "dead sidecar without a fallback to datagrams",
        Harm.BrokenTcp | Harm.Silence,
        Durations.Short,
        BreakChannels
    );
    public static readonly FaultKind DroppedIcmp = new(
        "dropped ICMP",
        Harm.HiddenEnd,
        Durations.Long,
        DropIcmp
    );
    public static readonly FaultKind HiddenPorts = new(
        "firewall that hides closed ports",
        Harm.HiddenEnd,
        Durations.Long,
        HidePorts
    );
    public static readonly FaultKind RejectingFirewall = new(
        "firewall that rejects everything",
        Harm.Silence | Harm.ForgedEnd,
        Durations.Any,
        RejectAll
    );
    public static readonly FaultKind ReusedAddress = new(
        "reused address",
        Harm.Silence | Harm.ForgedEnd,
        Durations.Long,
        ReuseAddress,
        Weight: 3
    );

    public static readonly FaultKind[] All =
    [
        DroppedTcp,
        RejectedTcp,
        ResetConnections,
        DeadSidecar,
        NoChannels,
        DroppedIcmp,
        HiddenPorts,
        RejectingFirewall,
        ReusedAddress,
    ];

    private static void DropTcp(InjectedFault fault) =>
        fault.Keep(() => fault.Cluster.Network.HasStreams = false);

    private static void RejectTcp(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        fault.Keep(() => machine.RejectsTcp = true);
    }

    private static void Reset(InjectedFault fault)
    {
        var tellsOther = fault.Random.Next(2) == 0;
        fault.Hit().Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther));
    }

    private static void KillSidecar(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        machine.KillSidecar();
        fault.Keep(() => machine.RejectsTcp = true);
    }

    /// <summary>Breaks the channels for messages, without the fallback to datagrams. Membership continues.</summary>
    private static void BreakChannels(InjectedFault fault)
    {
        KillSidecar(fault);
        fault.Keep(fault.Cluster.NeedTcp);

        // No instance has the fallback, so any fault of TCP breaks the channels of the others too.
        fault.IsCut = (_, _) => true;
    }

    private static void DropIcmp(InjectedFault fault) =>
        fault.Keep(() => fault.Cluster.Machines.ForEach(machine => machine.Icmp.AreDropped = true));

    private static void HidePorts(InjectedFault fault) =>
        fault.Keep(() => fault.Cluster.Machines.ForEach(machine => machine.HidesClosedPorts = true));

    private static void RejectAll(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        fault.Keep(() =>
        {
            machine.RejectsTcp = true;
            machine.RejectsUdp = true;
        });
    }

    /// <summary>
    /// A running instance is cut off, and soon afterwards another machine has its address. That machine runs nothing, or a member of another
    /// cluster. The instance still reaches the database, and gets its address back in the end.
    /// </summary>
    private static void ReuseAddress(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        var stranger = fault.Cluster.Add(Defaults with { ClusterName = "other" });
        var runsMember = fault.Random.Next(2) == 0;
        stranger.EndPoint = machine.EndPoint;
        stranger.IsUnplugged = true;
        machine.IsUnplugged = true;
        fault.Cluster.After(fault.Random.Draw([0.1, 2, 7]), TakeAddress);
        fault.AtEnd(GiveBack);

        void TakeAddress()
        {
            fault.Tell(
                $"{(runsMember ? "a member of another cluster" : "another machine")} has the address of {machine.Number}"
            );
            stranger.IsUnplugged = false;

            if (runsMember)
            {
                stranger.Start();
            }
        }

        void GiveBack()
        {
            stranger.IsUnplugged = true;
            stranger.Process?.Kill();
            machine.IsUnplugged = false;
        }
    }
}
