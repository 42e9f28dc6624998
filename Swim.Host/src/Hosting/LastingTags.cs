using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Makes tags from the services of the host, when the member starts.</summary>
internal delegate IReadOnlyDictionary<string, string> TagSource(IServiceProvider services);

/// <summary>Finds the editor of a member's first tags, or null for none. The member does not start before it has completed.</summary>
internal delegate Task<TagEditor?> FirstTagEditor(CancellationToken cancellationToken);

/// <summary>
/// The tags that the member of a service keeps when the service replaces its tags: those of
/// <see cref="SwimBuilderExtensions.AddTags"/>, those of its <see cref="TagEditor"/>, and that it drains.
/// </summary>
#pragma warning disable CA1001 // A semaphore holds nothing to dispose of, as long as there is no wait handle.
internal sealed class LastingTags(IEnumerable<KeyValuePair<string, string>> lasting, TagEditor? editor = null)
#pragma warning restore CA1001
{
    // Requests are queued inside the lock: one that does not know yet that the member drains comes before the one that says so.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _lasting = LastOfEach(lasting);
    private TagEditor? _editor = editor;

    // Changes take turns, because one that built on a refused change would keep its tags, and each later update would fail.
    private readonly SemaphoreSlim _changing = new(1);

    // The tags that the service gave last. Those of the member may be older, because a request can still be in the queue.
    private Dictionary<string, string>? _given;

    /// <summary>The tags with which the member starts: the given ones, and those that last and are not among them.</summary>
    public Dictionary<string, string> Begin(IReadOnlyDictionary<string, string> tags)
    {
        _given = tags.ToDictionary();
        return With(_given);
    }

    /// <summary>Replaces the tags of the member, but for those that last.</summary>
    public async Task ReplaceAsync(
        SwimNode node,
        IReadOnlyDictionary<string, string> tags,
        CancellationToken cancellationToken
    )
    {
        Require(tags is not null, nameof(tags), "must be set");
        var given = tags!.ToDictionary();
        Dictionary<string, string>? before;
        Task update;

        lock (_lock)
        {
            before = _given;
            _given = given;
            update = node.UpdateTagsAsync(With(given), cancellationToken);
        }

        try
        {
            await update.ConfigureAwait(false);
        }
        catch
        {
            // Tags that were refused must not be part of the next update.
            Interlocked.CompareExchange(ref _given, before, given);
            throw;
        }
    }

    /// <summary>Replaces the editor, and publishes the tags as it leaves them.</summary>
    public Task EditAsync(SwimNode node, TagEditor editor, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _editor = editor;
            return node.UpdateTagsAsync(Current(node), cancellationToken);
        }
    }

    /// <summary>
    /// Sets and deletes tags for an operator. The change becomes part of the given tags, so that a later edit or the draining keeps it.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, string>> ChangeAsync(
        SwimNode node,
        IReadOnlyDictionary<string, string> added,
        IReadOnlyCollection<string> deleted,
        CancellationToken cancellationToken
    )
    {
        Require(added is not null, nameof(added), "must be set");
        RequireNoNull(deleted, nameof(deleted));
        await _changing.WaitAsync(cancellationToken).ConfigureAwait(false);
        Dictionary<string, string>? before = null;
        Dictionary<string, string>? given = null;

        try
        {
            Task<IReadOnlyDictionary<string, string>> change;

            lock (_lock)
            {
                before = _given;
                var kept = Given(node).Where(tag => !deleted.Contains(tag.Key));
                given = LastOfEach(kept.Concat(added!));
                RequireNotOwned(added!.Keys.Concat(deleted), given);

                // An editor may yield to a tag that is added, but the change is applied without it.
                RequireNotOwned(added.Keys, Given(node));
                _given = given;
                change = node.ChangeTagsAsync(added, deleted, cancellationToken);
            }

            return await change.ConfigureAwait(false);
        }
        catch
        {
            Interlocked.CompareExchange(ref _given, before, given);
            throw;
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Says that the member drains, from now on.</summary>
    public Task DrainAsync(SwimNode node, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _lasting[MemberMetadata.DrainingTag] = MemberMetadata.IsTrue;
            _given?.Remove(MemberMetadata.DrainingTag);
            var tags = Current(node);
            tags[MemberMetadata.DrainingTag] = MemberMetadata.IsTrue;
            return node.UpdateTagsAsync(tags, cancellationToken);
        }
    }

    private static Dictionary<string, string> LastOfEach(IEnumerable<KeyValuePair<string, string>> tags) =>
        tags.GroupBy(tag => tag.Key, tag => tag.Value).ToDictionary(same => same.Key, same => same.Last());

    /// <summary>Refuses the tags that last and those that the editor decides, because features at other members rely on them.</summary>
    private void RequireNotOwned(IEnumerable<string> keys, IReadOnlyDictionary<string, string> given)
    {
        var edited = With(given);

        if (keys.FirstOrDefault(IsOwned) is { } owned)
        {
            throw new InvalidOperationException(
                $"The tag '{owned}' is set by the service itself, for a cache, a job, an announced service, its readiness, its shutdown or AddTags, and other members rely on it. Change the service instead. No tag was changed."
            );
        }

        bool IsOwned(string key) =>
            _lasting.ContainsKey(key) || edited.GetValueOrDefault(key) != given.GetValueOrDefault(key);
    }

    private IReadOnlyDictionary<string, string> Given(SwimNode node) =>
        _given ?? node.GetMetadata(node.Identity).Tags;

    private Dictionary<string, string> Current(SwimNode node) => With(Given(node));

    private Dictionary<string, string> With(IReadOnlyDictionary<string, string> tags)
    {
        var all = LastOfEach(_lasting.Concat(tags));
        _editor?.Invoke(all);
        return all;
    }
}
