namespace Swim.Host;

/// <summary>R17.7: tracks the values and tags of which a joining member has only a notice, which is an item without its content.</summary>
internal sealed class MissingItems(HostedMember member)
{
    private readonly Dictionary<string, SharedItem<NodeIdentity>> _values = [];
    private readonly Dictionary<NodeIdentity, SharedItem<NodeIdentity>> _tags = [];

    /// <summary>Whether values are missing. False while the state overflows, because the member cannot store further values (R17.10).</summary>
    public bool HasValues => _values.Count > 0 && !member.Snapshot.DoesStateOverflow;

    /// <summary>Whether values are missing, or the tags of a member that is still active.</summary>
    public bool Any => HasValues || _tags.Keys.Any(IsActive);

    /// <summary>Records a notice, and returns whether its item has become missing by this call.</summary>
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

    /// <summary>Removes an item that has arrived, and returns whether the item was missing.</summary>
    public bool Remove(SharedItem<NodeIdentity> item) =>
        item.Kind switch
        {
            SharedItemKind.State => Remove(_values, item.Key),
            SharedItemKind.Metadata => Remove(_tags, item.Owner),
            _ => false,
        };

    /// <summary>Stops waiting for the values that were written at this version or later.</summary>
    public void ForgetValuesSince(ulong version)
    {
        foreach (var notice in _values.Values.Where(one => one.Version >= version).ToList())
        {
            _values.Remove(notice.Key);
        }
    }

    /// <summary>Returns whether a peer that names this item has a version of a missing value.</summary>
    public bool IsWanted(SharedItem<NodeIdentity> item) =>
        item.Kind == SharedItemKind.State
        && _values.ContainsKey(item.Key)
        && member.Snapshot.Data.Lacks(item);

    /// <summary>Says what is missing, as a sentence for the log; null if nothing is.</summary>
    public string? Describe() =>
        HasValues
            ? $"Values have not arrived ({_values.Count} in all, such as '{PrintableText.Of(_values.Keys.First())}')"
        : Any ? $"The tags of {_tags.Keys.First(IsActive)} have not arrived"
        : null;

    private bool IsActive(NodeIdentity other) =>
        other != member.Identity && member.Snapshot.StandingOf(other) == Standing.Active;

    private bool Remove<TKey>(Dictionary<TKey, SharedItem<NodeIdentity>> notices, TKey key)
        where TKey : notnull =>
        notices.TryGetValue(key, out var notice)
        && !member.Snapshot.Data.Lacks(notice)
        && notices.Remove(key);
}
