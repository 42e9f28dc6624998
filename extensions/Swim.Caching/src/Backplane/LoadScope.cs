namespace Swim.Caching;

/// <summary>Marks the code that loads a value, so that a use of the same cache within it is noticed (R21.2).</summary>
internal sealed class LoadScope
{
    private readonly LoadScope? _outer;
    private volatile bool _hasEnded;

    /// <param name="current">The last scope of this async flow. Ended scopes are left out, so that the chain does not grow.</param>
    public LoadScope(LoadScope? current) => _outer = Innermost(current);

    /// <summary>The innermost scope around the given one that has not ended; null if there is none.</summary>
    public static LoadScope? Innermost(LoadScope? scope)
    {
        while (scope is { _hasEnded: true })
        {
            scope = scope._outer;
        }

        return scope;
    }

    public void End() => _hasEnded = true;
}
