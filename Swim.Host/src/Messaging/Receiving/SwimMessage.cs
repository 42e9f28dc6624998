using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Host;

/// <summary>
/// The kind of an item that a subscription yields: a message, a call, or a mark, which reports a gap in a
/// sender's messages or their end.
/// </summary>
public enum SwimMessageKind
{
    /// <summary>A one-way message that was sent to the local member or published to a topic.</summary>
    Message,

    /// <summary>
    /// A request whose sender is waiting for <see cref="SwimMessage.Reply(ReadOnlyMemory{byte})"/>.
    /// </summary>
    Call,

    /// <summary>
    /// A mark that messages from this sender are missing at this position. <see cref="SwimMessage.Missed"/>
    /// says how many.
    /// </summary>
    Gap,

    /// <summary>
    /// A mark that the sender is Down or disappeared without shutting down, so its last messages may be
    /// missing.
    /// </summary>
    /// <remarks>
    /// If the sender comes back, its messages continue, after a <see cref="Gap"/> if any were lost. Once the
    /// sender has forgotten the local member, only topics still get that gap.
    /// </remarks>
    Vanished,

    /// <summary>
    /// A mark that the sender shut down gracefully, and that nothing is missing after its last message or
    /// gap.
    /// </summary>
    Farewell,
}

/// <summary>
/// An item that a subscription receives: a message, a call that expects a reply, or a mark that reports
/// missing messages or the end of a sender.
/// </summary>
public sealed class SwimMessage
{
    /// <summary>Creates a message, for example to test a handler.</summary>
    /// <param name="kind">Whether the item is a message, a call or a mark.</param>
    /// <param name="name">The name or topic.</param>
    /// <param name="sender">The member that sent it.</param>
    /// <param name="payload">The content of the message.</param>
    public SwimMessage(SwimMessageKind kind, string name, NodeIdentity sender, ReadOnlyMemory<byte> payload)
    {
        ArgumentNullException.ThrowIfNull(name);
        Kind = kind;
        Name = name;
        Sender = sender;
        Payload = payload;
    }

    /// <summary>Whether the item is a message, a call or one of the marks.</summary>
    public SwimMessageKind Kind { get; }

    /// <summary>
    /// Whether the item is a mark (<c>Gap</c>, <c>Vanished</c> or <c>Farewell</c>), which reports on the
    /// sender and has no payload.
    /// </summary>
    public bool IsMark => Kind is not (SwimMessageKind.Message or SwimMessageKind.Call);

    /// <summary>The name or topic under which the message was sent.</summary>
    public string Name { get; }

    /// <summary>
    /// The member that sent the message. Without encryption keys, any process that can reach the port can
    /// claim any identity.
    /// </summary>
    public NodeIdentity Sender { get; }

    /// <summary>
    /// The content of the message. The bytes stay valid and unchanged after the handler returns.
    /// </summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>The payload, decoded as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);

    /// <summary>For a <see cref="SwimMessageKind.Gap"/>, the number of missing messages, or null if that is not known.</summary>
    public long? Missed { get; internal set; }

    /// <summary>
    /// For a <see cref="SwimMessageKind.Vanished"/> mark, whether the sender's process is known to have ended. If not, it may still run behind
    /// a partition. It is always true for a <see cref="SwimMessageKind.Farewell"/>.
    /// </summary>
    public bool HasSenderEnded { get; init; }

    /// <summary>Whether the sender itself has announced its end, so that the mark cannot be the result of a network fault.</summary>
    internal bool HasSenderSaidFarewell { get; init; }

    /// <summary>The trace context of the sender, or the default value if it had none.</summary>
    public ActivityContext TraceContext =>
        ActivityContext.TryParse(Trace.Parent, Trace.State is "" ? null : Trace.State, true, out var context)
            ? context
            : default;

    /// <summary>
    /// The baggage of the sender's <see cref="Activity"/>, which is empty if it had none. A handler also finds it in
    /// <see cref="Activity.Current"/>.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string?>> Baggage => MessageTracing.ReadBaggage(Trace.Baggage);

    /// <summary>For a call, a token that is cancelled when the caller no longer waits: it timed out, cancelled or is gone.</summary>
    [JsonIgnore]
    public CancellationToken CallAborted { get; internal set; }

    internal TraceHeaders Trace { get; init; } = TraceHeaders.None;

    /// <summary>The bytes that count against the limits of a queue and of a handler.</summary>
    internal int Size => Payload.Length + Trace.State.Length + Trace.Baggage.Length;

    internal IncomingCall? Call { get; init; }

    /// <summary>Deserializes the payload from JSON.</summary>
    /// <param name="type">The contract from a <c>JsonSerializerContext</c>.</param>
    /// <typeparam name="T">The type of the payload.</typeparam>
    /// <exception cref="JsonException">The payload is not JSON of that type.</exception>
    public T? ReadJson<T>(JsonTypeInfo<T> type) => JsonSerializer.Deserialize(Payload.Span, type);

    /// <summary>
    /// Sends the reply to a call. Does nothing if the item is not a call, already has a reply, or was
    /// aborted.
    /// </summary>
    /// <param name="payload">The reply, of at most <see cref="MessagingOptions.MaxPayloadBytes"/>. It is copied.</param>
    /// <exception cref="ArgumentException">The reply is too long.</exception>
    public void Reply(ReadOnlyMemory<byte> payload)
    {
        MessageBounds.RequirePayload(payload.Length, nameof(payload));
        Call?.Reply(CallOutcome.Replied, payload.Span);
    }

    /// <summary>Sends the reply to a call as UTF-8 text.</summary>
    /// <param name="text">The reply.</param>
    /// <exception cref="ArgumentException">The reply is too long.</exception>
    public void Reply(string text) => Reply(Encoding.UTF8.GetBytes(text));

    /// <summary>Sends the reply to a call as a value that is serialized to JSON.</summary>
    /// <param name="value">The reply.</param>
    /// <param name="type">The contract from a <c>JsonSerializerContext</c>.</param>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <exception cref="ArgumentException">The reply is too long.</exception>
    public void Reply<T>(T value, JsonTypeInfo<T> type) =>
        Reply(JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <summary>
    /// Fails a call instead of replying, so that the caller gets a <see cref="SwimMessageException"/> with
    /// <see cref="MessageError.HandlerFailed"/>.
    /// </summary>
    /// <param name="reason">
    /// The text for the caller's exception. Only the first 1,024 characters are sent.
    /// </param>
    public void Fail(string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        var shortened = reason[..Math.Min(reason.Length, MessageBounds.MaxReasonLength)];
        Call?.Reply(CallOutcome.HandlerFailed, Encoding.UTF8.GetBytes(shortened));
    }
}
