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
/// What Microsoft's cache is doing when it writes to one of its levels. It passes them only a key, so this travels in the async flow. The
/// levels then know whether the value was removed since it was read, and drop it.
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
    /// The operation of this async flow. A method that is not async changes it for its caller too, which is how a factory tells the code that
    /// stores its result.
    /// </summary>
    public static CacheOperation? Current
    {
        get => Flow.Value;
        set
        {
            // The async method that is running restores the suppression for its caller.
            if (ExecutionContext.IsFlowSuppressed())
            {
                ExecutionContext.RestoreFlow();
            }

            Flow.Value = value;
        }
    }

    public ValueSource Source => source;

    /// <summary>They are copied, because the caller may change its list while the value is still being written.</summary>
    public string[] Tags { get; } = tags is null ? [] : [.. tags];

    /// <summary>What it has stored in the memory, if anything.</summary>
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
