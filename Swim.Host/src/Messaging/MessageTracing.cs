using System.Diagnostics;
using System.Text;

namespace Swim.Host;

/// <summary>
/// Carries the context of an <see cref="Activity"/> in a message. Baggage passes through the application's propagator, as it does for HTTP, so an
/// application whose propagator omits baggage sends no baggage in messages either.
/// </summary>
internal static class MessageTracing
{
    // The header names of baggage. The propagator of .NET 9 and earlier writes the second name.
    private static readonly string[] BaggageFields = ["baggage", "Correlation-Context"];

    /// <summary>Returns the trace headers for a message that is sent now. A trace state or baggage that is too long is left out.</summary>
    public static TraceHeaders Current(bool withBaggage) =>
        Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id } activity
            ? new(id, Within(TraceHeaders.MaxSize, activity.TraceStateString))
            {
                Baggage = withBaggage && activity.Baggage.Any() ? BaggageOf(activity) : "",
            }
            : TraceHeaders.None;

    /// <summary>Starts the span of a handler, with the baggage of the sender.</summary>
    public static Activity? StartProcessing(MessageTelemetry telemetry, SwimMessage message)
    {
        var isCall = message.Kind == SwimMessageKind.Call;
        var span = telemetry.StartProcessing(message.Name, isCall, message.TraceContext);
        var baggage = message.Baggage;

        // Baggage must work without tracing, so an unrecorded activity carries the baggage if no listener wants a span.
        if (span is null && baggage.Count > 0)
        {
            span = new Activity($"process {message.Name}").SetParentId(message.Trace.Parent).Start();
            span.TraceStateString = message.TraceContext.TraceState;
        }

        for (var i = 0; i < baggage.Count; i++)
        {
            span!.AddBaggage(baggage[i].Key, baggage[i].Value);
        }

        return span;
    }

    public static KeyValuePair<string, string?>[] ReadBaggage(string header) =>
        header is "" ? [] : [.. DistributedContextPropagator.Current.ExtractBaggage(header, Get) ?? []];

    private static string BaggageOf(Activity activity)
    {
        var fields = new Dictionary<string, string>();
        DistributedContextPropagator.Current.Inject(activity, null, (_, name, value) => fields[name] = value);
        var header = BaggageFields.Select(fields.GetValueOrDefault).FirstOrDefault(text => text is not null);
        return Within(TraceHeaders.MaxBaggageSize, header);
    }

    private static string Within(int maxBytes, string? text) =>
        text is not null && Encoding.UTF8.GetByteCount(text) <= maxBytes ? text : "";

    private static void Get(object? header, string name, out string? value, out IEnumerable<string>? values)
    {
        value = BaggageFields.Contains(name) ? (string?)header : null;
        values = null;
    }
}
