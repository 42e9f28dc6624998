namespace Swim.Host;

/// <summary>The values and tags that the syncs of a joining member have named, and whose contents have not arrived.</summary>
internal sealed class MissingItems(HostedMember member)
{
    private readonly Dictionary<string, SharedItem<NodeIdentity>> _values = [];
    private readonly Dictionary<NodeIdentity, SharedItem<NodeIdentity>> _tags = [];

    /// <summary>A member whose table overflows cannot take further values, and its hint says so (R17.10).</summary>
    public bool HasValues => _values.Count > 0 && !member.Snapshot.DoesStateOverflow;

    /// <summary>Tags end with their member.</summary>
    public bool Any => HasValues || _tags.Keys.Any(IsActive);

    /// <summary>Notes a notice, and returns whether it names something that was not missing before.</summary>
    public bool Add(SharedItem<NodeIdentity> item) =>
        item.IsNotice
        && member.Snapshot.Data.Lacks(item)
        && item.Kind switch
        {
            SharedItemKind.State => _values.Count < SharedItem.MaxItems && _values.TryAdd(item.Key, item),
            SharedItemKind.Metadata => _tags.Count < member.Instance.Config.MaxMembers
                && _tags.TryAdd(item.Owner, item),
            _ => false,
        };

    /// <summary>Notes an item that has arrived, and returns whether it was missing.</summary>
    public bool Remove(SharedItem<NodeIdentity> item) =>
        item.Kind switch
        {
            SharedItemKind.State => Remove(_values, item.Key),
            SharedItemKind.Metadata => Remove(_tags, item.Owner),
            _ => false,
        };

    /// <summary>Says what is missing, as a sentence for the log; null if nothing is.</summary>
    public string? Describe() =>
        HasValues
            ? $"Values have not arrived ({_values.Count} in all, such as '{PrintableText.Of(_values.Keys.First())}'), and they need TCP"
        : Any ? $"The tags of {_tags.Keys.First(IsActive)} have not arrived, and they need TCP"
        : null;

    private bool IsActive(NodeIdentity other) =>
        other != member.Identity && member.Snapshot.StandingOf(other) == Standing.Active;

    private bool Remove<TKey>(Dictionary<TKey, SharedItem<NodeIdentity>> notices, TKey key)
        where TKey : notnull =>
        notices.TryGetValue(key, out var notice)
        && !member.Snapshot.Data.Lacks(notice)
        && notices.Remove(key);
}
