namespace Swim.Host;

/// <summary>The topic of an extension, on the messenger of its member.</summary>
internal sealed class NodeTopic : ITopicReader
{
    private readonly IMemberContext _member;
    private readonly NodeMessenger _messenger;
    private readonly NodeSubscription _subscription;

    /// <exception cref="SwimMessageException">The member's offer has no room for the name.</exception>
    public NodeTopic(IMemberContext member, NodeMessenger messenger, TopicUse use, Action wake)
    {
        _member = member;
        _messenger = messenger;
        Name = use.Name;
        messenger.Activate();
        _subscription = new NodeSubscription(messenger, Name, NameOwner.Feature, wake);

        if (use.Publishes)
        {
            messenger.AddReservedPublication(Name);
        }
    }

    public string Name { get; }

    public bool IsReady => _subscription.IsReady;

    public int Returns => _subscription.Returns;

    public TimeSpan UnconfirmedTime => _subscription.UnconfirmedTime;

    // The filter compares addresses, because after the member has renewed its identity, the messenger lists the previous identity for a moment.
    public IReadOnlyList<NodeIdentity> Receivers =>
        _member.Snapshot?.Identity is { } self
            ? Array.FindAll(_messenger.ReceiversOf(Name), other => !other.HasSameAddress(self))
            : [];

    public void RequestConfirmation(TimeSpan olderThan) => _subscription.RequestConfirmation(olderThan);

    public void AdvertiseAliases(string capability, string[] aliases)
    {
        using var scope = _messenger.Driver.Enter();
        scope.Messenger.Offer.AdvertiseAliases(Name, capability, aliases);
    }

    public void Transmit(TopicMessage message, Action<Action> post, Action<CallEnd> ended)
    {
        MessageBounds.RequirePayload(message.Payload.Length, nameof(message));
        _messenger.Transmit(Name, message, post, ended);
    }

    public ValueTask PublishAsync(ReadOnlyMemory<byte> payload) =>
        TransmitAsync(RecordKind.Published, default, payload);

    public ValueTask SendAsync(NodeIdentity to, ReadOnlyMemory<byte> payload) =>
        TransmitAsync(RecordKind.Sent, to, payload);

    public Task<ReadOnlyMemory<byte>> CallAsync(
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    ) => _member.CallAsync(to, Name, payload, timeout ?? _messenger.Options.CallTimeout, cancellationToken);

    public SwimMessage? Read() => _subscription.Read();

    public void Dispose() => _subscription.Dispose();

    private ValueTask TransmitAsync(RecordKind kind, MessageTarget target, ReadOnlyMemory<byte> payload)
    {
        MessageBounds.RequirePayload(payload.Length, nameof(payload));
        var timeout = _messenger.Options.SendTimeout;
        var ending = _messenger.TransmitAsync(kind, target, Name, payload, timeout, CancellationToken.None);

        // A message that is accepted at once needs no task.
        return ending.IsCompletedSuccessfully ? default : new ValueTask(ending.AsTask());
    }
}
