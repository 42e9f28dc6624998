using System.Text;

namespace Swim.Host;

/// <summary>Something that a member told all members (R17.2).</summary>
/// <param name="Name">The name that it was published with.</param>
/// <param name="Payload">What belongs to it.</param>
/// <param name="Publisher">The member that published it.</param>
/// <param name="Time">
/// The Lamport time at which it was published: an event that was published after another was received has a higher one.
/// </param>
/// <param name="Missed">
/// How many events this reader missed since the one before, as it fell behind by more than
/// <see cref="SwimNodeOptions.EventQueueCapacity"/>. An outage after which it may have missed any number counts as one.
/// </param>
public sealed record ClusterEvent(
    string Name,
    ReadOnlyMemory<byte> Payload,
    NodeIdentity Publisher,
    ulong Time,
    int Missed = 0
)
{
    /// <summary>The payload as text, in UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);

    /// <summary>
    /// Whether this is no event, but marks that some may be missing. Only <see cref="SwimNode.SubscribeWithGapsAsync"/> gives such.
    /// </summary>
    public bool IsGap => Name.Length == 0;
}
