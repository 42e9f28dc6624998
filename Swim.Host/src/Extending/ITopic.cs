namespace Swim.Host;

/// <summary>The name under which an extension exchanges messages with its instances at other members.</summary>
/// <param name="Name">The name of the topic. The topics of new features begin with <c>swim:</c>.</param>
internal sealed record TopicUse(string Name)
{
    /// <summary>Whether the extension publishes, so that its subscribers wait for its confirmations (R20.7).</summary>
    public bool Publishes { get; init; }

    /// <summary>Whether the extension also receives the gossiped events of this name.</summary>
    public bool ReceivesEvents { get; init; }
}

/// <summary>
/// The messages of one extension. Any thread may use it, and it never takes the driver's lock, so a hot path can send. The
/// tasks complete on the thread pool, so the application may await them. They fail with <see cref="SwimMessageException"/>, or with
/// <see cref="ObjectDisposedException"/> once the member has stopped.
/// </summary>
internal interface ITopic
{
    string Name { get; }

    /// <summary>R20.4: whether the member has joined, and all known publishers send to this subscription.</summary>
    bool IsReady { get; }

    /// <inheritdoc cref="ISwimSubscription.UnconfirmedTime"/>
    TimeSpan UnconfirmedTime { get; }

    /// <summary>The other processes to which a message of this name can go now.</summary>
    IReadOnlyList<NodeIdentity> Receivers { get; }

    /// <summary>
    /// Asks each publisher whose last confirmation is older than the given time to confirm its messages now, instead of with the next heartbeat.
    /// </summary>
    void RequestConfirmation(TimeSpan olderThan);

    /// <summary>
    /// R20.1: advertises a capability and aliases, which are further names in the offer that receive nothing. A later call replaces what an earlier call
    /// has added. The aliases get only the room in the member's offer that all other names and the tags leave, in the given order.
    /// </summary>
    /// <exception cref="SwimMessageException">It is the first call, and the offer has no room for the capability.</exception>
    void AdvertiseAliases(string capability, string[] aliases);

    /// <inheritdoc cref="NodeMessenger.Transmit"/>
    void Transmit(TopicMessage message, Action<Action> post, Action<CallEnd> ended);

    /// <summary>Sends to all subscribers, including this one. Until the member has joined, the message waits.</summary>
    ValueTask PublishAsync(ReadOnlyMemory<byte> payload);

    ValueTask SendAsync(NodeIdentity to, ReadOnlyMemory<byte> payload);

    /// <summary>Calls the extension at another member. A null timeout means the call timeout of the messaging options.</summary>
    Task<ReadOnlyMemory<byte>> CallAsync(
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    );
}

/// <summary>The side of a topic that only the driver uses.</summary>
internal interface ITopicReader : ITopic, IDisposable
{
    /// <summary>How often a process that was down has become one of the <see cref="ITopic.Receivers"/> again.</summary>
    int Returns { get; }

    /// <summary>
    /// Returns the next message, or null. After null, the driver is woken by a new message, by a change of <see cref="Returns"/>, or when the topic becomes
    /// ready.
    /// </summary>
    SwimMessage? Read();
}

/// <summary>A send, a publish or a call of an extension.</summary>
/// <param name="Kind">Whether the message is a send, a publish or a call.</param>
/// <param name="To">The receiver, unless the message is a publish.</param>
internal readonly record struct TopicMessage(RecordKind Kind, MessageTarget To, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The timeout of the message; null for the timeout of the messaging options.</summary>
    public TimeSpan? Timeout { get; init; }
}

/// <summary>How a call to another member has ended.</summary>
/// <param name="Reply">The reply, or null if there is none.</param>
/// <param name="Failure">The exception that explains a missing reply.</param>
internal readonly record struct CallEnd(ReadOnlyMemory<byte>? Reply, Exception? Failure);
