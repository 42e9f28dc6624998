using System.Diagnostics;
using System.Diagnostics.Metrics;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The metrics of one job, in the meter <c>Swim</c>, until it stops. <c>docs/telemetry.md</c> describes them.</summary>
internal sealed class JobMetrics
{
    private readonly Instruments _instruments;
    private readonly MemberTags _tags;

    public JobMetrics(MemberMeter member, string job)
    {
        _instruments = member.GetOrAdd(meter => new Instruments(meter));
        _tags = member.Tags([new("swim.job.name", job)]);
        _instruments.Jobs.Add(_tags, this);
    }

    /// <summary>Whether this member holds the job.</summary>
    public bool IsHolder { get; set; }

    /// <inheritdoc cref="JobElection.IsStuck"/>
    public bool IsWaiting { get; set; }

    public void Ended(JobRunRecord run)
    {
        var tags = new TagList(_tags.All) { { "swim.job.outcome", AttributeValues.Of(run.Outcome) } };
        _instruments.Runs.Add(1, tags);
        _instruments.Duration.Record(run.Duration!.Value.TotalSeconds, tags);
    }

    public void Stop() => _instruments.Jobs.Remove(_tags);

    private sealed class Instruments
    {
        public Instruments(Meter meter)
        {
            Runs = meter.CreateCounter<long>(
                "swim.job.runs",
                "{run}",
                "Runs that have ended here, by outcome."
            );
            Duration = meter.CreateHistogram<double>(
                "swim.job.run.duration",
                "s",
                "Time that runs took here.",
                advice: new() { HistogramBucketBoundaries = [0.01, 0.1, 1, 5, 15, 60, 300, 900, 3600, 14400] }
            );
            meter.CreateObservableUpDownCounter(
                "swim.job.holders",
                Jobs.Measure(job => job.IsHolder ? 1 : 0),
                "{member}",
                "1 at the member whose turn the job is, and 0 at the others."
            );
            meter.CreateObservableUpDownCounter(
                "swim.job.waiting",
                Jobs.Measure(job => job.IsWaiting ? 1 : 0),
                "{member}",
                "1 at a member that can neither run the job nor reach its holder, and 0 at the others."
            );
        }

        public ObservedSet<JobMetrics> Jobs { get; } = new();

        public Counter<long> Runs { get; }
        public Histogram<double> Duration { get; }
    }
}
