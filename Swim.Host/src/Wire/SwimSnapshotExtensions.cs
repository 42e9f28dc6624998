namespace Swim.Host;

/// <summary>
/// Extension methods that read from a snapshot the names and tags of members, and which members were removed.
/// </summary>
public static class SwimSnapshotExtensions
{
    /// <summary>
    /// Returns the name and tags of a member, as known at the time of the snapshot. The call is cheap enough
    /// to make for each row of a list.
    /// </summary>
    /// <param name="snapshot">The snapshot, such as that of a <see cref="WatchedEvent"/>.</param>
    /// <param name="member">The identity of the member, which may be the one that took the snapshot.</param>
    /// <returns>
    /// The metadata, or <see cref="MemberMetadata.None"/> if the member is unknown, has published none yet,
    /// or uses a format that this version cannot read.
    /// </returns>
    public static MemberMetadata GetMetadata(this SwimSnapshot<NodeIdentity> snapshot, NodeIdentity member)
    {
        ArgumentNullException.ThrowIfNull(snapshot);

        return snapshot.TryGetMetadata(member, out var content)
            ? MetadataFormat.Decode(content)
            : MemberMetadata.None;
    }

    /// <summary>
    /// Whether a member is Down and an operator has removed it with <see cref="ISwimControl.RemoveMemberAsync"/>. It is false for a member
    /// that left by itself, and for one that has come back since its removal.
    /// </summary>
    /// <param name="snapshot">The snapshot, such as that of a <see cref="WatchedEvent"/>.</param>
    /// <param name="member">The identity of the member.</param>
    public static bool IsRemoved(this SwimSnapshot<NodeIdentity> snapshot, NodeIdentity member)
    {
        ArgumentNullException.ThrowIfNull(snapshot);

        return snapshot.StandingOf(member) == Standing.Removed;
    }

    /// <summary>Returns the metadata of a member without its tags.</summary>
    internal static MetadataSummary SummaryOf(
        this SwimSnapshot<NodeIdentity> snapshot,
        NodeIdentity member
    ) =>
        snapshot.TryGetMetadata(member, out var content)
            ? MetadataFormat.Summarize(content.Span)
            : MetadataSummary.None;
}
