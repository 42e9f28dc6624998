namespace Swim.Host;

/// <summary>The tag by which the instances of one service recognize each other in a shared cluster.</summary>
internal static class ServiceTag
{
    public const string Key = "instance-of";

    /// <summary>Whether the metadata of a process is known, and so its tags.</summary>
    public static bool HasMetadataOf(this SwimSnapshot<NodeIdentity> snapshot, NodeIdentity process) =>
        snapshot.SummaryOf(process).InstanceId != Guid.Empty;

    /// <summary>Whether the metadata of any active member is unknown.</summary>
    public static bool LacksAnyMetadata(this SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.Members.Any(member => !snapshot.HasMetadataOf(member.Identity));

    /// <summary>Whether a process has the same value of the tag as the member that took the snapshot, or both lack it.</summary>
    public static bool IsOfOwnService(this SwimSnapshot<NodeIdentity> snapshot, NodeIdentity process) =>
        snapshot.GetMetadata(process).Tags.GetValueOrDefault(Key)
        == snapshot.GetMetadata(snapshot.Identity).Tags.GetValueOrDefault(Key);
}
