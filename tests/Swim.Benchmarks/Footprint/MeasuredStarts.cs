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
            processorMs = Median(start => start.ProcessorMs),
            compiledMethods = Median(start => start.CompiledMethods),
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
            var troubles = await AskForTroublesAsync(instance);
            start = new(usage[0], usage[1], healthyMs, troubles[0], IsSuspected: troubles[1] > 0);
        }

        instance.CloseInput();
        await instance.ExitAsync();
        return start;
    }

    /// <summary>Waits until an instance is healthy, and returns its processor time and the number of its compiled methods.</summary>
    private async Task<int[]> AwaitHealthAsync(ChildProcess instance)
    {
        await instance.TypeAsync("health");
        _ = await program.ReadLineAsync(instance);
        return await ReadNumbersAsync(instance);
    }

    /// <summary>Returns the warnings of an instance and its refutations.</summary>
    private async Task<int[]> AskForTroublesAsync(ChildProcess instance)
    {
        await instance.TypeAsync("troubles");
        return await ReadNumbersAsync(instance);
    }

    private async Task<int> CountWarningsOfOthersAsync() =>
        (await Task.WhenAll(Members.Select(AskForTroublesAsync))).Sum(troubles => troubles[0]);

    private async Task<int[]> ReadNumbersAsync(ChildProcess instance) =>
        Array.ConvertAll((await program.ReadLineAsync(instance)).Split(' '), int.Parse);

    private sealed record Start(
        int ProcessorMs,
        int CompiledMethods,
        long HealthyMs,
        int Warnings,
        bool IsSuspected
    );
}
