using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <summary>
/// Watches one key or prefix of the shared state for one reader. The watch remembers which version of each key it has reported. So a reader that starts or has
/// fallen behind needs no queue: the watch compares those versions with the current state.
/// </summary>
internal sealed class StateWatch(string text, bool isPrefix, Func<SwimSnapshot<NodeIdentity>> readSnapshot)
{
    /// <summary>Limits the changes that are queued for one reader.</summary>
    public const int Capacity = 32;

    /// <summary>
    /// Limits the remembered keys whose changes were lost, so that a stalled reader uses bounded memory. Beyond the limit, the whole state is compared.
    /// </summary>
    public const int MaxLostKeys = 1024;

    private readonly Dictionary<string, (ulong Version, ulong Writer)> _reported = new(
        StringComparer.Ordinal
    );

    private readonly Lock _lostLock = new();

    // The keys whose changes were lost since the last comparison; null if any key may differ.
    private HashSet<string>? _lost;

    public static bool IsReserved(string key) =>
        key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal);

    /// <summary>Validates the key or the prefix, and returns a factory that creates a watch for each enumeration.</summary>
    public static Func<StateWatch> Of(ISwimCluster cluster, string text, bool isPrefix)
    {
        if (!isPrefix || text != "")
        {
            Bounds.RequireOwnName(text, isPrefix ? "prefix" : "key");
        }

        return () => new StateWatch(text, isPrefix, () => cluster.Snapshot);
    }

    /// <param name="changes">The feed of the states that are new at the member. A state appears there after the snapshot has it.</param>
    public static async IAsyncEnumerable<SwimSharedValue> ReadAsync(
        Func<StateWatch> create,
        Feed<SharedItem<NodeIdentity>> changes,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var watch = create();
        using var reader = watch.Subscribe(changes);

        for (var news = watch.CatchUp(reader); ; news = watch.ReadNext(reader))
        {
            foreach (var value in news)
            {
                stop.ThrowIfCancellationRequested();
                yield return value;
            }

            // A comparison refers to the whole state of its time, which an idle watch must not keep in memory.
            news = [];

            if (!await reader.WaitAsync(stop).ConfigureAwait(false))
            {
                yield break;
            }
        }
    }

    public Feed<SharedItem<NodeIdentity>>.Reader Subscribe(Feed<SharedItem<NodeIdentity>> changes) =>
        changes.Add(text, isPrefix, NoteLost);

    /// <summary>Returns all changes that the reader has missed. The first call returns the current values.</summary>
    public IEnumerable<SwimSharedValue> CatchUp(Feed<SharedItem<NodeIdentity>>.Reader reader)
    {
        // No change is queued during this call, so the state includes all skipped changes, and no later change is older than the state.
        var (lost, data) = reader.SkipAll(() => (DrainLostKeys(), Data));
        return Compare(data, lost);
    }

    /// <summary>Dequeues the next change, and returns the values to report. The previous result must have been read to its end.</summary>
    public IEnumerable<SwimSharedValue> ReadNext(Feed<SharedItem<NodeIdentity>>.Reader reader)
    {
        var (next, missed) = reader.Take(skipsAllAfterLoss: true);
        return next is null || missed > 0 ? CatchUp(reader) : Report(next.Key, next);
    }

    private SharedData<NodeIdentity> Data => readSnapshot().Data;

    private void NoteLost(SharedItem<NodeIdentity> state)
    {
        using var scope = _lostLock.EnterScope();
        _lost?.Add(state.Key);
        _lost = _lost?.Count > MaxLostKeys ? null : _lost;
    }

    private HashSet<string>? DrainLostKeys()
    {
        using var scope = _lostLock.EnterScope();
        (var lost, _lost) = (_lost, new(StringComparer.Ordinal));
        return lost;
    }

    /// <param name="lost">The only keys that may differ; null if any key may differ.</param>
    private IEnumerable<SwimSharedValue> Compare(SharedData<NodeIdentity> data, IEnumerable<string>? lost)
    {
        // The state forgets a removal after a while, so a reported key may be missing there.
        var keys = (lost ?? KeysIn(data).Union(_reported.Keys)).Order(StringComparer.Ordinal).ToList();
        return keys.SelectMany(key =>
            Report(key, data.Find(new(SharedItemKind.State, key, default, 0, 0, default)))
        );
    }

    private IEnumerable<string> KeysIn(SharedData<NodeIdentity> data) =>
        isPrefix
            ? data
                .Items.Where(item => item.Kind == SharedItemKind.State)
                .Select(state => state.Key)
                .Where(key => key.StartsWith(text, StringComparison.Ordinal) && !IsReserved(key))
            : [text];

    /// <summary>
    /// Returns the change to report for a key, or nothing if the reader already knows it. Only the generation of the value's owner is compared, because the
    /// stages of a lifetime change the rest of the owner.
    /// </summary>
    private SwimSharedValue[] Report(string key, SharedItem<NodeIdentity>? state)
    {
        if (state is null || StateMark.IsRemoval(state))
        {
            return _reported.Remove(key) ? [new(key, default, HasValue: false)] : [];
        }

        var stamp = (state.Version, state.Owner.Generation);
        var isKnown = _reported.TryGetValue(key, out var known) && known == stamp;
        _reported[key] = stamp;
        return isKnown ? [] : [new(key, state.Content, HasValue: true)];
    }
}
