namespace Swim.Host;

/// <summary>What a leaving member has, and no other member has confirmed. It is the difference between two snapshots, so it needs no list.</summary>
internal sealed class UnconfirmedData(HostedMember member, ILifetimes lifetimes)
{
    private const int MaxNamed = 5;

    private SharedData<NodeIdentity>? _confirmed;

    public bool Any => ItemsOf(member.Snapshot.Data).Any() || BroadcastsOf(member.Snapshot.Data).Any();

    /// <summary>Notes that another member has all of this snapshot, or that the log has named it as lost.</summary>
    public void Confirm(SharedData<NodeIdentity> data) => _confirmed = data;

    /// <summary>Whether a member may get all of it, because the application's handler can exclude a member from custom broadcasts.</summary>
    public bool Suits(NodeIdentity other) =>
        !BroadcastsOf(member.Snapshot.Data).Any() || member.Instance.AcceptsBroadcasts(other);

    /// <summary>Adds to a transfer what its receiver may lack of a snapshot.</summary>
    /// <param name="status">The receiver's reply to the search.</param>
    public void Load(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply status)
    {
        LoadBroadcasts(transfer, data);

        if (_confirmed is not null)
        {
            Add(ItemsOf(data));
        }
        else if (HandoverStatus.Read(status.Body).Digest == data.Digest || !data.Items.Any())
        {
            Add([]);
        }
        else
        {
            transfer.Add(ItemComparison.Request(data, transfer.DatagramRoom, Add));
        }

        void Add(IEnumerable<SharedItem<NodeIdentity>> items)
        {
            // Equal sums do not show that the receiver has the content of an event.
            transfer.AddItems(items.Union(_confirmed is null ? data.SpreadingEvents : []));
            transfer.AddAges(lifetimes, status.Role == HandoverRole.Joining ? ItemsOf(data) : items);
        }
    }

    public void LoadBroadcasts(Transfer transfer, SharedData<NodeIdentity> data)
    {
        if (Suits(transfer.Peer))
        {
            transfer.AddBroadcasts(BroadcastsOf(data));
        }
    }

    public override string ToString()
    {
        var data = member.Snapshot.Data;
        var items = ItemsOf(data).OrderByDescending(item => item.Version).ToList();
        var values = items.Count(item => item.Kind == SharedItemKind.State);
        var newest = string.Join(
            ", ",
            items.Take(MaxNamed).Select(item => $"'{PrintableText.Of(item.Key)}'")
        );
        var counts =
            $"values: {values}, events: {items.Count - values}, custom broadcasts: {BroadcastsOf(data).Count()}";
        return items.Count == 0 ? counts : $"{counts}; the newest are {newest}";
    }

    /// <summary>The unconfirmed items of a snapshot.</summary>
    public IEnumerable<SharedItem<NodeIdentity>> ItemsOf(SharedData<NodeIdentity> data) =>
        _confirmed is null ? data.Items
        : _confirmed.Digest == data.Digest ? []
        : data.Items.Where(_confirmed.Lacks);

    private IEnumerable<ReadOnlyMemory<byte>> BroadcastsOf(SharedData<NodeIdentity> data) =>
        data.Broadcasts.Except(_confirmed?.Broadcasts ?? []);
}
