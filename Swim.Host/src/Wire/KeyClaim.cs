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
            writer.WriteNumber(key);
        }
    }

    /// <summary>Reads it. A member whose version of the library does not write it has none.</summary>
    public static KeyClaim Read(ref FieldReader reader)
    {
        if (reader.Rest.Length < KeyRingId.Size + 2)
        {
            return None;
        }

        var head = reader.ReadBytes(KeyRingId.Size + 2);
        var accepted = new List<uint>();

        while (accepted.Count < head[^1] && reader.Rest.Length >= sizeof(uint))
        {
            accepted.Add(reader.ReadNumber<uint>());
        }

        return new KeyClaim(KeyRingId.Read(head), head[^2] == 1, accepted);
    }
}
