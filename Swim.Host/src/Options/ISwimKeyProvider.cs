namespace Swim.Host;

/// <summary>
/// Keeps the keys of a node (R18.2), for instance in a file or a vault. A node reads them when it starts. If they change
/// while it runs, it asks the whole cluster to change to them (R18.3), so a change at one member is enough.
/// </summary>
/// <remarks>
/// A node makes one call at a time, and answers other members meanwhile. A rotation waits until the keys are saved.
/// </remarks>
public interface ISwimKeyProvider
{
    /// <summary>Raised, on any thread, when the keys may have changed.</summary>
    event EventHandler? KeysChanged;

    /// <summary>Whether <see cref="SaveKeys"/> is expected to work. Asked at the start, for <see cref="ISwimKeys.UnableToSave"/>.</summary>
    bool CanSaveKeys => true;

    /// <summary>The keys: the first is used to send, all are accepted. If it throws, the node does not start.</summary>
    IReadOnlyList<SwimKey> GetKeys();

    /// <summary>
    /// Keeps the keys that the cluster has now, so that this node can join again after a restart. If it throws, the node
    /// logs that, continues, and tries again later.
    /// </summary>
    /// <param name="keys">The keys, the one that is used to send first.</param>
    void SaveKeys(IReadOnlyList<SwimKey> keys);
}

/// <summary>What a provider found beside the keys when it read them last, as ids of keys.</summary>
internal interface IKeyHistory
{
    const int MaxIds = 256;

    /// <summary>The keys that it has held, the latest last.</summary>
    IReadOnlyList<uint> Former { get; }

    /// <summary>The keys that an operator wants although they were retired.</summary>
    IReadOnlyList<uint> Reinstated { get; }
}
