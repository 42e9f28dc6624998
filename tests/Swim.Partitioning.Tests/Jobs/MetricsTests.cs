using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>What a job does shows in its metrics, as <c>docs/job-telemetry.md</c> says.</summary>
public sealed class MetricsTests
{
    private readonly ConcurrentQueue<Measured> _measured = [];

    [Fact]
    public async Task Runs_and_holders_are_counted_as_the_table_says()
    {
        await using var holder = await JobService.WithReportAsync();
        using var listener = Listen(holder);
        var succeeded = await holder.RunNowAsync();
        holder.Work = _ => throw new IOException();
        var failed = await holder.RunNowAsync();
        await using var other = await JobService.WithReportAsync(seed: holder);
        using var otherListener = Listen(other);
        await holder.KnowsJobsOfAsync(other);

        listener.RecordObservableInstruments();
        otherListener.RecordObservableInstruments();

        Assert.Equal([1, 1], ValuesOf("swim.job.runs"));
        Assert.Equal(
            ["succeeded", "failed"],
            Named("swim.job.runs").Select(one => one.Tags["swim.job.outcome"])
        );
        Assert.Equal(
            [succeeded.Duration!.Value.TotalSeconds, failed.Duration!.Value.TotalSeconds],
            ValuesOf("swim.job.run.duration")
        );
        Assert.Equal([1, 0], ValuesOf("swim.job.holders"));
        Assert.All(_measured, one => Assert.Equal("Report", one.Tags["swim.job.name"]));
        Assert.Equal(Documented().Order(), _measured.Select(RowOf).Distinct().Order());

        await holder.StopAsync();
        listener.RecordObservableInstruments();
        Assert.Equal([1, 0], ValuesOf("swim.job.holders"));
    }

    private static string RowOf(Measured measured)
    {
        var kind = measured.Instrument switch
        {
            Counter<long> => "counter",
            Histogram<double> => "histogram",
            ObservableUpDownCounter<int> => "up-down counter",
            var other => other.GetType().Name,
        };
        return Row(measured.Instrument.Name, kind, measured.Instrument.Unit, measured.Tags.Keys);
    }

    private static string Row(string name, string kind, string? unit, IEnumerable<string> attributes) =>
        $"{name} | {kind} | {unit} | {string.Join(' ', attributes.Except(["swim.node.name"]).Order())}";

    private static IEnumerable<string> Documented() =>
        from line in RepositoryFiles.Read("docs/job-telemetry.md").Split('\n')
        where line.StartsWith("| `swim.job.")
        let cells = line.Replace("`", "").Split('|', StringSplitOptions.TrimEntries)
        select Row(
            cells[1],
            cells[2],
            cells[3],
            Regex.Matches(cells[4], @"[a-z_]+(\.[a-z_]+)+").Select(match => match.Value)
        );

    private IEnumerable<Measured> Named(string name) => _measured.Where(one => one.Instrument.Name == name);

    private IEnumerable<double> ValuesOf(string name) => Named(name).Select(one => one.Value);

    private MeterListener Listen(JobService service)
    {
        var factory = service.Services.GetRequiredService<IMeterFactory>();
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Meter.Scope == factory && instrument.Name.StartsWith("swim.job."))
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<int>((one, value, tags, _) => Take(one, value, tags));
        listener.SetMeasurementEventCallback<long>((one, value, tags, _) => Take(one, value, tags));
        listener.SetMeasurementEventCallback<double>((one, value, tags, _) => Take(one, value, tags));
        listener.Start();
        return listener;
    }

    private void Take(
        Instrument instrument,
        double value,
        ReadOnlySpan<KeyValuePair<string, object?>> tags
    ) => _measured.Enqueue(new Measured(instrument, value, new(tags.ToArray())));

    private sealed record Measured(Instrument Instrument, double Value, Dictionary<string, object?> Tags);
}
