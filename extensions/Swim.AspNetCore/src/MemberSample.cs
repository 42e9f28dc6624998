namespace Swim.AspNetCore;

/// <summary>Chooses whom to ask in a cluster that is too large to ask all.</summary>
internal static class MemberSample
{
    /// <summary>Returns up to <paramref name="max"/> of the other active members, evenly spaced in the order of their addresses.</summary>
    public static IEnumerable<NodeIdentity> Of(SwimSnapshot<NodeIdentity> snapshot, int max)
    {
        var others = snapshot.Members.Select(record => record.Identity).Order().ToList();
        var count = Math.Min(max, others.Count);
        return Enumerable.Range(0, count).Select(index => others[index * others.Count / count]);
    }
}
