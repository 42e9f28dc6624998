using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>Starts one instance after the other until it is healthy. If the variant has Swim, each joins two running instances.</summary>
internal sealed class MeasuredStarts(FootprintProgram program) : ProcessCluster<ChildProcess>
{
    // How long a new instance is watched. A suspicion or a warning that the start has caused comes within this time.
    private static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(3);

    private readonly List<Start> _starts = [];

    public async Task StartOthersAsync()
    {
        while (program.HasSwim && Members.Count < 2)
        {
            await AwaitHealthAsync(Add(program.Start(isSeed: Members.Count == 0)));
        }
    }

    /// <summary>Returns a row with the medians of the starts that had these cores, and with their sums of warnings and suspicions.</summary>
    public object ToRow(double? cores)
    {
        var starts = _starts.FindAll(start => start.Cores == cores);

        return new
        {
            variant = program.Label,
            cores = cores ?? Environment.ProcessorCount,
            processorMs = Median(start => start.Usage.ProcessorMs),
            compiledMethods = Median(start => start.Usage.CompiledMethods),
            healthyMs = Median(start => start.HealthyMs),
            warnings = starts.Sum(start => start.Warnings),
            warningsOfOthers = starts.Sum(start => start.WarningsOfOthers),
            suspectedStarts = starts.Count(start => start.IsSuspected),
        };

        double? Median(Func<Start, double> read) => Report.Quantile([.. starts.Select(read)], 0.5);
    }

    /// <param name="cores">The share of one core that the new instance gets; null for all cores.</param>
    public async Task MeasureAsync(double? cores)
    {
        var earlierWarnings = await CountWarningsOfOthersAsync();
        var clock = Stopwatch.StartNew();
        await using var instance = program.Start(isSeed: false, cores is null ? [] : ProcessorQuota.OneCore);
        Start start;

        using (new ProcessorQuota(instance.Id, cores ?? 1))
        {
            var usage = await AwaitHealthAsync(instance);
            var healthyMs = clock.ElapsedMilliseconds;
            await Task.Delay(program.HasSwim && cores < 1 ? WatchTime : TimeSpan.Zero);
            var troubles = await program.AskForTroublesAsync(instance);
            start = new(cores, usage, healthyMs, troubles.Warnings, IsSuspected: troubles.Refutations > 0);
        }

        instance.CloseInput();
        await instance.ExitAsync();
        _starts.Add(start with { WarningsOfOthers = await CountWarningsOfOthersAsync() - earlierWarnings });
    }

    private async Task<UsageTotals> AwaitHealthAsync(ChildProcess instance)
    {
        _ = await program.ReadLineAsync(instance);
        return await program.AskForUsageAsync(instance, awaitsHealth: true);
    }

    private async Task<long> CountWarningsOfOthersAsync() =>
        (await Task.WhenAll(Members.Select(program.AskForTroublesAsync))).Sum(troubles => troubles.Warnings);

    private sealed record Start(
        double? Cores,
        UsageTotals Usage,
        long HealthyMs,
        long Warnings,
        bool IsSuspected
    )
    {
        public long WarningsOfOthers { get; init; }
    }
}
