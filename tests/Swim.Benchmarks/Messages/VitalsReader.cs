using System.Diagnostics.Metrics;
using System.Runtime;

namespace Swim.Benchmarks.Messages;

/// <summary>Reads the memory of this process, and its member's probes and suspicions from the metrics.</summary>
internal sealed class VitalsReader : IDisposable
{
    private readonly Lock _lock = new();
    private readonly MeterListener _listener = new();
    private readonly List<double> _probes = [];
    private long _suspicions;

    public VitalsReader()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name is "swim.probe.duration" or "swim.suspicions")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<double>((_, seconds, _, _) => AddProbe(seconds));
        _listener.SetMeasurementEventCallback<long>((_, count, tags, _) => AddSuspicions(count, tags));
        _listener.Start();
    }

    /// <summary>Reads the vitals without forcing a garbage collection, so the heap size is that after the last collection.</summary>
    public Vitals Read(long sent)
    {
        var heap = GC.GetGCMemoryInfo().HeapSizeBytes;
        var resident = Environment.WorkingSet;
        var compiling = JitInfo.GetCompilationTime().TotalMilliseconds;

        lock (_lock)
        {
            var vitals = new Vitals(sent, resident, heap, compiling, _suspicions, [.. _probes]);
            _suspicions = 0;
            _probes.Clear();
            return vitals;
        }
    }

    public void Dispose() => _listener.Dispose();

    private void AddProbe(double seconds)
    {
        lock (_lock)
        {
            _probes.Add(1000 * seconds);
        }
    }

    private void AddSuspicions(long count, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (tags.ToArray().Contains(new("swim.suspicion.event", "raised")))
        {
            lock (_lock)
            {
                _suspicions += count;
            }
        }
    }
}
