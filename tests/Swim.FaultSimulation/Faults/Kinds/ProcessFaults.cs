namespace Swim.FaultSimulation;

/// <summary>Instances that start, stop, crash, pause or lose their machine. One that is gone is replaced when the fault's time is over.</summary>
internal static class ProcessFaults
{
    public static readonly FaultKind Stop = new("stop", Harm.Replacement, Durations.Any, StopOne, Weight: 6)
    {
        NeedsTwo = true,
    };
    public static readonly FaultKind Restart = new("restart", Harm.Replacement, Durations.Short, RestartOne)
    {
        NeedsTwo = true,
    };
    public static readonly FaultKind ScaleOut = new(
        "scaling out",
        Harm.Replacement,
        [0, 1.5],
        AddSome,
        Weight: 3
    );
    public static readonly FaultKind ScaleIn = new(
        "scaling in",
        Harm.Replacement,
        Durations.Moment,
        StopSome
    );
    public static readonly FaultKind Deployment = new(
        "rolling deployment",
        Harm.Replacement,
        [12, 25, 45],
        Deploy,
        Weight: 6
    );
    public static readonly FaultKind Tool = new(
        "short-lived tool",
        Harm.Replacement,
        Durations.Moment,
        fault => fault.Fleet.RunTool(),
        Weight: 3
    );
    public static readonly FaultKind Crash = new("crash", Harm.Crash, Durations.Any, CrashOne, Weight: 8);
    public static readonly FaultKind Pause = new(
        "pause",
        Harm.Silence,
        Durations.Any,
        fault => fault.Hit().Pause(fault.Seconds),
        Weight: 5
    );
    public static readonly FaultKind LostMachine = new(
        "lost machine",
        Harm.Crash | Harm.HiddenEnd,
        Durations.Any,
        LoseMachine,
        Weight: 8
    );

    /// <summary>
    /// A newcomer lists a lost instance as up, and must find that instance silent once more. No schedule has this kind. It happens by itself when a
    /// member that was cut off has declared the lost instance Down without telling the others.
    /// </summary>
    public static readonly FaultKind Rediscovered = new(
        "a newcomer lists an instance that is long gone",
        Harm.Crash | Harm.HiddenEnd,
        Durations.Moment,
        _ => { }
    );

    public static readonly FaultKind[] All =
    [
        Stop,
        Restart,
        ScaleOut,
        ScaleIn,
        Deployment,
        Tool,
        Crash,
        Pause,
        LostMachine,
    ];

    public static void StopInOrder(InjectedFault fault, VirtualProcess process) =>
        fault.Fleet.Stop(process, finishSeconds: fault.Random.Draw([0, 0.5, 8]));

    private static void StopOne(InjectedFault fault)
    {
        StopInOrder(fault, fault.Hit());
        fault.AtEnd(() => fault.Fleet.Add());
    }

    /// <summary>
    /// Restarts an instance on its machine. The new process needs the port of the old process, so it starts only when the old process has ended.
    /// </summary>
    private static void RestartOne(InjectedFault fault)
    {
        var old = fault.Hit();
        StopInOrder(fault, old);
        fault.AtEnd(StartWhenEnded);

        void StartWhenEnded()
        {
            if (old.IsServing && fault.Cluster.Seconds > fault.From + Fleet.ReadinessSeconds)
            {
                fault.Tell($"{old} is not restarted, because it is the only instance");
            }
            else if (old.IsRunning)
            {
                fault.Until = fault.Cluster.Seconds + 0.1;
                fault.Cluster.After(0.1, StartWhenEnded);
            }
            else
            {
                fault.Fleet.Restart(old.Machine);
            }
        }
    }

    private static void AddSome(InjectedFault fault)
    {
        for (var count = fault.Random.Next(1, 3); count > 0; count--)
        {
            fault.Cluster.After(fault.Seconds * fault.Random.NextDouble(), () => fault.Fleet.Add());
        }
    }

    private static void StopSome(InjectedFault fault)
    {
        for (var count = fault.Random.Next(1, 3); count > 0 && fault.Fleet.Serving.Count > 2; count--)
        {
            StopInOrder(fault, fault.Hit());
        }
    }

    private static void Deploy(InjectedFault fault)
    {
        var old = fault.Fleet.Serving.ToArray();
        var startsFirst = fault.Random.Next(3) > 0;
        var step = fault.Seconds / (2 * old.Length);
        fault.Random.Shuffle(old);

        foreach (var (index, process) in old.Index())
        {
            var at = 2 * index * step;
            fault.Cluster.After(startsFirst ? at : at + step, () => fault.Fleet.Add());
            fault.Cluster.After(startsFirst ? at + step : at, () => StopIfServing(process));
        }

        void StopIfServing(VirtualProcess process)
        {
            if (fault.Fleet.Serving is { Count: > 1 } serving && serving.Contains(process))
            {
                StopInOrder(fault, process);
            }
        }
    }

    /// <summary>
    /// Crashes a process, while its machine stays up. The next process starts on that machine, with or without the old files, or on a new machine.
    /// </summary>
    private static void CrashOne(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        var choice = fault.Random.Next(3);
        machine.Crash();
        fault.Until = fault.From;

        if (choice == 0)
        {
            machine.MembersLines = null;
            machine.ApplicationFiles.Clear();
        }

        fault.AtEnd(
            choice < 2 ? () => fault.Fleet.Restart(machine) : () => Replace(fault, machine, address: null)
        );
    }

    /// <summary>Takes a machine away without a sign. The replacement sometimes gets the address of the lost machine.</summary>
    private static void LoseMachine(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        var address = fault.Random.Next(4) == 0 ? machine.EndPoint : null;
        machine.IsUnplugged = true;
        machine.Crash();
        fault.Until = fault.From;
        fault.AtEnd(() => Replace(fault, machine, address));
    }

    private static void Replace(InjectedFault fault, VirtualMachine machine, IPEndPoint? address)
    {
        fault.Fleet.Unlist(machine);
        fault.Fleet.Add(address);
    }
}
