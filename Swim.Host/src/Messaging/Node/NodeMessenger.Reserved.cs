namespace Swim.Host;

/// <content>The names that begin with <c>swim:</c>, which only this library's packages use. Their calls are periodic, so they have no spans.</content>
internal sealed partial class NodeMessenger
{
    /// <inheritdoc cref="Subscribe"/>
    public ISwimSubscription SubscribeReserved(string name)
    {
        Activate();
        return new NodeSubscription(this, name, NameOwners.Of(name));
    }

    /// <inheritdoc cref="Closures.FateOf"/>
    public Fate FateOf(NodeIdentity process)
    {
        using var scope = Driver.Enter();
        return scope.Messenger.Closures.FateOf(process);
    }

    /// <inheritdoc cref="AddCapability"/>
    public void AddReservedCapability(string name)
    {
        Activate();
        using var scope = Driver.Enter();
        scope.Messenger.Offer.AddCapability(name);
    }

    /// <inheritdoc cref="AddPublication"/>
    public void AddReservedPublication(string topic)
    {
        Activate();
        using var scope = Driver.Enter();

        if (scope.Messenger.Publications.TryAddPublication(topic) is { } error)
        {
            throw error;
        }
    }

    /// <inheritdoc cref="CallAsync"/>
    public ValueTask<ReadOnlyMemory<byte>> CallReservedAsync(
        NodeIdentity target,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => TransmitAsync(RecordKind.Call, target, name, payload, timeout, cancellationToken);

    public static bool IsReserved(string name) => name.StartsWith("swim:", StringComparison.Ordinal);
}
