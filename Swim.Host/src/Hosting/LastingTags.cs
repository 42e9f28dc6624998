using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Makes tags from the services of the host, when the member starts.</summary>
internal delegate IReadOnlyDictionary<string, string> TagSource(IServiceProvider services);

/// <summary>
/// The tags that the member of a service keeps when the service replaces its tags: those of
/// <see cref="SwimBuilderExtensions.AddTags"/>, and that it drains.
/// </summary>
internal sealed class LastingTags(IEnumerable<KeyValuePair<string, string>> lasting)
{
    // Requests are queued inside the lock: one that does not know yet that the member drains comes before the one that says so.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _lasting = LastOfEach(lasting);

    /// <summary>The given tags, and those that last and are not among them.</summary>
    public Dictionary<string, string> With(IReadOnlyDictionary<string, string> tags) =>
        LastOfEach(_lasting.Concat(tags));

    /// <summary>Replaces the tags of the member, but for those that last.</summary>
    public Task ReplaceAsync(
        SwimNode node,
        IReadOnlyDictionary<string, string> tags,
        CancellationToken cancellationToken
    )
    {
        Require(tags is not null, nameof(tags), "must be set");

        lock (_lock)
        {
            return node.UpdateTagsAsync(With(tags!), cancellationToken);
        }
    }

    /// <summary>Says that the member drains, from now on.</summary>
    public Task DrainAsync(SwimNode node, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _lasting[MemberMetadata.DrainingTag] = MemberMetadata.IsTrue;
            var tags = With(node.GetMetadata(node.Identity).Tags);
            tags[MemberMetadata.DrainingTag] = MemberMetadata.IsTrue;
            return node.UpdateTagsAsync(tags, cancellationToken);
        }
    }

    private static Dictionary<string, string> LastOfEach(IEnumerable<KeyValuePair<string, string>> tags) =>
        tags.GroupBy(tag => tag.Key, tag => tag.Value).ToDictionary(same => same.Key, same => same.Last());
}
