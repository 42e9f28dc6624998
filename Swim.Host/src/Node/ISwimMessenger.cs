namespace Swim.Host;

/// <summary>
/// Sends messages straight to other members, calls them, and publishes to their subscriptions. The messages of one name from one member
/// arrive in order and at most once, and a receiver gets a mark wherever some are missing. Any thread may use it.
/// </summary>
/// <remarks>
/// A name has 1 to 80 characters, and does not begin with <c>swim:</c>. A payload has at most <see cref="MessagingOptions.MaxPayloadBytes"/>,
/// and is copied before the method returns. Without keys, any process that reaches the member's port can send to its subscriptions.
/// </remarks>
public interface ISwimMessenger
{
    /// <summary>Sends a message to the subscriptions that one member has for its name.</summary>
    /// <param name="target">The member, which may be this one.</param>
    /// <param name="name">The name of the message.</param>
    /// <param name="payload">Its bytes.</param>
    /// <param name="cancellationToken">Ends the wait for room. The message is then not sent.</param>
    /// <returns>Completes when the message is accepted into the buffer for that member, which is not yet its arrival.</returns>
    /// <exception cref="ArgumentException">The name or the payload is out of bounds.</exception>
    /// <exception cref="SwimMessageException">The message was not accepted.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    ValueTask SendAsync(
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    );

    /// <summary>Sends a message to one member, and waits for its reply. A call is never repeated.</summary>
    /// <param name="target">The member, which may be this one.</param>
    /// <param name="name">The name of the call.</param>
    /// <param name="payload">Its bytes.</param>
    /// <param name="timeout">How long to wait, at most one day; null for <see cref="MessagingOptions.CallTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, and cancels the handler's token.</param>
    /// <returns>The reply.</returns>
    /// <exception cref="ArgumentException">An argument is out of bounds.</exception>
    /// <exception cref="SwimMessageException">There is no reply, for example because the handler threw an exception.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    Task<ReadOnlyMemory<byte>> CallAsync(
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Sends a message to all subscriptions of a topic, including those of this member.</summary>
    /// <param name="topic">The name of the topic.</param>
    /// <param name="payload">Its bytes.</param>
    /// <param name="cancellationToken">Ends the wait for room. The subscribers that had none get a gap.</param>
    /// <returns>
    /// Completes when the message is in the buffer for each subscriber, or has skipped those that had no room within
    /// <see cref="MessagingOptions.MaxPublishWait"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The topic or the payload is out of bounds.</exception>
    /// <exception cref="SwimMessageException">The message was not accepted.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    ValueTask PublishAsync(
        string topic,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    );

    /// <summary>Receives what is published, sent or called under a name. It can be called before the member has started.</summary>
    /// <param name="name">The name or topic. Each subscription gets every message, but only the oldest gets the calls.</param>
    /// <returns>The subscription, which must be read or disposed, because an unread one makes senders wait.</returns>
    /// <exception cref="ArgumentException">The name is out of bounds.</exception>
    /// <exception cref="SwimMessageException">This member subscribes to too many names.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    ISwimSubscription Subscribe(string name);

    /// <summary>
    /// Tells subscribers that this member publishes a topic, which its first publish does too. They then count on it from the start: it
    /// connects to them, their readiness waits for it, and they get a mark when it vanishes.
    /// </summary>
    /// <param name="topic">The name of the topic.</param>
    /// <exception cref="ArgumentException">The topic is out of bounds.</exception>
    /// <exception cref="SwimMessageException">This member publishes too many topics.</exception>
    void AddPublication(string topic);

    /// <summary>Tells all members that this one speaks a protocol. They see it in <see cref="MemberMetadata.Capabilities"/>.</summary>
    /// <param name="name">The name of the protocol, such as <c>shop-cache/2</c>.</param>
    /// <exception cref="ArgumentException">The name is out of bounds.</exception>
    /// <exception cref="SwimMessageException">This member has too many capabilities.</exception>
    void AddCapability(string name);

    /// <summary>
    /// The members that are known to subscribe to a name, including this one, and those that have left but still run. The list is
    /// complete only once this member has joined, which <see cref="ISwimSubscription.WaitUntilReadyAsync"/> also waits for.
    /// </summary>
    /// <param name="name">The name or topic.</param>
    IReadOnlyList<NodeIdentity> GetReceivers(string name);
}

/// <summary>
/// The messages, calls and marks of one name, for one reader at a time. The sequence ends when the subscription is disposed, or when the
/// member has stopped and all that it received is read.
/// </summary>
public interface ISwimSubscription : IAsyncEnumerable<SwimMessage>, IDisposable
{
    /// <summary>
    /// The reader has handled all that known publishers published longer ago than this, or a mark in its place. It stays around a second
    /// while they can be reached and the reader keeps up, and is <see cref="TimeSpan.MaxValue"/> before the subscription is ready and after its end. A
    /// publisher that has vanished no longer counts, so this says nothing about the other side of a lasting partition.
    /// </summary>
    TimeSpan UnconfirmedTime { get; }

    /// <summary>
    /// Waits until this member has joined, and all known publishers of the topic send to it. From then on, each published message arrives
    /// or is marked as missing.
    /// </summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ObjectDisposedException">The subscription has ended before.</exception>
    /// <exception cref="SwimMessageException">This member has no TCP port.</exception>
    Task WaitUntilReadyAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the subscription to its end with a handler. Messages and marks are handled one at a time, and calls concurrently. An
    /// exception of the handler is logged, and fails its call.
    /// </summary>
    /// <param name="handler">The handler.</param>
    /// <param name="cancellationToken">Ends the reading, and cancels the handler's tokens.</param>
    Task RunAsync(IMessageHandler handler, CancellationToken cancellationToken = default);
}

/// <summary>Handles the messages and calls of one name.</summary>
public interface IMessageHandler
{
    /// <summary>Handles a message or a call. A call that has no reply when this returns gets an empty one.</summary>
    /// <param name="message">The message or call.</param>
    /// <param name="cancellationToken">Is cancelled when the caller no longer waits, or the member's time to stop is over.</param>
    ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken);

    /// <summary>Handles a mark, in its order among the messages. By default it does nothing. A gap is logged in any case.</summary>
    /// <param name="mark">The mark.</param>
    /// <param name="cancellationToken">Is cancelled when the member's time to stop is over.</param>
    ValueTask HandleMarkAsync(SwimMessage mark, CancellationToken cancellationToken) => default;
}
