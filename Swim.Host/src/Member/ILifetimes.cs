namespace Swim.Host;

/// <summary>The remaining lifetimes of this member's values, which members compare in a handover (R17.4).</summary>
internal interface ILifetimes
{
    /// <summary>Returns the remaining lifetime of a value, or null if this member lacks that version or the value has no lifetime.</summary>
    TimeSpan? RemainingOf(string key, ulong version);

    /// <summary>Shortens the value's remaining lifetime if a peer reports a shorter one.</summary>
    void Shorten(string key, ulong version, TimeSpan remaining);
}
