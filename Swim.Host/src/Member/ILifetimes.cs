namespace Swim.Host;

/// <summary>The remaining lifetimes of this member's values, which members compare in a handover (R17.4).</summary>
internal interface ILifetimes
{
    /// <summary>Returns null if this version is not here, or has no lifetime.</summary>
    TimeSpan? RemainingOf(string key, ulong version);

    /// <summary>Takes over the count of another member, if that is further on.</summary>
    void Shorten(string key, ulong version, TimeSpan remaining);
}
