using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Host;

/// <summary>
/// Extension methods for <see cref="ISwimMessenger"/> that send payloads as UTF-8 text or as JSON.
/// </summary>
public static class SwimMessengerExtensions
{
    /// <summary>
    /// Sends a one-way message with UTF-8 text to one member. See <see cref="ISwimMessenger.SendAsync"/>.
    /// </summary>
    /// <param name="messenger">The messenger.</param>
    /// <param name="target">The member.</param>
    /// <param name="name">The name of the message.</param>
    /// <param name="text">The payload.</param>
    /// <param name="cancellationToken">Cancels the wait for buffer space.</param>
    public static ValueTask SendAsync(
        this ISwimMessenger messenger,
        MessageTarget target,
        string name,
        string text,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(messenger);
        return messenger.SendAsync(target, name, BytesOf(text), cancellationToken);
    }

    /// <summary>
    /// Serializes a value to JSON, and sends it to one member as a one-way message. See
    /// <see cref="ISwimMessenger.SendAsync"/>.
    /// </summary>
    /// <param name="messenger">The messenger.</param>
    /// <param name="target">The member.</param>
    /// <param name="name">The name of the message.</param>
    /// <param name="value">The payload.</param>
    /// <param name="type">The payload's contract, from a <c>JsonSerializerContext</c>.</param>
    /// <param name="cancellationToken">Cancels the wait for buffer space.</param>
    /// <typeparam name="T">The type of the payload.</typeparam>
    public static ValueTask SendAsync<T>(
        this ISwimMessenger messenger,
        MessageTarget target,
        string name,
        T value,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(messenger);
        return messenger.SendAsync(
            target,
            name,
            JsonSerializer.SerializeToUtf8Bytes(value, type),
            cancellationToken
        );
    }

    /// <summary>
    /// Publishes UTF-8 text to all subscribers of a topic. See <see cref="ISwimMessenger.PublishAsync"/>.
    /// </summary>
    /// <param name="messenger">The messenger.</param>
    /// <param name="topic">The name of the topic.</param>
    /// <param name="text">The payload.</param>
    /// <param name="cancellationToken">Cancels the wait for buffer space.</param>
    public static ValueTask PublishAsync(
        this ISwimMessenger messenger,
        string topic,
        string text,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(messenger);
        return messenger.PublishAsync(topic, BytesOf(text), cancellationToken);
    }

    /// <summary>
    /// Serializes a value to JSON, and publishes it to all subscribers of a topic. See
    /// <see cref="ISwimMessenger.PublishAsync"/>.
    /// </summary>
    /// <param name="messenger">The messenger.</param>
    /// <param name="topic">The name of the topic.</param>
    /// <param name="value">The payload.</param>
    /// <param name="type">The payload's contract, from a <c>JsonSerializerContext</c>.</param>
    /// <param name="cancellationToken">Cancels the wait for buffer space.</param>
    /// <typeparam name="T">The type of the payload.</typeparam>
    public static ValueTask PublishAsync<T>(
        this ISwimMessenger messenger,
        string topic,
        T value,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(messenger);
        return messenger.PublishAsync(
            topic,
            JsonSerializer.SerializeToUtf8Bytes(value, type),
            cancellationToken
        );
    }

    /// <summary>
    /// Sends UTF-8 text to one member as a request, and returns its reply as text. See
    /// <see cref="ISwimMessenger.CallAsync"/>.
    /// </summary>
    /// <param name="messenger">The messenger.</param>
    /// <param name="target">The member.</param>
    /// <param name="name">The name of the call.</param>
    /// <param name="text">The payload.</param>
    /// <param name="timeout">How long to wait; null for <see cref="MessagingOptions.CallTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait and the handler's token.</param>
    public static async Task<string> CallAsync(
        this ISwimMessenger messenger,
        MessageTarget target,
        string name,
        string text,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(messenger);
        var reply = await messenger
            .CallAsync(target, name, BytesOf(text), timeout, cancellationToken)
            .ConfigureAwait(false);
        return Encoding.UTF8.GetString(reply.Span);
    }

    /// <summary>
    /// Sends a value to one member as a JSON request, and returns its deserialized reply. See
    /// <see cref="ISwimMessenger.CallAsync"/>.
    /// </summary>
    /// <param name="messenger">The messenger.</param>
    /// <param name="target">The member.</param>
    /// <param name="name">The name of the call.</param>
    /// <param name="request">The payload.</param>
    /// <param name="requestType">The payload's contract, from a <c>JsonSerializerContext</c>.</param>
    /// <param name="replyType">The contract of the reply.</param>
    /// <param name="timeout">How long to wait; null for <see cref="MessagingOptions.CallTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait and the handler's token.</param>
    /// <typeparam name="TRequest">The type of the payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <exception cref="JsonException">The reply is not JSON of that type.</exception>
    public static async Task<TReply?> CallAsync<TRequest, TReply>(
        this ISwimMessenger messenger,
        MessageTarget target,
        string name,
        TRequest request,
        JsonTypeInfo<TRequest> requestType,
        JsonTypeInfo<TReply> replyType,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(messenger);
        ArgumentNullException.ThrowIfNull(replyType);
        var payload = JsonSerializer.SerializeToUtf8Bytes(request, requestType);
        var reply = await messenger
            .CallAsync(target, name, payload, timeout, cancellationToken)
            .ConfigureAwait(false);
        return JsonSerializer.Deserialize(reply.Span, replyType);
    }

    private static ReadOnlyMemory<byte> BytesOf(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Encoding.UTF8.GetBytes(text);
    }
}
