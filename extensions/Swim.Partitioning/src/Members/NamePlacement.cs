using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Decides which members get their keys by name and which by endpoint. A namesake is another member with the same name. The result depends only on the
/// chosen members, so a member that owns nothing, or whose metadata is late, moves no key.
/// </summary>
internal static class NamePlacement
{
    /// <summary>Returns the members that own keys, each with the name by which it is placed, if any.</summary>
    /// <param name="chosen">The members that the options have chosen.</param>
    /// <param name="snapshot">What this member knows.</param>
    public static ChosenMember[] Apply(ChosenMember[] chosen, SwimSnapshot<NodeIdentity> snapshot)
    {
        return [.. chosen.GroupBy(member => MetadataOf(member).Name).SelectMany(Place).Order()];

        MemberMetadata MetadataOf(ChosenMember member) => snapshot.GetMetadata(member.Identity);

        IEnumerable<ChosenMember> Place(IGrouping<string?, ChosenMember> namesakes)
        {
            var isShared =
                namesakes.Count() > 1 && namesakes.Any(one => MetadataOf(one).Traits?.HasNamesake == true);

            if (namesakes.Key is null || isShared)
            {
                return namesakes;
            }

            // No holder of the name reports another, so the older one has probably crashed. It keeps its keys until it is suspected.
            var holder = namesakes.MinBy(one => (IsSuspect(one.Identity, snapshot), one.Identity.Generation));
            return [holder with { Name = namesakes.Key }];
        }
    }

    private static bool IsSuspect(NodeIdentity member, SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.TryGetMember(member, out var record) && record.Status == MemberStatus.Suspect;
}
