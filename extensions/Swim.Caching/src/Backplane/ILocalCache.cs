namespace Swim.Caching;

/// <summary>Why the memory of a cache was cleared. The names are values of a metric's attribute.</summary>
internal enum ClearReason
{
    /// <summary>Removals of another instance are missing.</summary>
    Gap,

    /// <summary>Another instance has gone without a farewell, so its last removals may be missing.</summary>
    Vanished,

    /// <summary>The other instances have not confirmed their removals for <see cref="ClusterCacheOptions.MaxStaleTime"/>.</summary>
    Unconfirmed,

    /// <summary>A period in which removals may have been missed has ended.</summary>
    Recovered,

    /// <summary>A member has asked for a clearing, or has sent a message that cannot be read.</summary>
    Requested,
}

/// <summary>
/// The memory of a cache at this instance, as its <see cref="Backplane"/> sees it. Nothing here is sent to other instances. Its methods are
/// called one at a time, and must not block.
/// </summary>
internal interface ILocalCache
{
    /// <summary>Completes when the work that earlier calls of <see cref="Apply"/> have left running is done. It never fails.</summary>
    Task Applied => Task.CompletedTask;

    /// <summary>
    /// Whether <see cref="Expire"/> suffices for a key whose removal may have been missed. It does not suffice with a second level (a distributed cache),
    /// whose repair and whose tags need a clearing (R21.6). Any thread may read this property.
    /// </summary>
    bool ExpiresByKey => false;

    /// <summary>Is called when the host starts, so that a mistake in the cache's options fails the start.</summary>
    void Start() { }

    /// <summary>Applies a removal of another instance, which is never of the kind <see cref="RemovalKind.All"/>.</summary>
    void Apply(in Removal removal);

    /// <summary>Removes a key from the memory, because a removal of it may have been missed.</summary>
    void Expire(string key) => Apply(Removal.OfKey(key));

    /// <summary>Removes all entries from the memory. Returns false if it is known that there were none.</summary>
    bool Clear(ClearReason reason);

    /// <summary>Tells the cache that all removals older than <paramref name="age"/> have been applied.</summary>
    void Confirmed(TimeSpan age) { }
}
