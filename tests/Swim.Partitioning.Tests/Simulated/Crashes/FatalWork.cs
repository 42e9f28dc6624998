namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Work that kills its process, and the checker of R22.16.</summary>
/// <param name="restart">Restarts the crashed instance of a machine. It stands for the service manager.</param>
internal sealed class FatalWork(VirtualCluster cluster, Action<VirtualMachine> restart)
{
    // UnitSeconds is the default SettleTime. ClockSeconds is by how much clocks that drift may shorten a wait.
    private const double UnitSeconds = 10;
    private const double ClockSeconds = 2;

    private readonly Dictionary<VirtualMachine, double> _delays = [];

    // The attempts, from 0, beside which other work has begun late enough to be blamed for their crash.
    private readonly HashSet<int> _exempt = [];
    private (VirtualProcess Process, double BeganAt)? _attempt;

    // For each pause, the seconds by which the new holder's time of day is ahead of its predecessor's. The last attempt seems longer by that much.
    private readonly List<double> _clockLeads = [];
    private double _clockError;

    /// <summary>How long a run lasts until it kills its process.</summary>
    public double Seconds { get; set; } = 1;

    /// <summary>How many further runs kill their process.</summary>
    public int Remaining { get; set; }

    /// <summary>How long a restart takes; null for the delays of Kubernetes, which double from ten seconds to five minutes.</summary>
    public double? RestartSeconds { get; set; }

    public List<double> Crashes { get; } = [];

    /// <summary>The seconds from each crash to the next attempt.</summary>
    public List<double> Pauses { get; } = [];

    public int FewestRunning { get; private set; } = int.MaxValue;

    public bool IsOver => Remaining == 0 && Pauses.Count == Crashes.Count;

    /// <summary>Records an attempt of the work, and kills its process after <see cref="Seconds"/> if crashes remain and the work still runs.</summary>
    public void Attempt(VirtualProcess process, TimeProvider clock, Func<bool> isRunning)
    {
        _attempt = (process, cluster.Seconds);
        var clockError = (clock.GetUtcNow() - VirtualCluster.Midnight).TotalSeconds - cluster.Seconds;

        if (Pauses.Count < Crashes.Count)
        {
            Pauses.Add(cluster.Seconds - Crashes[^1]);
            _clockLeads.Add(Math.Max(clockError - _clockError, 0));
        }

        _clockError = clockError;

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
                cluster.After(RestartSeconds ?? NextDelayOf(process), () => restart(process.Machine));
            }
        }
    }

    public void OnOtherWork(VirtualProcess process)
    {
        if (_attempt?.Process == process && cluster.Seconds - _attempt?.BeganAt >= UnitSeconds - ClockSeconds)
        {
            _exempt.Add(Crashes.Count);
        }
    }

    public void CheckSurvival() => Assert.True(FewestRunning > 0, "The work has ended all instances.");

    /// <summary>Checks that an instance has always run, and that the time from one short attempt to the next doubles from the fifth crash on, unless an attempt was exempt.</summary>
    public void CheckSpacing()
    {
        CheckSurvival();

        foreach (var (index, pause) in Pauses.Index().Skip(4).ExceptBy(_exempt, one => one.Index))
        {
            var wait = Seconds < 120 ? Math.Min(UnitSeconds * Math.Pow(2, index - 3), 600) : 0;
            var least = wait - Seconds - ClockSeconds - _clockLeads[index];
            Assert.True(
                pause >= least,
                $"The attempts are not spaced: one began {pause:0.0} s after crash {index + 1}."
            );
        }
    }

    /// <summary>Kubernetes forgets the crashes of a container that has run for ten minutes.</summary>
    private double NextDelayOf(VirtualProcess process)
    {
        var last = cluster.Seconds - process.StartedAt < 600 ? _delays.GetValueOrDefault(process.Machine) : 0;
        return _delays[process.Machine] = Math.Clamp(2 * last, 10, 300);
    }
}
