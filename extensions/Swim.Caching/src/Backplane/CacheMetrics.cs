using System.Diagnostics;
using System.Diagnostics.Metrics;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The metrics of one cache, in the meter <c>Swim</c>. <c>docs/telemetry.md</c> describes them; a test compares the two.</summary>
internal sealed class CacheMetrics(MemberMeter member, string cache)
{
    private readonly Instruments _instruments = member.GetOrAdd(meter => new Instruments(meter));
    private readonly MemberTags _tags = member.Tags([new("swim.cache.name", cache)]);

    /// <summary>What the gauge reports, between <see cref="Start"/> and <see cref="Stop"/>.</summary>
    public bool IsTrusted { get; set; }

    public void Start() => _instruments.Caches.Add(_tags, this);

    public void Stop() => _instruments.Caches.Remove(_tags);

    public void Sent(int count) => _instruments.Sent.Add(count, _tags.All);

    public void Applied(int count) => _instruments.Applied.Add(count, _tags.All);

    /// <summary>Records the delay of an applied batch, from the timestamp that its sender has given it.</summary>
    public void Arrived(long sentAtTicks, DateTimeOffset now)
    {
        if (_instruments.Delay.Enabled)
        {
            var ticks = (double)now.UtcTicks - sentAtTicks;
            _instruments.Delay.Record(Math.Max(0, ticks) / TimeSpan.TicksPerSecond, _tags.All);
        }
    }

    public void Cleared(ClearReason reason) =>
        _instruments.Clearings.Add(
            1,
            new TagList(_tags.All) { { "swim.cache.reason", AttributeValues.Of(reason) } }
        );

    private sealed class Instruments
    {
        public Instruments(Meter meter)
        {
            Sent = meter.CreateCounter<long>(
                "swim.cache.removals.sent",
                "{removal}",
                "Keys and tags that this instance has removed at all instances."
            );
            Applied = meter.CreateCounter<long>(
                "swim.cache.removals.applied",
                "{removal}",
                "Removals of other instances that this one has applied."
            );
            Delay = meter.CreateHistogram(
                "swim.cache.removal.delay",
                "s",
                "Time from sending a batch of removals until it was applied here.",
                advice: MessageInstruments.Buckets
            );
            Clearings = meter.CreateCounter<long>(
                "swim.cache.clearings",
                "{clearing}",
                "Times that the whole memory was cleared, by reason."
            );
            meter.CreateObservableGauge(
                "swim.cache.trusted",
                Caches.Measure(cache => cache.IsTrusted ? 1 : 0),
                "1",
                "1 while all removals are known to arrive, and 0 while entries expire after MaxStaleTime."
            );
        }

        public ObservedSet<CacheMetrics> Caches { get; } = new();

        public Counter<long> Sent { get; }
        public Counter<long> Applied { get; }
        public Histogram<double> Delay { get; }
        public Counter<long> Clearings { get; }
    }
}
