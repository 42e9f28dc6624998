namespace Swim.Features.Tests;

/// <summary>Members write three keys while they are deployed and scaled. <c>HandoverTrace.tla</c> follows the trace, and makes all checks.</summary>
internal sealed class TracedStateWorkload(FaultRun run) : Workload(run)
{
    private const int Keys = 3;
    private const int MaxMembers = 16;

    private readonly TracedValues _values = new();

    public StepTrace Trace { get; } = new("handover", new { Keys, Node = Enumerable.Range(1, MaxMembers) });

    public override double Pace => 8;

    public static Scenario ScenarioOf(int randomSeed)
    {
        FaultKind[] kinds = [LifecycleFaults.OneReplica, LifecycleFaults.StopDuringStart, ProcessFaults.Stop];
        return Scenario.Of(randomSeed, kinds, size: 3, maxSeconds: 15).With([1, 2, 3, 4]) with
        {
            AwaitsReadiness = true,
        };
    }

    // The model has one clock.
    public override void Prepare(VirtualMachine machine) => machine.ClockError = TimeSpan.Zero;

    public override void Started(VirtualProcess process)
    {
        process.Member.Instance.Observe(new TracedStore(process, Fleet.All.Count, Trace, _values));
        Write(process);
    }

    public override void Stopping(VirtualProcess process)
    {
        Write(process);
        Cluster.After(0.1, () => Write(process));
    }

    public override void Work() => Fleet.Serving.Take(1).ToList().ForEach(Write);

    public override void Finish() { }

    private void Write(VirtualProcess process)
    {
        var key = $"{Random.Next(1, Keys + 1)}";
        var value = new byte[Random.Draw([1, TracedValues.LargeSize])];

        if (process.IsAvailable)
        {
            process.Machine.Do(() =>
                process.Member.Life.WhenWritable(() => process.Member.Writes.SetState(key, value))
            );
        }
    }
}
