namespace Swim.Benchmarks.Messages;

/// <summary>
/// The figures of one system for one load. The systems take turns in short rounds, so that a slow phase of the machine affects them alike. In one
/// long run for each, such a phase would decide the p99 of whichever system it met.
/// </summary>
internal sealed class Comparison(MessageCluster cluster, Load load, Func<Task<double>> readCompilingMs)
{
    private const int RateRounds = 5;
    private const int QuietRounds = 20;
    private const int MaxDelayRounds = 120;
    private const double DelaySeconds = 0.5;

    private readonly List<double> _rates = [];
    private readonly DelayRounds _delays = new(QuietRounds, readCompilingMs);
    private long _faults;

    /// <summary>Adds a row for each system, and returns the number of faults.</summary>
    public static async Task<long> RunAsync(List<MessageCluster> clusters, Load load, Report report)
    {
        var all = clusters.ConvertAll(cluster => new Comparison(cluster, load, ReadCompilingTimeAsync));
        await InTurnsAsync(1, one => one.WarmUpAsync());
        await InTurnsAsync(RateRounds, one => one.MeasureRateAsync());
        await InTurnsAsync(MaxDelayRounds, one => one.MeasureDelaysAsync());
        all.ForEach(one => report.Add(one.Row()));
        return all.Sum(one => one._faults);

        async Task<double> ReadCompilingTimeAsync() =>
            (await Task.WhenAll(clusters.Select(one => one.ReadCompilingTimeAsync()))).Sum();

        async Task InTurnsAsync(int rounds, Func<Comparison, Task> step)
        {
            foreach (var one in Enumerable.Repeat(all, rounds).SelectMany(round => round))
            {
                await step(one);
            }
        }
    }

    private async Task WarmUpAsync() => _faults += await cluster.WarmUpAsync(load);

    private async Task MeasureRateAsync() =>
        _rates.Add((await SendAsync(load.Seconds / RateRounds, null)).PerSecond);

    private Task MeasureDelaysAsync() =>
        _delays.AddAsync(async () => (await SendAsync(DelaySeconds, Load.ModestRate)).DelaysMs);

    private async Task<Outcome> SendAsync(double seconds, int? perSecond)
    {
        var outcome = await cluster.RunAsync(load with { Seconds = seconds, PerSecond = perSecond });
        _faults += outcome.Faults;
        return outcome;
    }

    private object Row() =>
        new
        {
            system = cluster.Variant.System,
            encrypted = cluster.Variant.IsEncrypted,
            work = load.Work,
            members = cluster.Size,
            bytes = load.Bytes,
            medianMs = Report.Quantile(_delays.QuietMs, 0.5),
            p99Ms = Report.Quantile(_delays.QuietMs, 0.99),
            perSecond = _faults == 0 ? Math.Round(Report.Quantile([.. _rates], 0.5)!.Value) : (double?)null,
            faults = _faults,
            quietRounds = _delays.QuietRounds,
            p99WhileCompilingMs = Report.Quantile(_delays.WhileCompilingMs, 0.99),
        };
}
