using Swim.Host;

namespace Swim.Caching;

/// <summary>The other instances of a cache, as its member and its topic see them now.</summary>
internal sealed class CacheInstances(IExtensionEffects effects)
{
    /// <summary>The others confirm their removals every second, or every two in a large cluster. Without that for this long, they may have taken this instance for gone.</summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(2.5);

    /// <summary>What the member knows. It must have started.</summary>
    public SwimSnapshot<NodeIdentity> Snapshot => effects.View.Snapshot!;

    /// <summary>Whether the member can exchange direct messages. Otherwise all removals travel as events.</summary>
    public bool HasChannels => effects.View.HasChannels;

    /// <summary>That of the subscription. Without channels it is zero once the member has joined and has the tags of the others.</summary>
    public TimeSpan UnconfirmedTime =>
        HasChannels ? effects.Topic.UnconfirmedTime
        : effects.View.Phase >= MemberPhase.Joined ? TimeSpan.Zero
        : TimeSpan.MaxValue;

    /// <summary>The other members that messages of the topic reach.</summary>
    public IReadOnlyList<NodeIdentity> Receivers => HasChannels ? effects.Topic.Receivers : [];

    /// <summary>The other instances that messages reach. A member that only listens to the topic is none, because it answers no call.</summary>
    public List<NodeIdentity> Others => [.. Receivers.Where(other => HasCache(Snapshot.GetMetadata(other)))];

    public bool HasCache(MemberMetadata member) => member.Tags.ContainsKey(effects.Topic.Name);

    public bool IsOwn(NodeIdentity sender) => sender == Snapshot.Identity;
}
