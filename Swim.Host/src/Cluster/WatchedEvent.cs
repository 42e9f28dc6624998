namespace Swim.Host;

/// <summary>
/// An item of <see cref="SwimNode.WatchAsync"/>: a membership event or a resynchronization, with a snapshot
/// of the cluster.
/// </summary>
/// <param name="Event">
/// The membership event, or null for a resynchronization. A resynchronization is the first item, and also
/// replaces events that a slow reader missed. The reader must then rebuild its view from
/// <paramref name="Snapshot"/>.
/// </param>
/// <param name="Snapshot">
/// The local member's view of the cluster after the change. The events that one packet causes share a
/// snapshot.
/// </param>
public readonly record struct WatchedEvent(
    SwimEvent<NodeIdentity>? Event,
    SwimSnapshot<NodeIdentity> Snapshot
)
{
    /// <summary>
    /// Whether the item has no event, so that the reader must rebuild its view from <see cref="Snapshot"/>.
    /// This is true for the first item, and after the reader has missed events.
    /// </summary>
    public bool IsResynchronize => Event is null;
}
