using System.Collections.ObjectModel;

namespace Swim.Host;

/// <summary>
/// The name, tags and capabilities that a member publishes about itself to all other members.
/// </summary>
public sealed class MemberMetadata
{
    /// <summary>
    /// The key of the tag <c>draining</c>. With the value <c>true</c>, it announces that the member will stop
    /// soon and wants no new work.
    /// </summary>
    /// <remarks>
    /// A member that <c>AddSwim</c> registered sets the tag itself at shutdown; see
    /// <see cref="SwimOptions.DrainTime"/>.
    /// </remarks>
    public const string DrainingTag = "draining";

    /// <summary>The value of a tag that says that something holds.</summary>
    internal const string IsTrue = "true";

    internal MemberMetadata() { }

    /// <summary>
    /// Empty metadata, without a name or tags. It is returned for a member whose metadata is unknown or
    /// unreadable.
    /// </summary>
    public static MemberMetadata None { get; } = new();

    /// <summary>The name of the member, such as <c>web-1</c>; null if it has none. Several members may share one.</summary>
    public string? Name { get; internal init; }

    /// <summary>
    /// The member's tags: key-value pairs such as <c>zone</c> = <c>eu-1</c>. Keys are case-sensitive.
    /// </summary>
    public IReadOnlyDictionary<string, string> Tags { get; internal init; } =
        ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// Whether the member has announced, with the <see cref="DrainingTag"/>, that it will stop soon and wants
    /// no new work.
    /// </summary>
    public bool IsDraining => Tags.GetValueOrDefault(DrainingTag) == IsTrue;

    /// <summary>
    /// A random identifier that the member generates at startup. It changes with a restart, but not when a
    /// running member renews its identity. It is empty for a member that publishes no metadata.
    /// </summary>
    public Guid InstanceId { get; internal init; }

    /// <summary>
    /// The application protocols that the member supports: the names that it passed to
    /// <see cref="ISwimMessenger.AddCapability"/>, and <c>swim:channels</c> if it subscribes or publishes
    /// with <see cref="ISwimMessenger"/>.
    /// </summary>
    public IReadOnlySet<string> Capabilities => Offer.Capabilities;

    /// <summary>What the member speaks, receives and publishes (R20.1).</summary>
    internal MemberOffer Offer { get; init; } = MemberOffer.None;

    /// <summary>Which keys the member has (R18.3).</summary>
    internal KeyClaim Keys { get; init; } = KeyClaim.None;

    /// <summary>With which the member signs its incarnations (R18.5); empty if it does not.</summary>
    internal ReadOnlyMemory<byte> PublicKey { get; init; }

    /// <summary>Null if the metadata is missing, or leaves no room for the traits.</summary>
    internal MemberTraits? Traits { get; init; }
}
