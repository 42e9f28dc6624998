using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>What a member says of its keys in its metadata (R18.3), so that others know whether they can continue.</summary>
/// <param name="Ring">The ring that it took up last.</param>
/// <param name="IsUsed">Whether it sends with the key of that ring.</param>
/// <param name="Accepted">The ids of the keys that it accepts; the first is the one that it sends with.</param>
internal sealed record KeyClaim(KeyRingId Ring, bool IsUsed, IReadOnlyList<uint> Accepted)
{
    /// <summary>How many bytes it has at most.</summary>
    public const int MaxSize = KeyRingId.Size + 2 + KeyRing.MaxClaimed * sizeof(uint);

    /// <summary>Of a member without keys.</summary>
    public static KeyClaim None { get; } = new(KeyRingId.Configured, true, []);

    /// <summary>Whether the two say the same.</summary>
    public bool Equals(KeyClaim? other) =>
        other is not null
        && Ring == other.Ring
        && IsUsed == other.IsUsed
        && Accepted.SequenceEqual(other.Accepted);

    public override int GetHashCode() => HashCode.Combine(Ring, IsUsed, Accepted.Count);

    /// <summary>Whether a member that says this got as far as one that says the other.</summary>
    public bool IsAsFarAs(KeyClaim other) => Ring == other.Ring && (IsUsed || !other.IsUsed);

    public void Write(ContentWriter writer)
    {
        Span<byte> ring = stackalloc byte[KeyRingId.Size];
        Ring.Write(ring);
        writer.Write(ring);
        writer.Write([IsUsed ? (byte)1 : (byte)0, (byte)Accepted.Count]);

        foreach (var key in Accepted)
        {
            writer.WriteUInt32(key);
        }
    }

    /// <summary>Reads it. A member whose version of the library does not write it has none.</summary>
    public static KeyClaim Read(ref ContentReader reader)
    {
        if (!reader.TryRead(KeyRingId.Size + 2, out var head))
        {
            return None;
        }

        var accepted = new List<uint>();

        while (accepted.Count < head[^1] && reader.TryRead(sizeof(uint), out var key))
        {
            accepted.Add(BinaryPrimitives.ReadUInt32LittleEndian(key));
        }

        return new KeyClaim(KeyRingId.Read(head), head[^2] == 1, accepted);
    }
}
