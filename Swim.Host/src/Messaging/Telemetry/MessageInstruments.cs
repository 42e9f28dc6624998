using System.Collections.Immutable;
using System.Diagnostics.Metrics;

namespace Swim.Host;

/// <summary>The figures of one member's channels that are read when metrics are collected.</summary>
internal sealed record ChannelGauges(MemberTags Tags, Func<long> Connections, Func<long> BufferedBytes);

/// <summary>The instruments of the meter <c>Swim</c> for messages. All members that report to that meter share them.</summary>
internal sealed class MessageInstruments
{
    // The buckets are finer than OpenTelemetry advises, because a call within a data centre takes less than a millisecond.
    public static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries =
        [
            0.0001,
            0.00025,
            0.0005,
            0.001,
            0.0025,
            0.005,
            0.01,
            0.025,
            0.05,
            0.1,
            0.25,
            0.5,
            1,
            2.5,
            5,
            10,
        ],
    };

    private ChannelGauges[] _members = [];

    public MessageInstruments(Meter meter)
    {
        Sent = meter.CreateCounter<long>(
            "messaging.client.sent.messages",
            "{message}",
            "Sends, publishes and calls that ended."
        );
        Consumed = meter.CreateCounter<long>(
            "messaging.client.consumed.messages",
            "{message}",
            "Messages and calls that subscriptions yielded."
        );
        OperationDuration = meter.CreateHistogram(
            "messaging.client.operation.duration",
            "s",
            "Time until a message was accepted, or a call had its reply.",
            advice: Buckets
        );
        ProcessDuration = meter.CreateHistogram(
            "messaging.process.duration",
            "s",
            "Time that handlers took.",
            advice: Buckets
        );
        Marks = meter.CreateCounter<long>(
            "swim.messages.marks",
            "{mark}",
            "Marks that subscriptions yielded, by kind."
        );
        Dropped = meter.CreateCounter<long>(
            "swim.messages.dropped",
            "{message}",
            "Accepted messages that this member dropped, once for each receiver."
        );
        Refused = meter.CreateCounter<long>(
            "swim.channels.refused",
            "{connection}",
            "Connections of channels that were refused, by reason."
        );
        meter.CreateObservableUpDownCounter(
            "swim.channels.open",
            Each(member => member.Connections()),
            "{connection}",
            "Connections of channels."
        );
        meter.CreateObservableUpDownCounter(
            "swim.channels.buffered",
            Each(member => member.BufferedBytes()),
            "By",
            "Bytes that other members have not acknowledged."
        );
    }

    public Counter<long> Sent { get; }
    public Counter<long> Consumed { get; }
    public Histogram<double> OperationDuration { get; }
    public Histogram<double> ProcessDuration { get; }
    public Counter<long> Marks { get; }
    public Counter<long> Dropped { get; }
    public Counter<long> Refused { get; }

    public void Add(ChannelGauges member) =>
        ImmutableInterlocked.Update(ref _members, all => [.. all, member]);

    public void Remove(ChannelGauges? member) =>
        ImmutableInterlocked.Update(ref _members, all => Array.FindAll(all, other => other != member));

    private Func<IEnumerable<Measurement<long>>> Each(Func<ChannelGauges, long> read) =>
        () =>
            Volatile
                .Read(ref _members)
                .Select(member => new Measurement<long>(read(member), member.Tags.All));
}
