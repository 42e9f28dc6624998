using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <summary>The figures of a node that are read at collection, by the collector and not by the loop of the node.</summary>
/// <param name="Tags">The attributes of all figures of the node.</param>
/// <param name="Snapshot">Returns all that the node knows.</param>
/// <param name="Queued">Returns the number of packets that wait for the loop.</param>
/// <param name="Streams">Returns the number of open TCP connections.</param>
/// <param name="IsRemoved">Returns whether an operator has removed a member; null if none can be.</param>
/// <param name="Hints">Returns the number of current hints of each kind.</param>
/// <param name="IsAdmitted">Returns whether the member may act.</param>
internal sealed record NodeGauges(
    KeyValuePair<string, object?>[] Tags,
    Func<SwimSnapshot<NodeIdentity>> Snapshot,
    Func<int> Queued,
    Func<int> Streams,
    Func<SwimSnapshot<NodeIdentity>, NodeIdentity, bool>? IsRemoved,
    Func<(string Kind, int Count)[]> Hints,
    Func<bool> IsAdmitted
);

/// <summary>
/// The meter <c>Swim</c> with its instruments, with units in UCUM, and no identities of members as attributes. Some
/// released names differ from the conventions of OpenTelemetry, and stay. All nodes that report to one meter share its instruments: collectors treat
/// instruments of one name as one, and would end all of them with the first node that stops.
/// <c>docs/telemetry.md</c> describes them; a test compares the two.
/// </summary>
internal sealed class SwimMeter
{
    private static readonly ConditionalWeakTable<Meter, SwimMeter> OfMeter = [];

    // For nodes without a factory of meters. It lives as long as the process.
    private static readonly Lazy<SwimMeter> Default = new(() => new SwimMeter(new Meter(Options())));

    private readonly Dictionary<Type, object> _ofExtensions = [];
    private NodeGauges[] _nodes = [];

    private SwimMeter(Meter meter)
    {
        Meter = meter;
        Packets = Counter("swim.packets", "{packet}", "Packets by kind and direction.");
        Bytes = Counter("swim.packet.io", "By", "Bytes of packets by kind and direction.");
        Refused = Counter("swim.packets.refused", "{packet}", "Packets that were refused, by reason.");
        Drops = Counter(
            "swim.receive_queue.drops",
            "{packet}",
            "Packets dropped because the node's queue was full."
        );
        StreamsRefused = Counter(
            "swim.streams.refused",
            "{refusal}",
            "TCP connections and frames that were refused, by reason."
        );
        StreamBytes = Counter("swim.streams.bytes", "By", "Bytes over TCP connections, by direction.");
        Probes = Counter("swim.probes", "{probe}", "Probes that ended, by result.");
        Suspicions = Counter("swim.suspicions", "{suspicion}", "What became of suspicions of others.");
        Refutations = Counter(
            "swim.refutations",
            "{refutation}",
            "Suspicions of this member that it refuted."
        );
        Lifecycle = Counter(
            "swim.lifecycle.events",
            "{event}",
            "Joins, leaves, rejoins and declarations as down of this member."
        );
        Links = Counter(
            "swim.link.events",
            "{event}",
            "Links to other members that were impaired or restored."
        );
        Impairments = Counter(
            "swim.host.impairments",
            "{impairment}",
            "Times that this process began to run late, by the first sign."
        );

        double[] bounds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];
        RoundTrip = Seconds("swim.probe.duration", "From a Ping to the first answer.", [0.0005, .. bounds]);
        Lateness = Seconds("swim.timer.lateness", "How late timers fired.", [.. bounds, 10]);
        Messages = new MessageInstruments(meter);
        CreateGauges(meter);

        Counter<long> Counter(string name, string unit, string text) =>
            meter.CreateCounter<long>(name, unit, text);

