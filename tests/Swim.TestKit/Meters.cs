using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;

namespace Swim.TestKit;

public sealed record Measured(Instrument Instrument, double Value, Dictionary<string, object?> Tags);

/// <summary>Keeps what the instruments of one host measure whose names have a prefix, such as <c>swim.cache.</c>.</summary>
public sealed class Meters : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly string _prefix;

    public Meters(IMeterFactory factory, string prefix)
    {
        _prefix = prefix;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name.StartsWith(prefix))
            {
                Instruments.Enqueue(instrument);
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<int>((one, value, tags, _) => Take(one, value, tags));
        _listener.SetMeasurementEventCallback<long>((one, value, tags, _) => Take(one, value, tags));
        _listener.SetMeasurementEventCallback<double>((one, value, tags, _) => Take(one, value, tags));
        _listener.Start();
    }

    public ConcurrentQueue<Instrument> Instruments { get; } = [];

    public ConcurrentQueue<Measured> All { get; } = [];

    public IEnumerable<Measured> Of(string name) => All.Where(one => one.Instrument.Name == name);

    /// <summary>The sum of an instrument's measurements: of all, or of those that have an attribute with this value.</summary>
    public double Sum(string name, string? attribute = null) =>
        Of(name).Where(one => attribute is null || one.Tags.ContainsValue(attribute)).Sum(one => one.Value);

    /// <summary>Reads the observable instruments, and returns the values that one of them has now.</summary>
    public double[] Observe(string name)
    {
        var earlier = Of(name).Count();
        _listener.RecordObservableInstruments();
        return [.. Of(name).Skip(earlier).Select(one => one.Value)];
    }

    /// <summary>Asserts that each instrument has measured, with the kind, the unit and the attributes in a page's table.</summary>
    public void AssertAsDocumented(string page)
    {
        var documented =
            from line in RepositoryFiles.Read(page).Split('\n')
            where line.StartsWith($"| `{_prefix}")
            let cells = line.Replace("`", "").Split('|', StringSplitOptions.TrimEntries)
            let attributes = Regex.Matches(cells[4], @"[a-z_]+(\.[a-z_]+)+").Select(match => match.Value)
            select Row(cells[1], cells[2], cells[3], attributes);
        var measured = All.Select(one =>
            Row(one.Instrument.Name, KindOf(one.Instrument), one.Instrument.Unit, one.Tags.Keys)
        );

        Assert.Equal(documented.Order(), measured.Distinct().Order());
        Assert.All(Instruments, instrument => Assert.NotEmpty(Of(instrument.Name)));
    }

    public void Dispose() => _listener.Dispose();

    private static string KindOf(Instrument instrument) =>
        instrument switch
        {
            Counter<long> or ObservableCounter<long> => "counter",
            Histogram<double> => "histogram",
            ObservableGauge<int> => "gauge",
            ObservableUpDownCounter<int> => "up-down counter",
            _ => instrument.GetType().Name,
        };

    /// <summary>It leaves out <c>swim.node.name</c>, because only members with a name have that attribute.</summary>
    private static string Row(string name, string kind, string? unit, IEnumerable<string> attributes) =>
        $"{name} | {kind} | {unit} | {string.Join(' ', attributes.Except(["swim.node.name"]).Order())}";

    private void Take(
        Instrument instrument,
        double value,
        ReadOnlySpan<KeyValuePair<string, object?>> tags
    ) => All.Enqueue(new Measured(instrument, value, new(tags.ToArray())));
}
