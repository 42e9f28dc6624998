using System.Diagnostics;

namespace Swim.Benchmarks.Messages;

/// <summary>
/// Sends at the highest rate for minutes without a pause. It prints a row for an idle time before that, one for each interval, and one
/// for the whole load. The memory of the receivers is that of the largest.
/// </summary>
internal static class Endurance
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>Returns the number of faults.</summary>
    public static async Task<long> RunAsync(MessagesOptions options)
    {
        var duration = TimeSpan.FromMinutes(options.Minutes);
        var load = new Load(options.Works[0], options.Bytes[0], duration.TotalSeconds);
        var report = new Report(options.IsJson);
        await using var cluster = new MessageCluster(options.Variants[0], options.Members[0]);
        await cluster.StartAsync();

        await Console.Error.WriteLineAsync($"idle for {Interval.TotalSeconds} s");
        await cluster.ReadVitalsAsync();
        await Task.Delay(Interval);
        report.Add(Row("idle", Interval, 0, [await cluster.ReadVitalsAsync()]));

        await Console.Error.WriteLineAsync(
            $"{load.Work} with {load.Bytes} bytes for {duration.TotalSeconds} s"
        );
        await cluster.BeginAsync(load);
        var clock = Stopwatch.StartNew();
        var readings = new List<Vitals[]>();
        var previous = (Time: TimeSpan.Zero, Sent: 0L);
        using var timer = new PeriodicTimer(Interval);

        while (readings.Count < duration / Interval && await timer.WaitForNextTickAsync())
        {
            var vitals = await cluster.ReadVitalsAsync();
            var now = (Time: clock.Elapsed, vitals[0].Sent);
            var perSecond = (now.Sent - previous.Sent) / (now.Time - previous.Time).TotalSeconds;
            report.Add(Row("load", now.Time, perSecond, [vitals]));
            readings.Add(vitals);
            previous = now;
        }

        var outcome = await cluster.FinishAsync(load);
        report.Add(Row("whole", duration, outcome.PerSecond, readings));
        return outcome.Faults;
    }

    private static object Row(string phase, TimeSpan time, double perSecond, List<Vitals[]> readings)
    {
        var senders = readings.ConvertAll(reading => reading[0]);
        var receivers = readings.SelectMany(reading => reading.Skip(1)).ToList();
        var all = senders.Concat(receivers).ToList();
        var probes = all.SelectMany(vitals => vitals.ProbesMs).ToArray();

        return new
        {
            phase,
            seconds = Math.Round(time.TotalSeconds),
            perSecond = Math.Round(perSecond),
            senderMB = senders.Max(vitals => vitals.ResidentBytes) >> 20,
            senderHeapMB = senders.Max(vitals => vitals.HeapBytes) >> 20,
            receiverMB = receivers.Max(vitals => vitals.ResidentBytes) >> 20,
            receiverHeapMB = receivers.Max(vitals => vitals.HeapBytes) >> 20,
            suspicions = all.Sum(vitals => vitals.Suspicions),
            probes = probes.Length,
            probeMedianMs = Report.Quantile(probes, 0.5),
            probeP99Ms = Report.Quantile(probes, 0.99),
        };
    }
}
