using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Host;

/// <summary>What a subscription yields: a message, a call, or a mark that says something about the messages of one sender.</summary>
public enum SwimMessageKind
{
    /// <summary>A message that was sent to this member, or published.</summary>
    Message,

    /// <summary>A message whose sender waits for <see cref="SwimMessage.Reply(ReadOnlyMemory{byte})"/>.</summary>
    Call,

    /// <summary>A mark: messages of this sender are missing at this place. <see cref="SwimMessage.Missed"/> says how many.</summary>
    Gap,

    /// <summary>
    /// A mark: the sender is down or gone without a farewell, so its last messages may be missing. If it comes back, its messages
    /// continue, after a <see cref="Gap"/> if any were lost. Once the sender has forgotten this member, only topics still get that gap.
    /// </summary>
    Vanished,

    /// <summary>A mark: the sender has stopped in order, and nothing is missing after its last message or gap.</summary>
    Farewell,
}

/// <summary>A message, a call or a mark from another member or from this one.</summary>
public sealed class SwimMessage
{
    /// <summary>Makes a message, for example to test a handler.</summary>
    /// <param name="kind">What it is.</param>
    /// <param name="name">The name or topic.</param>
    /// <param name="sender">The member that sent it.</param>
    /// <param name="payload">Its bytes.</param>
    public SwimMessage(SwimMessageKind kind, string name, NodeIdentity sender, ReadOnlyMemory<byte> payload)
    {
        ArgumentNullException.ThrowIfNull(name);
        Kind = kind;
        Name = name;
        Sender = sender;
        Payload = payload;
    }

    /// <summary>Whether it is a message, a call or a mark.</summary>
    public SwimMessageKind Kind { get; }

    /// <summary>Whether it is a mark, which has no payload.</summary>
    public bool IsMark => Kind is not (SwimMessageKind.Message or SwimMessageKind.Call);

    /// <summary>The name or topic under which it was sent.</summary>
    public string Name { get; }

    /// <summary>The member that sent it. Without keys, any process that reaches the port can claim any identity.</summary>
    public NodeIdentity Sender { get; }

    /// <summary>Its bytes, which stay valid and do not change.</summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>The payload, read as UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);

    /// <summary>For a <see cref="SwimMessageKind.Gap"/>, the number of missing messages, or null if that is not known.</summary>
    public long? Missed { get; internal set; }

    /// <summary>
    /// For a <see cref="SwimMessageKind.Vanished"/> mark, whether the sender's process is known to have ended. If not, it may still run behind
    /// a partition. It is always true for a <see cref="SwimMessageKind.Farewell"/>.
    /// </summary>
    public bool HasSenderEnded { get; init; }

    /// <summary>The trace context of the sender, or the default value if it had none.</summary>
    public ActivityContext TraceContext =>
        ActivityContext.TryParse(Trace.Parent, Trace.State is "" ? null : Trace.State, true, out var context)
            ? context
            : default;

    /// <summary>For a call, a token that is cancelled when the caller no longer waits: it timed out, cancelled or is gone.</summary>
    public CancellationToken CallAborted { get; internal set; }

    internal TraceHeaders Trace { get; init; } = TraceHeaders.None;

    internal IncomingCall? Call { get; init; }

    /// <summary>Reads the payload as JSON.</summary>
    /// <param name="type">The contract from a <c>JsonSerializerContext</c>.</param>
    /// <typeparam name="T">The type of the payload.</typeparam>
    /// <exception cref="JsonException">The payload is not JSON of that type.</exception>
    public T? ReadJson<T>(JsonTypeInfo<T> type) => JsonSerializer.Deserialize(Payload.Span, type);

    /// <summary>Replies to a call. It does nothing if this is no call, if the call has a reply already, or if it was aborted.</summary>
    /// <param name="payload">The reply, of at most <see cref="MessagingOptions.MaxPayloadBytes"/>. It is copied.</param>
    /// <exception cref="ArgumentException">The reply is too long.</exception>
    public void Reply(ReadOnlyMemory<byte> payload)
    {
        MessageBounds.RequirePayload(payload.Length, nameof(payload));
        Call?.Reply(CallOutcome.Replied, payload.Span);
    }

    /// <summary>Replies to a call with a text, in UTF-8.</summary>
    /// <param name="text">The reply.</param>
    /// <exception cref="ArgumentException">The reply is too long.</exception>
    public void Reply(string text) => Reply(Encoding.UTF8.GetBytes(text));

    /// <summary>Replies to a call with a value, as JSON.</summary>
    /// <param name="value">The reply.</param>
    /// <param name="type">The contract from a <c>JsonSerializerContext</c>.</param>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <exception cref="ArgumentException">The reply is too long.</exception>
    public void Reply<T>(T value, JsonTypeInfo<T> type) =>
        Reply(JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <summary>Ends a call with <see cref="MessageError.HandlerFailed"/>, in place of a reply.</summary>
    /// <param name="reason">What the caller's exception says. Only the first 1,024 characters are sent.</param>
    public void Fail(string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        var shortened = reason[..Math.Min(reason.Length, MessageBounds.MaxReasonLength)];
        Call?.Reply(CallOutcome.HandlerFailed, Encoding.UTF8.GetBytes(shortened));
    }
}
