using System.Diagnostics.Metrics;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The metrics of one kind of workers, in the meter <c>Swim</c>. They do not name keys, of which there may be very many.</summary>
internal sealed class WorkerMetrics
{
    private readonly Instruments _instruments;
    private readonly MemberTags _tags;

    public WorkerMetrics(MemberMeter member, string name)
    {
        _instruments = member.GetOrAdd(meter => new Instruments(meter));
        _tags = member.Tags([new("swim.worker.name", name)]);
        _instruments.Kinds.Add(_tags, this);
    }

    public int Running { get; set; }

    public void Failed() => _instruments.Failures.Add(1, _tags.All);

    public void Stop() => _instruments.Kinds.Remove(_tags);

    private sealed class Instruments
    {
        public Instruments(Meter meter)
        {
            Failures = meter.CreateCounter<long>(
                "swim.worker.failures",
                "{run}",
                "Runs of keyed workers that have failed here."
            );
            meter.CreateObservableUpDownCounter(
                "swim.worker.running",
                Kinds.Measure(kind => kind.Running),
                "{worker}",
                "Keyed workers that run here."
            );
        }

        public ObservedSet<WorkerMetrics> Kinds { get; } = new();

        public Counter<long> Failures { get; }
    }
}
