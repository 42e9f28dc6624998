using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Swim.Host;

/// <summary>
/// The objects that an observable instrument reports, such as the jobs or the caches of all members in a process. They are read only when metrics
/// are collected, so a request pays for no listener. Any thread may use it.
/// </summary>
internal sealed class ObservedSet<T>
{
    private readonly ConcurrentDictionary<MemberTags, T> _objects = [];

    public void Add(MemberTags tags, T observed) => _objects[tags] = observed;

    public void Remove(MemberTags tags) => _objects.TryRemove(tags, out _);

    /// <summary>Returns the callback of an instrument, which has one measurement for each object.</summary>
    public Func<IEnumerable<Measurement<TValue>>> Measure<TValue>(Func<T, TValue> read)
        where TValue : struct =>
        () => _objects.Select(one => new Measurement<TValue>(read(one.Value), one.Key.All));
}
