using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Swim.Caching.Tests;

/// <summary>What the caches of one host measure.</summary>
internal sealed class Meters : IDisposable
{
    private const string Trusted = "swim.cache.trusted";

    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<(string Name, string Cache), double> _values = new();

    public Meters(IServiceProvider services)
    {
        var factory = services.GetRequiredService<IMeterFactory>();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name.StartsWith("swim.cache."))
            {
                Attributes[instrument] = [];
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<int>(
            (instrument, value, tags, _) => Take(instrument, value, tags)
        );
        _listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) => Take(instrument, value, tags)
        );
        _listener.SetMeasurementEventCallback<double>(
            (instrument, value, tags, _) => Take(instrument, value, tags)
        );
        _listener.Start();
    }

    /// <summary>Each instrument, with the last value of each attribute that it has had.</summary>
    public ConcurrentDictionary<Instrument, ConcurrentDictionary<string, object?>> Attributes { get; } =
        new();

    public bool AreAllTrusted
    {
        get
        {
            _listener.RecordObservableInstruments();
            var gauges = _values.Where(one => one.Key.Name == Trusted).ToList();
            return gauges.Count > 0 && gauges.TrueForAll(gauge => gauge.Value == 1);
        }
    }

    public double Sum(string name, string cache = "cache.default") =>
        _values.GetValueOrDefault((name, cache));

    public void Dispose() => _listener.Dispose();

    private void Take(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var cache = "";

        foreach (var (name, tag) in tags)
        {
            Attributes[instrument][name] = tag;
            cache = name == "swim.cache.name" ? $"{tag}" : cache;
        }

        _values.AddOrUpdate(
            (instrument.Name, cache),
            value,
            (_, sum) => instrument.IsObservable ? value : sum + value
        );
    }
}
