namespace Swim.Caching;

/// <summary>Where the value of a <see cref="CacheOperation"/> comes from.</summary>
internal enum ValueSource
{
    /// <summary>The caller's factory.</summary>
    Factory,

    SecondLevel,

    /// <summary>The caller of <c>SetAsync</c>.</summary>
    Caller,

    /// <summary>There is no value: the operation applies another instance's removal of a tag.</summary>
    None,
}

/// <summary>
/// What Microsoft's cache is doing when it writes to one of its levels. The cache passes only a key to the levels, so this object travels in the async flow.
/// A level can then tell whether the value was removed since it was read, and drop the value.
/// </summary>
/// <param name="removals">The removals of the cache.</param>
/// <param name="source">Where the value comes from.</param>
internal sealed class CacheOperation(
    RemovalClock removals,
    ValueSource source,
    string key,
    IEnumerable<string>? tags
)
{
    private static readonly AsyncLocal<CacheOperation?> Flow = new();

    private readonly long _began = removals.Now;

    /// <summary>
    /// The operation of this async flow. If a method that is not async sets it, the method's caller sees the value too. That is how a factory informs the
    /// code that stores its result.
    /// </summary>
    public static CacheOperation? Current
    {
        get => Flow.Value;
        set
        {
            // A suppressed flow would lose the value. The running async method restores the suppression for its caller.
            if (ExecutionContext.IsFlowSuppressed())
            {
                ExecutionContext.RestoreFlow();
            }

            Flow.Value = value;
        }
    }

    public ValueSource Source => source;

    /// <summary>A copy of the tags, because the caller may change its list while the value is still being written.</summary>
    public string[] Tags { get; } = tags is null ? [] : [.. tags];

    /// <summary>The value that the operation has stored in the memory, if any.</summary>
    public object? Stored { get; set; }

    public bool IsOutdated =>
        source == ValueSource.SecondLevel
            ? removals.WasCopyRemovedSince(_began, key)
            : removals.WasRemovedSince(_began, key, Tags);

    /// <summary>The operation of this flow, if it is about this key.</summary>
    public static CacheOperation? For(string key) =>
        Current is { } current && current.Is(key) ? current : null;

    private bool Is(string other) => key == other;
}
