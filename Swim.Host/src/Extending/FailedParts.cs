using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>R20.16: the parts of a member that an exception has ended, for its health check. Any thread may use it.</summary>
internal sealed class FailedParts
{
    private readonly ConcurrentDictionary<string, Exception> _failures = [];

    /// <summary>The names of the parts with their exceptions, in the order of the names.</summary>
    public KeyValuePair<string, Exception>[] All =>
        [.. _failures.ToArray().OrderBy(failure => failure.Key, StringComparer.Ordinal)];

    /// <summary>Records that a part has failed. Its first exception is kept, because later exceptions usually follow from the first.</summary>
    public void Add(string part, Exception exception) => _failures.TryAdd(part, exception);

    /// <summary>Forgets the failure of a part that has restarted, as a job does when the application calls it again.</summary>
    public void Remove(string part) => _failures.TryRemove(part, out _);
}
