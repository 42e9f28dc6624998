using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Host;

/// <summary>Extension methods that register message handlers and set messaging options.</summary>
/// <remarks>
/// A handler receives everything that is sent, published or called under its name, in a new service scope for
/// each message. Messages are handled one at a time and in order, and calls concurrently.
/// </remarks>
public static class MessagingBuilderExtensions
{
    /// <summary>Configures the limits and timeouts of direct messages, calls and topics.</summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="configure">Sets the options.</param>
    public static ISwimBuilder ConfigureMessaging(
        this ISwimBuilder builder,
        Action<MessagingOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        builder.Services.Configure(builder.Name, configure);
        return builder;
    }

    /// <summary>
    /// Registers a class as the handler of the messages, calls and marks with the given name.
    /// </summary>
    /// <remarks>The class is added as a scoped service, unless it is already registered.</remarks>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">The name or topic, of 1 to 80 characters. Each of its handlers gets every message, but only the first gets calls.</param>
    /// <typeparam name="THandler">The handler class.</typeparam>
    public static ISwimBuilder AddMessageHandler<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
    >(this ISwimBuilder builder, string name)
        where THandler : class, IMessageHandler
    {
        Add(builder, name, HandleAsync, handlesMarks: true);
        builder.Services.TryAddScoped<THandler>();
        return builder;

        static ValueTask HandleAsync(IServiceProvider services, SwimMessage message, CancellationToken token)
        {
            var handler = services.GetRequiredService<THandler>();
            return message.IsMark
                ? handler.HandleMarkAsync(message, token)
                : handler.HandleAsync(message, token);
        }
    }

    /// <summary>
    /// Registers a callback as the handler of the messages and calls with the given name. The callback
    /// answers a call with <see cref="SwimMessage.Reply(string)"/>.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">The name or topic, of 1 to 80 characters.</param>
    /// <param name="handle">
    /// The callback. It receives the services of the scope, the message, and a token as in
    /// <see cref="IMessageHandler.HandleAsync"/>.
    /// </param>
    public static ISwimBuilder AddMessageHandler(
        this ISwimBuilder builder,
        string name,
        Func<IServiceProvider, SwimMessage, CancellationToken, ValueTask> handle
    )
    {
        ArgumentNullException.ThrowIfNull(handle);
        return Add(builder, name, handle, handlesMarks: false);
    }

    /// <summary>
    /// Registers a callback for the messages with the given name, and deserializes their payloads from JSON.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">The name or topic, of 1 to 80 characters.</param>
    /// <param name="type">The contract of the payload, from a <c>JsonSerializerContext</c>.</param>
    /// <param name="handle">
    /// The callback. It receives the services of the scope, the value, and a token as in
    /// <see cref="IMessageHandler.HandleAsync"/>.
    /// </param>
    /// <typeparam name="T">The type of the payload. A payload that is <c>null</c> fails like any other wrong JSON.</typeparam>
    public static ISwimBuilder AddMessageHandler<T>(
        this ISwimBuilder builder,
        string name,
        JsonTypeInfo<T> type,
        Func<IServiceProvider, T, CancellationToken, ValueTask> handle
    )
    {
        ArgumentNullException.ThrowIfNull(type);
        ArgumentNullException.ThrowIfNull(handle);
        return builder.AddMessageHandler(name, (services, message, token) =>
            handle(services, ValueOf(message, type), token)
        );
    }

    /// <summary>
    /// Registers a callback that answers the calls with the given name. Requests and replies are serialized
    /// as JSON.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="name">The name of the calls, of 1 to 80 characters.</param>
    /// <param name="requestType">The contract of the payload, from a <c>JsonSerializerContext</c>.</param>
    /// <param name="replyType">The contract of the reply.</param>
    /// <param name="handle">
    /// The callback. It receives the services of the scope, the request, and a token as in
    /// <see cref="IMessageHandler.HandleAsync"/>.
    /// </param>
    /// <typeparam name="TRequest">The type of the payload. A payload that is <c>null</c> fails like any other wrong JSON.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    public static ISwimBuilder AddCallHandler<TRequest, TReply>(
        this ISwimBuilder builder,
        string name,
        JsonTypeInfo<TRequest> requestType,
        JsonTypeInfo<TReply> replyType,
        Func<IServiceProvider, TRequest, CancellationToken, ValueTask<TReply>> handle
    )
    {
        ArgumentNullException.ThrowIfNull(requestType);
        ArgumentNullException.ThrowIfNull(replyType);
        ArgumentNullException.ThrowIfNull(handle);
        return builder.AddMessageHandler(name, ReplyAsync);

        async ValueTask ReplyAsync(IServiceProvider services, SwimMessage call, CancellationToken token) =>
            call.Reply(
                await handle(services, ValueOf(call, requestType), token).ConfigureAwait(false),
                replyType
            );
    }

    private static T ValueOf<T>(SwimMessage message, JsonTypeInfo<T> type) =>
        message.ReadJson(type)
        ?? throw new JsonException(
            $"The payload is null, but the handler needs a value of {typeof(T).Name}."
        );

    private static ISwimBuilder Add(
        ISwimBuilder builder,
        string name,
        Func<IServiceProvider, SwimMessage, CancellationToken, ValueTask> handle,
        bool handlesMarks
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        MessageBounds.RequireMessageName(name, nameof(name));
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) =>
            new ScopedHandler(services, name, handle, handlesMarks)
        );
        return builder;
    }
}

/// <summary>Runs a registered handler, in a scope of services for each message.</summary>
internal sealed class ScopedHandler(
    IServiceProvider services,
    string name,
    Func<IServiceProvider, SwimMessage, CancellationToken, ValueTask> handle,
    bool handlesMarks
) : IMessageHandler
{
    public string Name => name;

    public async ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
    {
        var scope = services.CreateAsyncScope();

        await using (scope.ConfigureAwait(false))
        {
            await handle(scope.ServiceProvider, message, cancellationToken).ConfigureAwait(false);
        }
    }

    public ValueTask HandleMarkAsync(SwimMessage mark, CancellationToken cancellationToken) =>
        handlesMarks ? HandleAsync(mark, cancellationToken) : default;
}
