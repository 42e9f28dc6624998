using Swim.Benchmarks;

namespace Swim.Scenarios.LockFaults;

/// <summary>The scenario <c>lock-faults</c>.</summary>
internal static class LockFaultsCommand
{
    private static readonly string Usage = $"""
        usage: Swim.Scenarios lock-faults [--json] [FAULT...]

        Takes the sample DatabaseLock, which docs/locks.md uses, through these faults or all, among two and three instances. Build the sample first.
        It needs Linux, root, iproute2, nftables, PostgreSQL and faketime. No packet leaves its own network namespace.
        The exit code is 1 if a stale write is accepted, if work pauses for more than {Verdict.MaxPauseSeconds} s, or if holders overlap without an excuse.
        The logs are in artifacts/lock-faults.

        {string.Join('\n', Fault.All.Select(fault => $"  {fault.Name, -12}{fault.Description}"))}
        """;

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        var names = arguments.Except(["--json"]).ToArray();
        var faults = names is [] ? Fault.All : Array.ConvertAll(names, Named);
        var report = new Report(arguments.Contains("--json"));
        return await Sandbox.RunAsync(() => CheckAsync(faults, report));

        static Fault Named(string name) =>
            Array.Find(Fault.All, fault => fault.Name == name) ?? throw new CannotRunException(Usage);
    }

    private static async Task<int> CheckAsync(Fault[] faults, Report report)
    {
        Instance.RequirePrograms();
        await Tool.RunAsync(["ip", "link", "set", "lo", "up"]);

        // Killed processes of PostgreSQL and faketime leave shared memory behind, which then ends with the sandbox.
        await Tool.RunAsync(["mount", "-t", "tmpfs", "tmpfs", "/dev/shm"]);

        var trials = faults
            .SelectMany(fault => fault.Sizes, (fault, size) => new Trial(fault, size))
            .ToList();

        // The trials mostly wait, so they run side by side. With more at once, their processes would starve each other.
        using var starts = new SemaphoreSlim(Math.Max(1, Environment.ProcessorCount / 2));
        await Parallel.ForEachAsync(
            trials.Index(),
            new ParallelOptions { MaxDegreeOfParallelism = 3 * Environment.ProcessorCount },
            async (trial, _) => await trial.Item.PlayAsync($"lock{trial.Index}", starts)
        );

        trials.SelectMany(trial => trial.Verdicts).ToList().ForEach(report.Add);
        var violations = trials.SelectMany(trial => trial.Violations).ToList();
        violations.ForEach(Console.Error.WriteLine);
        return violations.Count > 0 ? 1 : 0;
    }
}
