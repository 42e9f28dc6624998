using Swim.Host;

namespace Swim.Caching;

/// <summary>The other instances of a cache, as its member and its topic see them now.</summary>
internal sealed class CacheInstances(IExtensionEffects effects)
{
    /// <summary>
    /// After this long without confirmations, the other instances may have declared this instance gone. They normally confirm their removals every second, or
    /// every two seconds in a large cluster.
    /// </summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(2.5);

    /// <summary>The member's current snapshot. The member must have started.</summary>
    public SwimSnapshot<NodeIdentity> Snapshot => effects.View.Snapshot!;

    /// <summary>How long the topic's subscription has been without confirmation that all messages have arrived.</summary>
    public TimeSpan UnconfirmedTime => effects.Topic.UnconfirmedTime;

    /// <summary>The other members that messages of the topic reach.</summary>
    public IReadOnlyList<NodeIdentity> Receivers => effects.Topic.Receivers;

    /// <summary>The other instances that messages reach. A member that only listens to the topic is left out, because it answers no call.</summary>
    public List<NodeIdentity> Others => [.. Receivers.Where(other => HasCache(Snapshot.GetMetadata(other)))];

    private bool HasCache(MemberMetadata member) => member.Tags.ContainsKey(effects.Topic.Name);

    public bool IsOwn(NodeIdentity sender) => sender == Snapshot.Identity;
}
