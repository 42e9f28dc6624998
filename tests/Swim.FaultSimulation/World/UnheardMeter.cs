using System.Diagnostics.Metrics;

namespace Swim.FaultSimulation;

/// <summary>
/// Keeps the gauges of a simulated process, which are seldom stopped, out of the meter that the tests of metrics collect. Its meter is disposed
/// from the start, so nothing static refers to the process.
/// </summary>
internal sealed class UnheardMeter : IMeterFactory
{
    private readonly Meter _meter = new("Unheard");

    public UnheardMeter() => _meter.Dispose();

    public Meter Create(MeterOptions options) => _meter;

    public void Dispose() { }
}
