namespace Swim.Host;

/// <summary>The addresses to which the seeds of a member resolve. A change creates a new object.</summary>
/// <param name="Present">The result of the latest lookup, without the member itself.</param>
/// <param name="First">The result of the first complete lookup; null until a lookup has completed.</param>
internal sealed record KnownSeeds(NodeIdentity[] Present, HashSet<NodeIdentity>? First)
{
    public static readonly KnownSeeds None = new([], null);

    /// <summary>
    /// R22.8: returns the seeds at which an instance may be running that the member has never met. An address that has been a seed from the start may be
    /// unused, so such addresses count only for a strict member, and only if they leave that member without a majority (R25.4).
    /// </summary>
    public NodeIdentity[] FindUnmet(SwimSnapshot<NodeIdentity> snapshot, bool isStrict)
    {
        var unmet = Array.FindAll(Present, seed =>
            !snapshot.TryGetMember(seed, out _) && !MemberRemovals.IsRemovedAt(snapshot, seed)
        );
        return isStrict && unmet.Length > snapshot.Members.Count
            ? unmet
            : Array.FindAll(unmet, seed => First?.Contains(seed) == false);
    }
}
