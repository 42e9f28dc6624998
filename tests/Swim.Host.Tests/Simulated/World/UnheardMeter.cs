using System.Diagnostics.Metrics;

namespace Swim.Host.Tests.Simulated;

/// <summary>Keeps the gauges of simulated caches, which are seldom stopped, out of the meter that the tests of metrics collect.</summary>
internal sealed class UnheardMeter : IMeterFactory
{
    private readonly Meter _meter = new("Unheard");

    public static UnheardMeter Instance { get; } = new();

    public Meter Create(MeterOptions options) => _meter;

    public void Dispose() => _meter.Dispose();
}
