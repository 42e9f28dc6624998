namespace Swim.Host;

/// <summary>
/// Sends messages and calls directly to other members, and publishes and subscribes to topics.
/// </summary>
/// <remarks>
/// The messages of one name from one member arrive in order and at most once, and the receiver gets a mark
/// wherever some are missing. All methods are thread-safe. A name has 1 to 80 characters, and does not begin
/// with <c>swim:</c>. A payload has at most <see cref="MessagingOptions.MaxPayloadBytes"/>, and is copied
/// before the method returns. Without encryption keys, any process that can reach the member's port can send
/// to its subscriptions.
/// </remarks>
public interface ISwimMessenger
{
    /// <summary>
    /// Sends a one-way message to one member, where the subscriptions with the given name receive it.
    /// </summary>
    /// <param name="target">The member, which may be this one.</param>
    /// <param name="name">The name of the message.</param>
    /// <param name="payload">The content of the message.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait for buffer space. The message is then not sent.
    /// </param>
    /// <returns>
    /// A task that completes when the message is in the send buffer for that member, which is before it
    /// arrives.
    /// </returns>
    /// <exception cref="ArgumentException">The name or the payload is out of bounds.</exception>
    /// <exception cref="SwimMessageException">The message was not accepted.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    ValueTask SendAsync(
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Sends a request to one member and waits for its reply. The request is never retried.
    /// </summary>
    /// <param name="target">The member, which may be this one.</param>
    /// <param name="name">The name of the call.</param>
    /// <param name="payload">The content of the request.</param>
    /// <param name="timeout">How long to wait, at most one day; null for <see cref="MessagingOptions.CallTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait and the handler's token.</param>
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

    /// <summary>
    /// Publishes a message to all subscribers of a topic, including those on the local member.
    /// </summary>
    /// <param name="topic">The name of the topic.</param>
    /// <param name="payload">The content of the message.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait for buffer space. Subscribers whose buffer was full get a gap.
    /// </param>
    /// <returns>
    /// A task that completes when the message is in the buffer for each subscriber that is up. A subscriber
    /// that has failed an earlier publish while another one kept up is left out until it has caught up.
    /// </returns>
    /// <exception cref="ArgumentException">The topic or the payload is out of bounds.</exception>
    /// <exception cref="SwimMessageException">
    /// The message was not accepted, or a subscriber has had no room for <see cref="MessagingOptions.SendTimeout"/>.
    /// The other subscribers then still get the message, and <see cref="SwimMessageException.MayHaveBeenHandled"/> is true.
    /// </exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    ValueTask PublishAsync(
        string topic,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Subscribes to the messages and calls that are published or sent under a name. You can call this before
    /// the member has started.
    /// </summary>
    /// <param name="name">The name or topic. Each subscription gets every message, but only the oldest gets the calls.</param>
    /// <returns>The subscription, which must be read or disposed, because an unread one makes senders wait.</returns>
    /// <exception cref="ArgumentException">The name is out of bounds.</exception>
    /// <exception cref="SwimMessageException">This member subscribes to too many names.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    ISwimSubscription Subscribe(string name);

    /// <summary>
    /// Announces that the local member publishes a topic, without publishing a message. The first publish has
    /// the same effect.
    /// </summary>
    /// <remarks>
    /// The member then connects to the subscribers. Their <see cref="ISwimSubscription.WaitUntilReadyAsync"/>
    /// waits for it, and they get a mark if it disappears.
    /// </remarks>
    /// <param name="topic">The name of the topic.</param>
    /// <exception cref="ArgumentException">The topic is out of bounds.</exception>
    /// <exception cref="SwimMessageException">This member publishes too many topics.</exception>
    void AddPublication(string topic);

    /// <summary>
    /// Announces to all members that the local member supports an application protocol. They see the name in
    /// <see cref="MemberMetadata.Capabilities"/>.
    /// </summary>
    /// <param name="name">The name of the protocol, such as <c>shop-cache/2</c>.</param>
    /// <exception cref="ArgumentException">The name is out of bounds.</exception>
    /// <exception cref="SwimMessageException">This member has too many capabilities.</exception>
    void AddCapability(string name);

    /// <summary>
    /// Returns the members that are known to subscribe to a name, including the local one and those that have
    /// left but are still running.
    /// </summary>
    /// <remarks>
    /// The list is complete only after the local member has joined, which
    /// <see cref="ISwimSubscription.WaitUntilReadyAsync"/> also waits for.
    /// </remarks>
    /// <param name="name">The name or topic.</param>
    IReadOnlyList<NodeIdentity> GetReceivers(string name);
}

/// <summary>
/// A subscription to one name or topic: an asynchronous sequence of its messages, calls and marks, for one
/// reader at a time.
/// </summary>
/// <remarks>
/// The sequence ends when the subscription is disposed, or when the member has stopped and everything that it
/// received has been read.
/// </remarks>
public interface ISwimSubscription : IAsyncEnumerable<SwimMessage>, IDisposable
{
    /// <summary>
    /// An upper bound on how far the reader is behind: it has handled every message that known publishers
    /// published longer ago than this, or a mark in its place.
    /// </summary>
    /// <remarks>
    /// The value stays around one second while the publishers are reachable and the reader keeps up. It is
    /// <see cref="TimeSpan.MaxValue"/> before the subscription is ready and after it has ended. A publisher
    /// that has vanished no longer counts, so the value says nothing about the other side of a lasting
    /// partition.
    /// </remarks>
    TimeSpan UnconfirmedTime { get; }

    /// <summary>
    /// Waits until the local member has joined and all known publishers of the topic send to it. From then
    /// on, each published message either arrives or is marked as missing.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ObjectDisposedException">The subscription ended before it was ready.</exception>
    /// <exception cref="SwimMessageException">This member uses foca's wire protocol, which carries no messages.</exception>
    Task WaitUntilReadyAsync(CancellationToken cancellationToken = default);

    /// <summary>Passes each item of the subscription to a handler, until the subscription ends.</summary>
    /// <remarks>
    /// Messages and marks are handled one at a time, and calls concurrently. An exception from the handler is
    /// logged, and fails the call that caused it.
    /// </remarks>
    /// <param name="handler">The handler.</param>
    /// <param name="cancellationToken">Stops reading, and cancels the handler's tokens.</param>
    Task RunAsync(IMessageHandler handler, CancellationToken cancellationToken = default);
}

/// <summary>
/// Handles the messages and calls that arrive under one name or topic. Register an implementation with
/// <c>AddMessageHandler</c>.
/// </summary>
public interface IMessageHandler
{
    /// <summary>
    /// Handles a message or a call. A call that has no reply when this method completes gets an empty one.
    /// </summary>
    /// <param name="message">The message or call.</param>
    /// <param name="cancellationToken">
    /// Cancelled when the caller stops waiting, or when the member's shutdown timeout has passed.
    /// </param>
    ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken);

    /// <summary>
    /// Handles a mark, which reports missing messages or the end of a sender, in order with the messages. The
    /// default implementation does nothing.
    /// </summary>
    /// <remarks>A gap is logged in any case.</remarks>
    /// <param name="mark">The mark.</param>
    /// <param name="cancellationToken">Cancelled when the member's shutdown timeout has passed.</param>
    ValueTask HandleMarkAsync(SwimMessage mark, CancellationToken cancellationToken) => default;
}
