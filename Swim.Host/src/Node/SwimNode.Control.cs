using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>The everyday operations of an operator.</content>
public sealed partial class SwimNode : ISwimControl
{
    private static readonly TimeSpan DefaultJoinTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="ISwimControl.ChangeTagsAsync"/>
    public async Task<IReadOnlyDictionary<string, string>> ChangeTagsAsync(
        IReadOnlyDictionary<string, string> added,
        IReadOnlyCollection<string> deleted,
        CancellationToken cancellationToken = default
    )
    {
        Require(added is not null, nameof(added), "must be set");
        RequireNoNull(deleted, nameof(deleted));

        // The caller may change its collections while the loop is busy.
        var tags = new Dictionary<string, string>(added!, StringComparer.Ordinal);
        var keys = deleted.ToArray();

        foreach (var key in tags.Keys.Concat(keys))
        {
            RequireOwnName(key, "The key of a tag");
        }

        if (Array.Find(keys, tags.ContainsKey) is { } both)
        {
            throw new ArgumentException($"The tag '{both}' cannot be both set and deleted.", nameof(deleted));
        }

        RequireSharedItems("have tags");
        return await _loop
            .InvokeAsync(() => Member.Metadata.ChangeTags(tags, keys), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<JoinResult>> JoinAsync(
        IReadOnlyList<SeedAddress> seeds,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        RequireNoNull(seeds, nameof(seeds));
        Require(
            seeds.Count is >= 1 and <= JoinRequests.MaxSeeds,
            nameof(seeds),
            $"must have from 1 to {JoinRequests.MaxSeeds} entries"
        );
        var limit = timeout ?? DefaultJoinTimeout;
        RequireDuration(limit, nameof(timeout));

        var asked = seeds.ToArray();
        var ended = new TaskCompletionSource<IReadOnlyList<JoinResult>>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        await _loop
            .InvokeAsync(
                () => _parts.JoinRequests.Begin(asked, limit, results => Pool.Complete(ended, results)),
                cancellationToken
            )
            .ConfigureAwait(false);
        return await NoteWait(ended.Task.WaitAsync(cancellationToken), "a join").ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<NodeIdentity> RemoveMemberAsync(
        string member,
        CancellationToken cancellationToken = default
    )
    {
        Require(
            !string.IsNullOrWhiteSpace(member),
            nameof(member),
            "must be the name or the address of a member"
        );
        RequireSharedItems("be removed");

        NodeIdentity removed = default;
        await WriteStateAsync(() => removed = _parts.Removed.Remove(member), cancellationToken)
            .ConfigureAwait(false);
        return removed;
    }

    /// <inheritdoc cref="RemovedMembers.RemoveReported"/>
    internal async Task<NodeIdentity> RemoveReportedAsync(
        MemberRecord<NodeIdentity> record,
        CancellationToken cancellationToken
    )
    {
        await WriteStateAsync(() => _parts.Removed.RemoveReported(record), cancellationToken)
            .ConfigureAwait(false);
        return record.Identity;
    }

    private void RequireSharedItems(string purpose)
    {
        if (Member.Options.WireProtocol?.HasSharedItems == false)
        {
            throw new NotSupportedException(
                $"Members that speak the protocol of foca cannot {purpose}, because it has no packets for that."
            );
        }
    }
}
