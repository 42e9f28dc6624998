using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>The metrics, spans and log entries of a node.</summary>
public sealed class TelemetryListTests
{
    private static readonly SwimNodeOptions Options = new()
    {
        BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
        Config = SwimConfig.Local(),
        NodeName = "node",
    };

    [Fact]
    public async Task Every_metric_of_the_release_still_has_its_name_kind_unit_and_attributes()
    {
        var lines = new ConcurrentBag<string>();
        using var factory = new OneMeter();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, listens) =>
        {
            if (instrument.Meter == factory.Meter)
            {
                var kind = instrument.GetType().Name.Split('`')[0];
                lines.Add($"{instrument.Meter.Name} {instrument.Name}: {kind} of {instrument.Unit}");
                listens.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((instrument, _, tags, _) => Add(instrument, tags));
        listener.SetMeasurementEventCallback<long>((instrument, _, tags, _) => Add(instrument, tags));
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Add(instrument, tags));
        listener.Start();

        await using var node = SwimNode.Start(Options with { MeterFactory = factory });
        listener.RecordObservableInstruments();
        using var telemetry = new NodeTelemetry(factory, "node", TimeProvider.System);
        CountAll(telemetry);
        ReleasedList.AssertKept("metrics", lines);

        void Add(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            foreach (var (name, value) in tags)
            {
                lines.Add($"{instrument.Meter.Name} {instrument.Name} {name}");
                lines.Add($"{name}={value}");
            }
        }
    }

    [Fact]
    public async Task Every_span_of_the_release_still_has_its_name_and_attributes()
    {
        var lines = new ConcurrentBag<string>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Swim",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span =>
            {
                lines.Add($"{span.Source.Name} {span.OperationName}");

                foreach (var (name, _) in span.TagObjects)
                {
                    lines.Add($"{span.Source.Name} {span.OperationName} {name}");
                }
            },
        };
        ActivitySource.AddActivityListener(listener);

        // One that joins, and one that gives up, as its seed is itself.
        await using var first = SwimNode.Start(Options);
        var seed = SeedAddress.Parse(first.LocalEndPoint.ToString());
        await using var second = SwimNode.Start(Options with { Seeds = [seed] });
        await second.WaitUntilActiveAsync(Deadline.Token).Within("it joins");

        // The span ends on the thread pool, so it can still be open when the wait has returned.
        await Deadline.UntilAsync(() => lines.Contains("Swim swim.join"), () => "the span of the join ends");
        await second.LeaveAsync(Deadline.Token);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            first.LeaveAsync(new CancellationToken(canceled: true))
        );
        ReleasedList.AssertKept("spans", lines);
    }

    [Fact]
    public void Every_log_entry_of_the_release_still_has_its_id_name_and_level() =>
        ReleasedList.AssertKept(
            "log-entries",
            from assembly in OwnAssemblies.All
            from type in assembly.GetTypes()
            from method in type.GetMethods(
                BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
            )
            from entry in method.GetCustomAttributes<LoggerMessageAttribute>()
            select $"{assembly.GetName().Name} {entry.EventId} {entry.EventName ?? method.Name}: {entry.Level}"
        );

    /// <summary>Reports everything that a node can report, with all values of the attributes.</summary>
    private static void CountAll(NodeTelemetry telemetry)
    {
        foreach (
            var method in typeof(NodeTelemetry).GetMethods(
                BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly
            )
        )
        {
            var types = method.GetParameters().Select(parameter => parameter.ParameterType).ToList();

            if (method.Name != nameof(NodeTelemetry.Dispose) && !types.Any(typeof(Delegate).IsAssignableFrom))
            {
                foreach (var arguments in Combinations(types))
                {
                    method.Invoke(telemetry, arguments);
                }
            }
        }
    }

    private static IEnumerable<object?[]> Combinations(IEnumerable<Type> types) =>
        types.Aggregate(
            (IEnumerable<object?[]>)
                [
                    [],
                ],
            (all, type) =>
                from before in all
                from value in ValuesOf(Nullable.GetUnderlyingType(type) ?? type)
                select before.Append(value).ToArray()
        );

    private static IEnumerable<object> ValuesOf(Type type) =>
        type.IsEnum ? type.GetEnumValues().Cast<object>()
        : type == typeof(bool) ? [true, false]
        : type == typeof(SwimEvent<NodeIdentity>).MakeByRefType() ? Events()
        : [Activator.CreateInstance(type)!];

    private static IEnumerable<object> Events() =>
        from kind in Enum.GetValues<SwimEventKind>()
        from cause in Enum.GetValues<ChangeCause>()
        from before in Records()
        from after in Records()
        select (object)new SwimEvent<NodeIdentity>(kind, cause, true, true, before, after);

    private static MemberRecord<NodeIdentity>[] Records() =>
        [new(default, 0, MemberStatus.Alive, null), new(default, 1, MemberStatus.Suspect, null)];

    private sealed class OneMeter : IMeterFactory
    {
        public Meter? Meter { get; private set; }

        public Meter Create(MeterOptions options) => Meter ??= new Meter(options);

        public void Dispose() => Meter?.Dispose();
    }
}
