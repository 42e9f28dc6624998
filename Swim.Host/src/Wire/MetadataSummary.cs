namespace Swim.Host;

/// <summary>
/// The metadata of a member without its tags. Decoded tags take five times the memory of their bytes, and a <see cref="MemberMetadata"/> stays cached once it
/// was read. So the host reads this summary instead wherever it looks at every member.
/// </summary>
internal readonly record struct MetadataSummary(
    Guid InstanceId,
    string? Name,
    KeyClaim Keys,
    ReadOnlyMemory<byte> PublicKey,
    MemberTraits? Traits
)
{
    /// <summary>The summary of metadata that is unknown or unreadable.</summary>
    public static MetadataSummary None { get; } = new(Guid.Empty, null, KeyClaim.None, default, null);
}
