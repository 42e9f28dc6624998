namespace Swim.Partitioning;

/// <summary>
/// An immutable assignment of keys to members, for one set of members. Keep it to make several decisions
/// against the same membership.
/// </summary>
public sealed class OwnershipMap
{
    private readonly ChosenMember[] _chosen;
    private readonly NodeIdentity[] _members;
    private readonly int _self;

    internal OwnershipMap(
        long epoch,
        ulong fingerprint,
        ChosenMember[] members,
        int self,
        Placement placement
    )
    {
        _chosen = members;
        _members = Array.ConvertAll(members, member => member.Identity);
        _self = self;
        Epoch = epoch;
        Fingerprint = fingerprint;
        Placement = placement;
    }

    /// <summary>Before anything is known of the cluster: no member owns a key.</summary>
    internal static OwnershipMap Empty { get; } = new(0, 0, [], -1, RendezvousPlacement.Create([]));

    /// <summary>
    /// The local version of the map, which starts at 1 and increases with each change of the owners. It is 0
    /// while the member is joining, and 1 for a map that <see cref="Create"/> returns.
    /// </summary>
    /// <remarks>
    /// Other members count differently, so use <see cref="Fingerprint"/> to compare maps across members.
    /// </remarks>
    public long Epoch { get; }

    /// <summary>
    /// A hash of the map, which is equal on two members exactly if they agree on the owner of every key.
    /// </summary>
    /// <remarks>
    /// Send it with a request, so that the receiver can reject a request that was routed with a different
    /// map.
    /// </remarks>
    public ulong Fingerprint { get; }

    /// <summary>The members that own keys, sorted by endpoint.</summary>
    public IReadOnlyList<NodeIdentity> Members => _members;

    /// <summary>
    /// The name, weight and zone of each member, in the order of <see cref="Members"/>. Pass an edited copy
    /// to <see cref="Create"/> to see who would own the keys after a change.
    /// </summary>
    public IReadOnlyList<OwnershipMember> MemberDetails =>
        field ??= [
            .. _chosen.Select(member => new OwnershipMember(member.Identity)
            {
                Name = member.Name,
                Weight = member.Weight,
                Zone = member.Zone,
            }),
        ];

    internal Placement Placement { get; }

    /// <summary>
    /// Creates a map from members of your choice, for example to keep the keys of an absent member in
    /// place, to plan a move, or in a test.
    /// </summary>
    /// <remarks>
    /// The map has the same owners and the same <see cref="Fingerprint"/> as that of a cluster with these
    /// members and options. It takes 4 MiB of memory and tens of milliseconds or more to create, so keep it.
    /// </remarks>
    /// <param name="members">The members, in any order. Each needs its own endpoint, and its own name if it has one.</param>
    /// <param name="options">
    /// The options of the ownership; null for the defaults. <see cref="OwnershipOptions.Filter"/> and the
    /// names of tags have no effect, because <paramref name="members"/> already has the weights and zones.
    /// </param>
    /// <param name="localMember">The member for which <see cref="IsMine"/> answers; null for none.</param>
    /// <exception cref="ArgumentException">
    /// An option or a member's property is out of bounds, two members have the same endpoint or name, or
    /// there are more than 65,535 members.
    /// </exception>
    public static OwnershipMap Create(
        IEnumerable<OwnershipMember> members,
        OwnershipOptions? options = null,
        NodeIdentity? localMember = null
    )
    {
        ArgumentNullException.ThrowIfNull(members);
        var own = (options ?? new OwnershipOptions()).Checked();
        return new MapMaker(own).Next(Empty, GivenMembers.Choose(members, own.PlaceBy), localMember)!;
    }

    /// <summary>Returns the member that owns a key, or null if there is none.</summary>
    /// <param name="key">The key: a string, bytes, a number or a GUID.</param>
    /// <returns>
    /// The identity of the owner, or null if no member owns keys or the local member is still joining.
    /// </returns>
    public NodeIdentity? OwnerOf(KeyHash key) =>
        _members.Length == 0 ? null : _members[Placement.Owners[Slots.Of(key.Value)]];

    /// <summary>
    /// Returns several distinct members for a key, for example a primary and two replicas. The first one is
    /// the key's owner.
    /// </summary>
    /// <remarks>
    /// With a zone tag, each further member comes from a zone that has the fewest so far. When one of the
    /// members goes, the others stay in the list. With <see cref="OwnershipStrategy.Rendezvous"/>, the cost
    /// grows with the number of members.
    /// </remarks>
    /// <param name="key">The key: a string, bytes, a number or a GUID.</param>
    /// <param name="count">The number of members to return, at least 1.</param>
    /// <returns>The requested number of members, or all members that own keys if there are fewer.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The count is less than 1.</exception>
    public IReadOnlyList<NodeIdentity> OwnersOf(KeyHash key, int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        return Array.ConvertAll(Placement.OwnersOf(Slots.Of(key.Value), count), owner => _members[owner]);
    }

    /// <summary>Returns whether the local member owns a key.</summary>
    /// <param name="key">The key: a string, bytes, a number or a GUID.</param>
    public bool IsMine(KeyHash key) => _self >= 0 && Placement.Owners[Slots.Of(key.Value)] == _self;
}
