using Swim.Host;

namespace Swim.TestKit;

/// <summary>
/// The wait that a test on real sockets needs before it relies on what members know of each other. A member lists another before the other's metadata
/// has arrived, and the metadata has its name, its tags, its topics and its jobs. On a busy machine, that can take seconds.
/// </summary>
internal static class Acquaintance
{
    /// <summary>Waits until each member lists all others, and has the metadata that they have now.</summary>
    /// <param name="members">The members, which may also have further peers.</param>
    /// <param name="having">What the metadata of each must show first, if a member publishes it some time after its start.</param>
    public static Task WaitAsync(IEnumerable<ISwimCluster> members, Func<MemberMetadata, bool>? having = null)
    {
        ISwimCluster[] all = [.. members];
        return Deadline.UntilAsync(() => !Gaps().Any(), () => string.Join("; ", Gaps().Take(5)));

        IEnumerable<string> Gaps()
        {
            var snapshots = Array.ConvertAll(all, member => member.Snapshot);
            return from viewer in snapshots
                from other in snapshots
                where !Knows(viewer, other) || having?.Invoke(viewer.GetMetadata(other.Identity)) == false
                select $"{viewer.Identity} has the metadata of {other.Identity}";
        }
    }

    private static bool Knows(SwimSnapshot<NodeIdentity> viewer, SwimSnapshot<NodeIdentity> other)
    {
        viewer.TryGetMetadata(other.Identity, out var known);
        other.TryGetMetadata(other.Identity, out var published);
        return (viewer == other || viewer.Members.Any(member => member.Identity == other.Identity))
            && known.Span.SequenceEqual(published.Span);
    }
}
