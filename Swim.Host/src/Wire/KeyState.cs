using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// How far a member is in changing to the keys of a ring (R18.3). It accepts the new keys at once; it sends with the new one
/// when all others accept it; and it accepts the old ones until all others send with the new one. So no two members are ever
/// without a key that both accept, however late they learn of a change. <c>SwimKeys.tla</c> has the same.
/// </summary>
/// <param name="Ring">The keys that all members are to have.</param>
/// <param name="IsUsed">Whether this member sends with the key of the ring.</param>
/// <param name="Accepted">The keys that this member accepts; the first is the one that it sends with.</param>
internal sealed record KeyState(KeyRing Ring, bool IsUsed, IReadOnlyList<SwimKey> Accepted)
{
    private const int HeadSize = KeyRingId.Size + 2;

    /// <summary>Of a member that has only the keys of its configuration.</summary>
    public static KeyState Configured(IReadOnlyList<SwimKey> keys) =>
        new(new KeyRing(KeyRingId.Configured, keys), true, keys);

    /// <summary>
    /// Whether a member can come to this state. One that takes over another state may never end the rotation, or not be able to
    /// tell what it accepts.
    /// </summary>
    public bool IsPossible =>
        Accepted.Count is > 0 and <= KeyRing.MaxClaimed
        && Accepted.Distinct().Count() == Accepted.Count
        && Ring.Keys.Distinct().Count() == Ring.Keys.Count
        && !Ring.Keys.Except(Accepted).Any()
        && (!IsUsed || Accepted[0].Equals(Ring.Keys[0]));

    /// <summary>
    /// The sending keys of the rings that a later ring has replaced before this member used them. The others may have finished
    /// such a rotation while this member was cut off.
    /// </summary>
    private IReadOnlyList<uint> Skipped { get; init; } = [];

    /// <summary>Whether nothing is left to do.</summary>
    public bool IsDone => IsUsed && Accepted.Count == Ring.Keys.Count;

    /// <summary>What the member tells the others.</summary>
    public KeyClaim Claim => new(Ring.Id, IsUsed, [.. Accepted.Select(key => key.Number)]);

    /// <summary>Whether a member that sends with this key is further in a rotation, and so may have dropped the key that we send with.</summary>
    public bool IsAhead(uint key) => !IsUsed && (key == Ring.Keys[0].Number || Skipped.Contains(key));

    /// <summary>Takes up a later ring: accepts its keys too, and changes nothing else.</summary>
    public KeyState TakeUp(KeyRing ring) =>
        new(ring, false, [.. Accepted, .. ring.Keys.Except(Accepted)])
        {
            Skipped = IsUsed ? [] : [.. Skipped.Union([Ring.Keys[0].Number])],
        };

    /// <summary>The next stage, once all others are as far as this member.</summary>
    public KeyState Advance() =>
        IsUsed
            ? this with
            {
                Accepted = Ring.Keys,
            }
            : new(Ring, true, [Ring.Keys[0], .. Accepted.Where(key => !key.Equals(Ring.Keys[0]))]);

    /// <summary>The bytes for a member that joins, which takes all over. They are sent encrypted.</summary>
    public byte[] ToBytes()
    {
        var bytes = KeyRing.SecretsOf([.. Ring.Keys, .. Accepted], HeadSize);
        Ring.Id.Write(bytes);
        bytes[KeyRingId.Size] = IsUsed ? (byte)1 : (byte)0;
        bytes[KeyRingId.Size + 1] = (byte)Ring.Keys.Count;
        return bytes;
    }

    /// <summary>Reads what <see cref="ToBytes"/> wrote; null if it is something else.</summary>
    public static KeyState? Read(ReadOnlySpan<byte> bytes)
    {
        if (
            bytes.Length < HeadSize
            || (bytes.Length - HeadSize) % SwimKey.Size != 0
            || bytes[KeyRingId.Size] > 1
        )
        {
            return null;
        }

        var (count, all) = (bytes[KeyRingId.Size + 1], (bytes.Length - HeadSize) / SwimKey.Size);

        if (count is < 1 or > Bounds.MaxKeysRead || all <= count || all > count + KeyRing.MaxClaimed)
        {
            return null;
        }

        var keys = KeyRing.KeysOf(bytes[HeadSize..].ToArray());
        var state = new KeyState(
            new KeyRing(KeyRingId.Read(bytes), keys[..count]),
            bytes[KeyRingId.Size] == 1,
            keys[count..]
        );
        return state.IsPossible ? state : null;
    }
}

/// <summary>Names a ring. Of two rings the later one is that whose value stands (R17.2), or members would never agree.</summary>
/// <param name="Time">The version of the shared value that the ring is.</param>
/// <param name="Owner">The fingerprint of the member that said it, which decides between equal times.</param>
internal readonly record struct KeyRingId(ulong Time, ulong Owner) : IComparable<KeyRingId>
{
    public const int Size = 2 * sizeof(ulong);

    private static readonly IdentityOperations<NodeIdentity> Identities = new(NodeIdentityCodec.Instance);

    /// <summary>Of the keys of a configuration, which any ring of a cluster is later than.</summary>
    public static KeyRingId Configured => default;

    /// <summary>The name of the ring that is this value.</summary>
    public static KeyRingId Of(SharedItem<NodeIdentity> item) =>
        new(item.Version, Identities.Fingerprint(item.Owner));

    public int CompareTo(KeyRingId other) => (Time, Owner).CompareTo((other.Time, other.Owner));

    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, Time);
        BinaryPrimitives.WriteUInt64BigEndian(destination[sizeof(ulong)..], Owner);
    }

    public static KeyRingId Read(ReadOnlySpan<byte> source) =>
        new(
            BinaryPrimitives.ReadUInt64BigEndian(source),
            BinaryPrimitives.ReadUInt64BigEndian(source[sizeof(ulong)..])
        );
}
