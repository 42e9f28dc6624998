namespace Swim.Host;

/// <summary>The name under which an extension exchanges messages with its instances at other members.</summary>
/// <param name="Name">The name. A new one begins with <c>swim:</c>.</param>
internal sealed record TopicUse(string Name)
{
    /// <summary>Whether the extension publishes, so that its subscribers wait for its confirmations (R20.7).</summary>
    public bool Publishes { get; init; }

    /// <summary>Whether it also works with members that get no direct messages, so that its name may yield to the tags (R20.1).</summary>
    public bool HasFallback { get; init; }

    /// <summary>Whether it also receives the gossiped events of this name.</summary>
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

    /// <summary>Has each publisher whose last confirmation is older than that confirm its messages now, and not with the next heartbeat.</summary>
    void RequestConfirmation(TimeSpan olderThan);

    /// <summary>
    /// R20.1: adds to the offer what older members need to know, in place of what an earlier call has added. The aliases use only the room that
    /// all other names and the tags leave, the first ones first. Calls to them arrive as calls of this topic.
    /// </summary>
    /// <exception cref="SwimMessageException">It is the first call, and the offer has no room for the capability.</exception>
    void AdvertiseAliases(string capability, string[] aliases);

    /// <inheritdoc cref="NodeMessenger.Transmit"/>
    void Transmit(TopicMessage message, Action<Action> post, Action<CallEnd> ended);

    /// <summary>Sends to all subscribers, including this one. Until the member has joined, the message waits.</summary>
    ValueTask PublishAsync(ReadOnlyMemory<byte> payload);

    ValueTask SendAsync(NodeIdentity to, ReadOnlyMemory<byte> payload);

    /// <summary>A timeout of null stands for that of the options.</summary>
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

    /// <summary>Returns null if no message waits. The driver is then woken by the next one, by a return, and when the topic becomes ready.</summary>
    SwimMessage? Read();
}

/// <summary>A send, a publish or a call of an extension.</summary>
/// <param name="Kind">Which of the three it is.</param>
/// <param name="To">Its receiver, unless it is a publish.</param>
internal readonly record struct TopicMessage(RecordKind Kind, MessageTarget To, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Its name, if that is an alias of an older member; null for that of the topic.</summary>
    public string? Name { get; init; }

    /// <summary>Null for that of the options.</summary>
    public TimeSpan? Timeout { get; init; }
}

/// <summary>How a call to another member has ended.</summary>
/// <param name="Reply">The reply, or null if there is none.</param>
/// <param name="Failure">Why there is none.</param>
internal readonly record struct CallEnd(ReadOnlyMemory<byte>? Reply, Exception? Failure);
