namespace Ring;

internal sealed record Entry(string Key, string Value, long Version) : IComparable<Entry>
{
    /// <summary>The higher version wins. The value breaks a tie, so that all members choose the same entry.</summary>
    public int CompareTo(Entry? other) =>
        other is null ? 1
        : Version != other.Version ? Version.CompareTo(other.Version)
        : string.CompareOrdinal(Value, other.Value);
}

/// <summary>A member's reply, with the fingerprint of the map that the member had when it replied.</summary>
internal sealed record Answer(ulong Fingerprint, Entry? Entry = null);