        Histogram<double> Seconds(string name, string text, double[] buckets) =>
            meter.CreateHistogram<double>(
                name,
                "s",
                text,
                advice: new() { HistogramBucketBoundaries = buckets }
            );
    }

    public Counter<long> Packets { get; }
    public Counter<long> Bytes { get; }
    public Counter<long> Refused { get; }
    public Counter<long> Drops { get; }
    public Counter<long> StreamsRefused { get; }
    public Counter<long> StreamBytes { get; }
    public Counter<long> Probes { get; }
    public Histogram<double> RoundTrip { get; }
    public Counter<long> Suspicions { get; }
    public Counter<long> Refutations { get; }
    public Counter<long> Lifecycle { get; }
    public Counter<long> Links { get; }
    public Counter<long> Impairments { get; }
    public Histogram<double> Lateness { get; }
    public MessageInstruments Messages { get; }

    /// <summary>For the instruments of other packages.</summary>
    public Meter Meter { get; }

    /// <summary>Returns the instruments of an extension, which all members of this meter share.</summary>
    public T GetOrAdd<T>(Func<Meter, T> create)
        where T : class
    {
        lock (_ofExtensions)
        {
            if (!_ofExtensions.TryGetValue(typeof(T), out var instruments))
            {
                instruments = create(Meter);
                _ofExtensions[typeof(T)] = instruments;
            }

            return (T)instruments;
        }
    }

    /// <summary>The meter that a factory makes, or the one of the process.</summary>
    public static SwimMeter Of(IMeterFactory? factory) =>
        factory is null
            ? Default.Value
            : OfMeter.GetValue(factory.Create(Options()), meter => new SwimMeter(meter));

    public void Add(NodeGauges node) => ImmutableInterlocked.Update(ref _nodes, nodes => [.. nodes, node]);

    public void Remove(NodeGauges? node) =>
        ImmutableInterlocked.Update(ref _nodes, nodes => Array.FindAll(nodes, other => other != node));

    private static MeterOptions Options() => new("Swim") { Version = AttributeValues.Version };

    private void CreateGauges(Meter meter)
    {
        meter.CreateObservableUpDownCounter(
            "swim.members",
            Each("swim.member.status", CountMembers),
            "{member}",
            "Known members by status, without this one."
        );
        meter.CreateObservableUpDownCounter(
            "swim.backlog",
            Each("swim.backlog.kind", CountBacklogs),
            "{item}",
            "Updates and custom broadcasts that wait to be disseminated."
        );
        meter.CreateObservableGauge(
            "swim.hints",
            Each("swim.hint.kind", node => node.Hints()),
            "{hint}",
            "Current problems that an operator must fix, by kind."
        );
        meter.CreateObservableGauge(
            "swim.admitted",
            Each(node => node.IsAdmitted() ? 1 : 0),
            "1",
            "1 if the member is admitted to a cluster, and 0 while it waits."
        );
        meter.CreateObservableGauge(
            "swim.local_health",
            Each(node => node.Snapshot().LocalHealth),
            "1",
            "The member's view of its own health; 0 is good."
        );
        meter.CreateObservableGauge(
            "swim.state.utilization",
            Each(node => node.Snapshot().StateUtilization),
            "1",
            "How full the table of shared state is; at 1 new keys are refused."
        );
        meter.CreateObservableUpDownCounter(
            "swim.tombstones",
            Each(node => node.Snapshot().TombstoneCount),
            "{tombstone}",
            "Forgotten members that a delayed packet cannot bring back yet."
        );
        meter.CreateObservableUpDownCounter(
            "swim.receive_queue.length",
            Each(node => node.Queued()),
            "{packet}",
            "Packets that wait for the node's loop."
        );
        meter.CreateObservableUpDownCounter(
            "swim.streams.open",
            Each(node => node.Streams()),
            "{connection}",
            "TCP connections to and from other members."
        );
    }

    private Func<IEnumerable<Measurement<T>>> Each<T>(Func<NodeGauges, T> read)
        where T : struct =>
        () => Volatile.Read(ref _nodes).Select(node => new Measurement<T>(read(node), node.Tags));

    /// <summary>One figure of each node for each value of an attribute.</summary>
    private Func<IEnumerable<Measurement<int>>> Each(
        string attribute,
        Func<NodeGauges, (string Value, int Count)[]> read
    ) =>
        () =>
            from node in Volatile.Read(ref _nodes)
            from figure in read(node)
            select new Measurement<int>(figure.Count, [.. node.Tags, new(attribute, figure.Value)]);

    private static (string, int)[] CountBacklogs(NodeGauges node)
    {
        var now = node.Snapshot();
        return [("updates", now.UpdatesBacklog), ("broadcasts", now.CustomBroadcastBacklog)];
    }

    private static (string, int)[] CountMembers(NodeGauges node)
    {
        var now = node.Snapshot();
        var suspects = now.Members.Count(member => member.Status == MemberStatus.Suspect);
        var left = now.MembershipState.Count(member =>
            member.HasLeft || node.IsRemoved?.Invoke(now, member.Identity) == true
        );
        var down = now.MembershipState.Count - now.Members.Count - left;
        return
        [
            ("alive", now.Members.Count - suspects),
            ("suspect", suspects),
            ("down", down),
            ("left", left),
        ];
    }
}
