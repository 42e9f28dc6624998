namespace Swim.Partitioning;

/// <summary>
/// A change of key ownership: the maps before and after it, and the members and keys that it affects.
/// </summary>
/// <remarks>
/// A member that returns at its endpoint with a new identity owns the same keys. It appears in both
/// <see cref="Joined"/> and <see cref="Left"/>, and no key moves.
/// </remarks>
public sealed class OwnershipChange
{
    private const int Gone = -2;

    // For each member before, its place after.
    private readonly int[] _places;

    /// <summary>Compares two maps, such as the current map and one from <see cref="OwnershipMap.Create"/>.</summary>
    /// <param name="before">The map before the change.</param>
    /// <param name="after">The map after the change.</param>
    public OwnershipChange(OwnershipMap before, OwnershipMap after)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(after);
        Before = before;
        After = after;
        Joined = [.. after.Members.Except(before.Members)];
        Left = [.. before.Members.Except(after.Members)];

        var places = after
            .Members.Index()
            .ToDictionary(member => member.Item.EndPoint, member => member.Index);
        _places = [.. before.Members.Select(member => places.GetValueOrDefault(member.EndPoint, Gone))];
    }

    /// <summary>
    /// The ownership map before the change. In <see cref="IOwnership.WatchAsync"/>, it is the
    /// <see cref="After"/> of the previous change that this reader received, even if a slow reader skipped epochs.
    /// </summary>
    public OwnershipMap Before { get; }

    /// <summary>The ownership map after the change.</summary>
    public OwnershipMap After { get; }

    /// <summary>The members that own keys after the change, and did not before.</summary>
    public IReadOnlyList<NodeIdentity> Joined { get; }

    /// <summary>The members that owned keys before the change, and no longer do.</summary>
    public IReadOnlyList<NodeIdentity> Left { get; }

    /// <summary>Returns whether the change gave a key a different owner.</summary>
    /// <param name="key">The key: a string, bytes, a number or a GUID.</param>
    public bool HasMoved(KeyHash key)
    {
        var slot = Slots.Of(key.Value);
        return PlaceBefore(slot) != PlaceAfter(slot);
    }

    /// <summary>
    /// Returns whether the change moved any replica of a key, which means that
    /// <see cref="OwnershipMap.OwnersOf"/> returns different members. Their order does not matter.
    /// </summary>
    /// <remarks>
    /// A member that restarts at its endpoint moves no replica. If a restart loses your data, also check
    /// whether one of the key's owners is in <see cref="Joined"/>.
    /// </remarks>
    /// <param name="key">The key: a string, bytes, a number or a GUID.</param>
    /// <param name="count">The number of replicas, including that of the first owner; at least 1.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count is less than 1.</exception>
    public bool HasMoved(KeyHash key, int count)
    {
        var before = Before.OwnersOf(key, count);
        var after = After.OwnersOf(key, count);
        return before.Count != after.Count || !before.All(owner => after.Any(owner.HasSameAddress));
    }

    /// <summary>The ranges of key hashes whose first owner changed, in ascending order.</summary>
    /// <remarks>
    /// With <see cref="OwnershipStrategy.BoundedRing"/> there are a few long ranges, and with
    /// <see cref="OwnershipStrategy.Rendezvous"/> thousands of short ones.
    /// </remarks>
    public IEnumerable<MovedRange> MovedRanges
    {
        get
        {
            for (var first = 0; first < Slots.Count; )
            {
                var last = EndOfRange(first);

                if (PlaceBefore(first) != PlaceAfter(first))
                {
                    yield return new MovedRange(
                        Slots.Start(first),
                        Slots.End(last),
                        Owner(Before, first),
                        Owner(After, first)
                    );
                }

                first = last + 1;
            }
        }
    }

    // Both owners are the same in all of the range.
    private int EndOfRange(int first)
    {
        var last = first;

        while (
            last + 1 < Slots.Count
            && Number(Before, last + 1) == Number(Before, first)
            && Number(After, last + 1) == Number(After, first)
        )
        {
            last++;
        }

        return last;
    }

    // By the places after: -1 without an owner, which differs from one that is gone.
    private int PlaceBefore(int slot) => Number(Before, slot) is >= 0 and var owner ? _places[owner] : -1;

    private int PlaceAfter(int slot) => Number(After, slot);

    private static int Number(OwnershipMap map, int slot) =>
        map.Members.Count == 0 ? -1 : map.Placement.Owners[slot];

    private static NodeIdentity? Owner(OwnershipMap map, int slot) =>
        Number(map, slot) is >= 0 and var owner ? map.Members[owner] : null;
}
