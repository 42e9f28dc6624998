namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Work that kills its process, and the checker of R22.16.</summary>
/// <param name="restart">Starts a machine again, as a service manager does.</param>
internal sealed class FatalWork(VirtualCluster cluster, Action<VirtualMachine> restart)
{
    private const double RestartSeconds = 12;

    // UnitSeconds is the default SettleTime. ClockSeconds is by how much clocks that differ or drift may shorten a wait.
    private const double UnitSeconds = 10;
    private const double ClockSeconds = 2;

    /// <summary>How long a run lasts until it kills its process.</summary>
    public double Seconds { get; set; } = 1;

    /// <summary>How many further runs kill their process.</summary>
    public int Remaining { get; set; }

    public List<double> Crashes { get; } = [];

    /// <summary>The seconds from each crash to the next attempt.</summary>
    public List<double> Pauses { get; } = [];

    public int FewestRunning { get; private set; } = int.MaxValue;

    public bool IsOver => Remaining == 0 && Pauses.Count == Crashes.Count;

    /// <summary>
    /// In a third of the runs, the work of a cluster that has recovered from its faults kills three processes. Other workloads would not
    /// expect those crashes, and strict instances would need an operator.
    /// </summary>
    /// <param name="poison">Connects this object to the work.</param>
    public static void PlayAfterFaults(FaultRun run, Random random, Action<FatalWork> poison)
    {
        if (random.Next(3) != 0 || run.Workloads.Count > 1 || run.Scenario.IsStrict)
        {
            return;
        }

        while (run.Fleet.Running.Count < 3)
        {
            run.Fleet.Add();
        }

        // The crashes among the faults are forgotten after a minute of work.
        run.Cluster.Run(65);
        var fatal = new FatalWork(run.Cluster, run.Fleet.Restart)
        {
            Seconds = random.Draw([0, 0.002, 1]),
            Remaining = 3,
        };
        run.Timeline.Tell($"from now on, the work kills its process after {fatal.Seconds} s");
        poison(fatal);
        run.Cluster.Within(600, () => fatal.IsOver);
        fatal.CheckSpacing();
    }

    /// <summary>Records an attempt of the work, and kills its process after <see cref="Seconds"/> if crashes remain and the work still runs.</summary>
    public void Attempt(VirtualProcess process, Func<bool> isRunning)
    {
        if (Pauses.Count < Crashes.Count)
        {
            Pauses.Add(cluster.Seconds - Crashes[^1]);
        }

        if (Remaining > 0)
        {
            cluster.After(Seconds, Kill);
        }

        void Kill()
        {
            if (process.IsRunning && isRunning())
            {
                Remaining--;
                Crashes.Add(cluster.Seconds);
                process.Kill();
                FewestRunning = Math.Min(FewestRunning, cluster.Running.Length);
                cluster.After(RestartSeconds, () => restart(process.Machine));
            }
        }
    }

    public void CheckSpacing()
    {
        Assert.True(FewestRunning > 0, "The work has ended all instances.");

        foreach (var (index, pause) in Pauses.Index().Skip(1))
        {
            var least = Math.Min(UnitSeconds * Math.Pow(2, index), 600) - ClockSeconds;
            Assert.True(
                pause >= least,
                $"The attempts are not spaced: one began {pause:0.0} s after crash {index + 1}."
            );
        }
    }
}
