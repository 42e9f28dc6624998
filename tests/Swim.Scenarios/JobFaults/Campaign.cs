using System.Collections.Concurrent;

namespace Swim.Scenarios.JobFaults;

/// <summary>
/// Runs clusters side by side. Each takes the next fault for its setup when it has recovered from the last, which
/// saves starts, and lets a fault meet what earlier ones have left behind.
/// </summary>
internal sealed class Campaign(Options options)
{
    // Limits how many processes start at once. A new process compiles for seconds. If dozens do that on two cores, each is paused for longer than
    // SettleTime while it starts, which breaks premise 3 of docs/guarantees.md.
    private const int StartingProcesses = 12;

    private readonly ConcurrentQueue<Trial> _trials = new();
    private readonly double _start = Entry.Now;
    private int _clusters;
    private int _waiting;

    public async Task<Trial[]> RunAsync()
    {
        var queues = options.Setups.ToDictionary(setup => setup, FaultsFor);
        _waiting = queues.Values.Sum(queue => queue.Count);

        if (_waiting == 0)
        {
            throw new CannotRunException(
                options.Faults.All(fault => fault.MinSize > options.Sizes.Max())
                    ? "These faults need a larger cluster. Add 3 to --sizes."
                    : "These faults cannot be judged in the strict mode. Add default to --modes."
            );
        }

        var logs = options.Logs is null
            ? Directory.CreateTempSubdirectory("swim-job-faults-")
            : Directory.CreateDirectory(options.Logs);
        var lanes = Math.Max(1, options.Processes / queues.Keys.Sum(setup => setup.Size));
        using var budget = new ProcessBudget(Math.Max(options.Processes, options.Sizes.Sum()));
        using var starts = new ProcessBudget(Math.Max(StartingProcesses, options.Sizes.Max()));
        Console.Error.WriteLine($"{_waiting} faults to go. The histories are in {logs.FullName}.");

        await Task.WhenAll(
            from queue in queues
            from lane in Enumerable.Range(0, lanes)
            select budget.RunAsync(queue.Key.Size, () =>
                RunLaneAsync(queue.Key, queue.Value, starts, logs.FullName)
            )
        );

        if (options.Logs is null && _trials.All(trial => trial.Violations.Count == 0))
        {
            logs.Delete(recursive: true);
        }

        return [.. _trials];
    }

    private static string Describe(Trial trial) =>
        (
            trial.LostQuorum
                ? $"no takeover within {trial.GapSeconds:F0} s"
                : $"{trial.GapSeconds:F1} s without a holder"
        )
        + (trial.LaterGapSeconds is { } later ? $", {later:F1} s after the first takeover" : "")
        + (trial.OverlapSeconds > 0 ? $", {trial.OverlapSeconds:F1} s of overlap" : "");

    private ConcurrentQueue<Fault> FaultsFor(Setup setup)
    {
        var isFatal = options
            .Faults.Where(fault => setup.Size >= fault.MinSize)
            .ToLookup(fault => fault.IsFatalTo?.Invoke(setup) is true);

        foreach (var fault in isFatal[true])
        {
            Console.Error.WriteLine(
                $"{fault.Name} of {setup} is left out, because the cluster would lose its quorum for good."
            );
        }

        return new(isFatal[false].SelectMany(fault => Enumerable.Repeat(fault, options.Rounds)));
    }

    // Runs faults from the queue one after the other. The cluster is replaced after a violation or the loss of its quorum, so that it cannot spoil
    // the next fault.
    private async Task RunLaneAsync(
        Setup setup,
        ConcurrentQueue<Fault> faults,
        ProcessBudget starts,
        string logs
    )
    {
        while (faults.TryDequeue(out var fault))
        {
            await using var cluster = new Cluster(
                $"c{Interlocked.Increment(ref _clusters)}s{setup.Size}",
                setup,
                logs
            );
            await cluster.Network.BuildAsync(setup.Size + 1);
            var isSound = false;
            await starts.RunAsync(setup.Size, async () => isSound = await TryAsync(cluster, null));

            if (!isSound)
            {
                Interlocked.Decrement(ref _waiting);
                Console.Error.WriteLine(
                    $"{fault.Name} of {setup} is left out, because its cluster did not start."
                );
                continue;
            }

            do
            {
                isSound = await TryAsync(cluster, fault);
            } while (isSound && faults.TryDequeue(out fault));
        }
    }

    private async Task<bool> TryAsync(Cluster cluster, Fault? fault)
    {
        var trial = await Trial.RunAsync(cluster, fault, options.Seconds);
        _trials.Enqueue(trial);
        var waiting = Interlocked.Add(ref _waiting, fault is null ? 0 : -1);
        Console.Error.WriteLine(
            $"{Entry.Now - _start, 4:F0} s, {waiting} to go: {trial.Fault} of {trial.Setup}, {Describe(trial)}"
                + string.Concat(trial.Violations.Select(violation => $"\n    VIOLATION {violation}"))
        );
        return trial.Violations.Count == 0 && !trial.LostQuorum;
    }
}
