using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>Starts one instance after the other until it is healthy. If the variant has Swim, each joins two running instances.</summary>
internal sealed class MeasuredStarts(FootprintProgram program) : ProcessCluster<ChildProcess>
{
    // How long a new instance is watched. A suspicion or a warning that the start has caused comes within this time.
    private static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(3);

    public async Task StartOthersAsync()
    {
        while (program.HasSwim && Members.Count < 2)
        {
            await AwaitHealthAsync(Add(program.Start(isSeed: Members.Count == 0)));
        }
    }

    /// <summary>Returns a row with the medians of the starts, and with their sums of warnings and suspicions.</summary>
    /// <param name="cores">The share of one core that the new instance gets; null for all cores.</param>
    public async Task<object> MeasureAsync(double? cores, int count)
    {
        List<Start> starts = [];
        var earlierWarnings = await CountWarningsOfOthersAsync();

        while (starts.Count < count)
        {
            starts.Add(await StartAsync(cores));
        }

        return new
        {
            variant = program.Variant,
            cores = cores ?? Environment.ProcessorCount,
            processorMs = Median(start => start.Usage.ProcessorMs),
            compiledMethods = Median(start => start.Usage.CompiledMethods),
            healthyMs = Median(start => start.HealthyMs),
            warnings = starts.Sum(start => start.Warnings),
            warningsOfOthers = await CountWarningsOfOthersAsync() - earlierWarnings,
            suspectedStarts = starts.Count(start => start.IsSuspected),
        };

        double? Median(Func<Start, double> read) => Report.Quantile([.. starts.Select(read)], 0.5);
    }

    private async Task<Start> StartAsync(double? cores)
    {
        var clock = Stopwatch.StartNew();
        await using var instance = program.Start(isSeed: false, cores is null ? [] : ProcessorQuota.OneCore);
        Start start;

        using (new ProcessorQuota(instance.Id, cores ?? 1))
        {
            var usage = await AwaitHealthAsync(instance);
            var healthyMs = clock.ElapsedMilliseconds;
            await Task.Delay(program.HasSwim && cores < 1 ? WatchTime : TimeSpan.Zero);
            var troubles = await program.AskForTroublesAsync(instance);
            start = new(usage, healthyMs, troubles.Warnings, IsSuspected: troubles.Refutations > 0);
        }

        instance.CloseInput();
        await instance.ExitAsync();
        return start;
    }

    private async Task<UsageTotals> AwaitHealthAsync(ChildProcess instance)
    {
        _ = await program.ReadLineAsync(instance);
        return await program.AskForUsageAsync(instance, awaitsHealth: true);
    }

    private async Task<long> CountWarningsOfOthersAsync() =>
        (await Task.WhenAll(Members.Select(program.AskForTroublesAsync))).Sum(troubles => troubles.Warnings);

    private sealed record Start(UsageTotals Usage, long HealthyMs, long Warnings, bool IsSuspected);
}
