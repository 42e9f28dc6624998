namespace Swim.Caching;

/// <summary>What a removal applies to. The numbers are those of the message format.</summary>
internal enum RemovalKind : byte
{
    /// <summary>The entry of a key, because its value has changed.</summary>
    Key = 0,

    /// <summary>The entries that have a tag.</summary>
    Tag = 1,

    /// <summary>Only the in-memory copy of a key, because the second level (the distributed cache) has briefly held an old value (R21.6).</summary>
    Copy = 2,

    /// <summary>All entries, because the sender could not send its removals one by one.</summary>
    All = 3,
}

/// <summary>Something that one instance removes from its cache, and that all others must remove from their memory.</summary>
/// <param name="Kind">What the removal applies to.</param>
/// <param name="Name">The key or the tag.</param>
/// <param name="Detail">At most 65,535 bytes that only the cache reads.</param>
internal readonly record struct Removal(RemovalKind Kind, string Name, ReadOnlyMemory<byte> Detail = default)
{
    public static Removal All { get; } = new(RemovalKind.All, "");

    public static Removal OfKey(string key) => new(RemovalKind.Key, key);

    public static Removal OfTag(string tag) => new(RemovalKind.Tag, tag);

    public static Removal OfCopy(string key) => new(RemovalKind.Copy, key);
}
