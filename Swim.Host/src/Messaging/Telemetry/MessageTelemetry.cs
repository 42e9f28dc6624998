using System.Diagnostics;

namespace Swim.Host;

/// <summary>Why a connection of a channel was closed.</summary>
internal enum ChannelRefusal
{
    /// <summary>The greeting is malformed, or names another cluster, key or process.</summary>
    Greeting,

    /// <summary>A frame is too long, does not decrypt, or has a record that breaks a rule.</summary>
    Frame,

    /// <summary>This member has too many connections.</summary>
    TooManyConnections,
}

/// <summary>
/// The metrics and spans of messages, named by OpenTelemetry's conventions for messaging. Any thread may report here. Without a listener, this class
/// only counts the messages of each name.
/// </summary>
internal sealed class MessageTelemetry(MemberMeter member, TimeProvider clock) : IDisposable
{
    private const string NameAttribute = "messaging.destination.name";
    private const string ErrorAttribute = "error.type";
    private const string AddressAttribute = "server.address";
    private const string PortAttribute = "server.port";

    private readonly SwimMeter _meter = member.Shared;
    private readonly MemberTags _node = member.Tags();
    private ChannelGauges? _gauges;

    // The identity is boxed, so that no thread reads a half-written value.
    private volatile object? _self;

    /// <summary>This member, which is the server of what it publishes and of what it receives; null until it has started.</summary>
    public NodeIdentity? Self => (NodeIdentity?)_self;

    /// <summary>Whether <see cref="Sent"/> and <see cref="Processed"/> need a duration.</summary>
    public bool MeasuresTime => Instruments.OperationDuration.Enabled || Instruments.ProcessDuration.Enabled;

    public TopicCounts Counts { get; } = new(clock);

    private MessageInstruments Instruments => _meter.Messages;

    /// <summary>Reports the number of connections and the buffered bytes whenever metrics are collected, until this object is disposed.</summary>
    public void Observe(Func<long> connections, Func<long> bufferedBytes) =>
        Instruments.Add(_gauges = new ChannelGauges(_node, connections, bufferedBytes));

    public void Begin(NodeIdentity self) => _self = self;

    public void Dispose() => Instruments.Remove(_gauges);

    /// <summary>Starts the span of a send, a publish or a call.</summary>
    public static Activity? StartSending(string operation, string name, bool isCall) =>
        Start(operation, "send", name, isCall ? ActivityKind.Client : ActivityKind.Producer, default);

    /// <summary>Starts the span of a handler, as a child of the sender's span.</summary>
    public Activity? StartProcessing(string name, bool isCall, ActivityContext sender)
    {
        var kind = isCall ? ActivityKind.Server : ActivityKind.Consumer;
        var span = Start("process", "process", name, kind, sender);
        SetServer(span, Self);
        return span;
    }

    /// <summary>
    /// Tags a span with the address of the member that has received the message. A sender knows that member only at the end, because a name or a
    /// resolver may choose it.
    /// </summary>
    public static void SetServer(Activity? span, NodeIdentity? server)
    {
        if (span is { IsAllDataRequested: true } && server?.EndPoint is { } endPoint)
        {
            span.SetTag(AddressAttribute, $"{endPoint.Address}").SetTag(PortAttribute, endPoint.Port);
        }
    }

    /// <summary>Counts a send, a publish or a call that has ended, and records its duration.</summary>
    public void Sent(string operation, string name, NodeIdentity? server, string? error, TimeSpan duration)
    {
        Counts.Sent(name);

        if (error is not null)
        {
            Counts.Failed(name);
        }

        if (Instruments.Sent.Enabled || Instruments.OperationDuration.Enabled)
        {
            var tags = Tags(operation, "send", name, server, error);
            Instruments.Sent.Add(1, tags);
            Instruments.OperationDuration.Record(duration.TotalSeconds, tags);
        }
    }

    /// <summary>Counts a message or a call that a subscription has yielded.</summary>
    public void Consumed(string name)
    {
        Counts.Received(name);

        if (Instruments.Consumed.Enabled)
        {
            Instruments.Consumed.Add(1, Tags("receive", "receive", name, Self, null));
        }
    }

    public void Processed(string name, string? error, TimeSpan duration)
    {
        if (Instruments.ProcessDuration.Enabled)
        {
            Instruments.ProcessDuration.Record(
                duration.TotalSeconds,
                Tags("process", "process", name, Self, error)
            );
        }
    }

    /// <summary>Counts a mark that a subscription has yielded.</summary>
    public void Marked(string name, string kind) =>
        Instruments.Marks.Add(
            1,
            new TagList(_node.All) { { NameAttribute, name }, { "swim.mark.kind", kind } }
        );

    /// <summary>Counts accepted messages that this member has dropped. The name is null if this member does not use that name.</summary>
    public void Dropped(string? name, int count = 1)
    {
        if (name is not null)
        {
            Counts.Dropped(name, count);
        }

        if (Instruments.Dropped.Enabled)
        {
            Instruments.Dropped.Add(
                count,
                name is null ? new(_node.All) : new TagList(_node.All) { { NameAttribute, name } }
            );
        }
    }

    public void Refused(ChannelRefusal reason) =>
        Instruments.Refused.Add(1, new TagList(_node.All) { { ErrorAttribute, AttributeValues.Of(reason) } });

    private static Activity? Start(
        string operation,
        string type,
        string name,
        ActivityKind kind,
        ActivityContext parent
    )
    {
        if (!Tracing.Source.HasListeners())
        {
            return null;
        }

        // Samplers see only the attributes that a span has at its start.
        KeyValuePair<string, object?>[] tags =
        [
            new("messaging.system", "swim"),
            new("messaging.operation.name", operation),
            new("messaging.operation.type", type),
            new(NameAttribute, name),
        ];
        return Tracing.Source.StartActivity($"{operation} {name}", kind, parent, tags);
    }

    private TagList Tags(string operation, string type, string name, NodeIdentity? server, string? error)
    {
        var tags = new TagList(_node.All)
        {
            { "messaging.system", "swim" },
            { "messaging.operation.name", operation },
            { "messaging.operation.type", type },
            { NameAttribute, name },
        };

        // Swim's own names get no address, because their calls go to every member, so each member would add a time series for every other member.
        if (
            !name.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal)
            && server?.EndPoint is { } endPoint
        )
        {
            tags.Add(AddressAttribute, $"{endPoint.Address}");
            tags.Add(PortAttribute, endPoint.Port);
        }

        if (error is not null)
        {
            tags.Add(ErrorAttribute, error);
        }

        return tags;
    }
}
