namespace Swim.FaultSimulation;

/// <summary>Short stalls, and networks that pass only a part of the traffic. These faults may cost time, and must not cost data.</summary>
internal static class Disturbances
{
    /// <summary>The longest IP packet that a simulated tunnel passes.</summary>
    public const int TunnelBytes = 1400;

    public static readonly FaultKind SlowLink = new("slow link", Harm.SlowLink, [25, 45, 90], LimitBandwidth);
    public static readonly FaultKind Stall = new("stall", Harm.Silence, [1, 1.5, 2], StallOne, Weight: 3)
    {
        NeedsTwo = false,
    };
    public static readonly FaultKind LateSidecar = new(
        "sidecars that start late",
        Harm.BrokenTcp,
        [25, 45],
        DelaySidecars
    );
    public static readonly FaultKind Tunnel = new(
        "tunnel that drops long packets",
        Harm.BrokenTcp | Harm.LongPacketsLost,
        Durations.Long,
        fault => fault.Keep(() => fault.Cluster.MaxPacketBytes = TunnelBytes)
    );
    public static readonly FaultKind DroppedUdp = OfUdp("dropped UDP", machine => machine.DropsUdp = true);
    public static readonly FaultKind RejectedUdp = OfUdp("rejected UDP", machine =>
        machine.RejectsUdp = true
    );
    public static readonly FaultKind ForwardedTcp = OfUdp("port that forwards only TCP", machine =>
        machine.ForwardsOnlyTcp = true
    );

    public static readonly FaultKind[] All =
    [
        SlowLink,
        Stall,
        LateSidecar,
        Tunnel,
        DroppedUdp,
        RejectedUdp,
        ForwardedTcp,
    ];

    /// <summary>Creates a kind of fault that blocks UDP until the end of the run.</summary>
    private static FaultKind OfUdp(string name, Action<VirtualMachine> block)
    {
        return new(name, Harm.NoDatagrams | Harm.HiddenEnd, Durations.Moment, Begin, Weight: 1);

        void Begin(InjectedFault fault)
        {
            fault.Until = double.PositiveInfinity;
            KeepAtSome(fault, block);
        }
    }

    private static void LimitBandwidth(InjectedFault fault)
    {
        var megabits = fault.Random.Draw([2, 6, 20]);
        fault.Tell($"it carries {megabits} Mbit/s");
        KeepAtSome(fault, machine => machine.BitsPerSecond = megabits * 1e6);
    }

    /// <summary>Hits one machine, every second machine, or all machines. That includes those which are added later.</summary>
    private static void KeepAtSome(InjectedFault fault, Action<VirtualMachine> apply)
    {
        var step = fault.Random.Draw([0, 1, 1, 2]);
        var victim = step == 0 ? fault.Hit().Machine : null;

        if (step == 2)
        {
            fault.Tell("it hits the machines with even numbers");
        }

        fault.Keep(() =>
            fault
                .Cluster.Machines.FindAll(one => victim is null ? one.Number % step == 0 : one == victim)
                .ForEach(apply)
        );
    }

    /// <summary>Stalls one instance. Half of the time that is an instance that is starting or stopping, if there is one.</summary>
    private static void StallOne(InjectedFault fault)
    {
        var running = fault.Fleet.Running.FindAll(one => one.IsRunning && !one.IsPaused);
        var changing = running.FindAll(one => !one.IsReady);
        var victim = fault.Random.Draw(fault.Random.Next(2) == 0 && changing.Count > 0 ? changing : running);
        fault.Victims.Add(victim);
        victim.Pause(fault.Seconds);
    }

    /// <summary>TCP is refused in the first seconds of each instance that starts meanwhile.</summary>
    private static void DelaySidecars(InjectedFault fault)
    {
        var seconds = fault.Random.Draw([1, 3, 6, 8]);
        fault.Tell($"each takes {seconds} s");
        fault.Fleet.Starting += Starting;
        fault.AtEnd(() => fault.Fleet.Starting -= Starting);

        void Starting()
        {
            var index = fault.Fleet.All.Count;
            fault.Cluster.After(0, () => Refuse(fault.Fleet.All[index]));
        }

        void Refuse(VirtualProcess process)
        {
            fault.Victims.Add(process);
            fault.Keep(() => process.Machine.RejectsTcp = true, seconds);
        }
    }
}
