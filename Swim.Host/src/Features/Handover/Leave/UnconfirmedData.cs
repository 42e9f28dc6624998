namespace Swim.Host;

/// <summary>The data of a leaving member that no other member has confirmed: the difference between the current and the confirmed snapshot.</summary>
internal sealed class UnconfirmedData(HostedMember member, ILifetimes lifetimes)
{
    private const int MaxNamed = 5;

    // These two limit what is sent to a silent member, because the operating system buffers about this much for a paused process.
    private const int MaxOfferedItems = 64;
    private const int MaxOfferedBytes = 256 << 10;

    // Limits the bytes of the newest items that are sent without asking first, because the successor is likely to lack those items.
    private const int MaxUnaskedBytes = 64 << 10;

    // A content up to this length is always sent whole, because a notice would save less than it costs.
    private const int MaxUnaskedLength = 32;

    // The items for which a successor had no room (R17.10).
    private readonly HashSet<SharedItem<NodeIdentity>> _dropped = new(ReferenceEqualityComparer.Instance);

    // The items that a successor has, although its transfer is not complete. The log does not name them.
    private readonly HashSet<SharedItem<NodeIdentity>> _placed = new(ReferenceEqualityComparer.Instance);
    private SharedData<NodeIdentity>? _confirmed;
    private SharedData<NodeIdentity>? _offered;

    /// <summary>Whether no member has confirmed anything yet.</summary>
    public bool IsNothingConfirmed => _confirmed is null;

    public bool Any => ItemsOf(member.Snapshot.Data).Any() || BroadcastsOf(member.Snapshot.Data).Any();

    /// <summary>The total bytes of the contents and the notices that successors have answered.</summary>
    public long ConfirmedBytes { get; private set; }

    /// <summary>Returns the bytes of the contents that no other member is known to have.</summary>
    public long CountMissingBytes() =>
        ItemsOf(member.Snapshot.Data).Where(item => !_placed.Contains(item)).Sum(item => (long)item.Length);

    /// <summary>Notes that another member has all of this snapshot, or that the log has named it as lost.</summary>
    public void Confirm(SharedData<NodeIdentity> data)
    {
        _confirmed = data;
        _placed.Clear();
        _dropped.Clear();
    }

    /// <summary>Stores items from a member that stays. The items are handed back only together with other data, which does no harm.</summary>
    public void Adopt(SharedItem<NodeIdentity>[] items)
    {
        var wasConfirmed = !Any;
        Array.ForEach(items, item => member.Instance.Adopt(item, member.Runtime));
        _placed.UnionWith(items.Select(member.Snapshot.Data.Find).OfType<SharedItem<NodeIdentity>>());

        if (wasConfirmed)
        {
            Confirm(member.Snapshot.Data);
        }
    }

    /// <summary>Returns whether a member may receive all the data. The application's handler can exclude a member from custom broadcasts.</summary>
    public bool MayReceiveAll(NodeIdentity other) =>
        !BroadcastsOf(member.Snapshot.Data).Any() || member.Instance.AcceptsBroadcasts(other);

    /// <summary>Adds to a transfer what its receiver may lack of a snapshot.</summary>
    /// <param name="status">The receiver's reply to the search.</param>
    public void AddTo(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply status)
    {
        AddBroadcastsTo(transfer, data);

        if (_confirmed is not null)
        {
            Add(ItemsOf(data));
        }
        else if (status.Digest == data.Digest || !data.Items.Any())
        {
            Add([]);
        }
        else
        {
            transfer.Add(ItemComparison.Request(data, Add));
        }

        void Add(IEnumerable<SharedItem<NodeIdentity>> items)
        {
            _placed.UnionWith(ItemsOf(data).Except(items, _placed.Comparer));

            // Equal checksums do not show that the receiver has the content of an event.
            var wanted = AddNewestTo(
                transfer,
                data,
                items.Union(_confirmed is null ? data.SpreadingEvents : [])
            );
            transfer.AddLater(() =>
            {
                transfer.AddItems(wanted, NoteAnswer);

                // A successor that has a value may still lack its age, if the source of its fetch has left too early.
                transfer.AddAges(lifetimes, ItemsOf(data));
            });
        }
    }

    /// <summary>Returns the newest items that no earlier call has seen.</summary>
    public List<SharedItem<NodeIdentity>> DequeueNewest()
    {
        var data = member.Snapshot.Data;
        var offered = _offered;
        var room = MaxOfferedBytes;
        _offered = data;
        return offered?.Digest == data.Digest
            ? []
            :
            [
                .. ItemsOf(data)
                    .Where(item => !_placed.Contains(item) && offered?.Lacks(item) != false)
                    .OrderByDescending(item => item.Version)
                    .Take(MaxOfferedItems)
                    .TakeWhile(item => (room -= item.Length) >= 0),
            ];
    }

    /// <summary>Describes for the log the data that no other member is known to have; null if there is none.</summary>
    public string? Describe()
    {
        var data = member.Snapshot.Data;
        return Describe(ItemsOf(data), BroadcastsOf(data).Count());
    }

    /// <summary>Describes for the log the items for which the successor had no room; null if there are none.</summary>
    public string? DescribeDropped() =>
        Describe(_dropped, broadcasts: 0) is { } text
            ? $"{text}; the shared state of the successor has no room for them"
            : null;

    private string? Describe(IEnumerable<SharedItem<NodeIdentity>> candidates, int broadcasts)
    {
        var items = candidates
            .Where(item => !_placed.Contains(item))
            .OrderByDescending(item => item.Version)
            .ToList();
        var values = items.Count(item => item.Kind == SharedItemKind.State);
        var newest = string.Join(
            ", ",
            items.Take(MaxNamed).Select(item => $"'{PrintableText.Of(item.Key)}'")
        );
        var counts = $"values: {values}, events: {items.Count - values}, custom broadcasts: {broadcasts}";
        return items.Count > 0 ? $"{counts}; the newest are {newest}"
            : broadcasts > 0 ? counts
            : null;
    }

    // R16.12: adds the newest items whole and the other items as notices, because the successor has most items even of a range that differs. Returns a list,
    // which the replies fill with the items whose contents the successor wants.
    private List<SharedItem<NodeIdentity>> AddNewestTo(
        Transfer transfer,
        SharedData<NodeIdentity> data,
        IEnumerable<SharedItem<NodeIdentity>> items
    )
    {
        List<SharedItem<NodeIdentity>> wanted = [];
        var bytes = 0L;
        var byWhole = Transfer
            .InOrder(items)
            .ToLookup(item => item.Length <= MaxUnaskedLength || (bytes += item.Length) <= MaxUnaskedBytes);
        transfer.AddItems(byWhole[true], NoteAnswer);
        transfer.AddItems(byWhole[false].Select(item => item.Notice), (notices, lacking) =>
        {
            ConfirmedBytes += notices.Sum(member.Instance.SizeOf);
            wanted.AddRange(lacking.Select(data.Find)!);
            _placed.UnionWith(notices.Except(lacking).Select(data.Find)!);
        });
        return wanted;
    }

    private void NoteAnswer(SharedItem<NodeIdentity>[] sent, SharedItem<NodeIdentity>[] lacking)
    {
        ConfirmedBytes += sent.Sum(item => (long)item.Length);
        _placed.UnionWith(sent.Except(lacking, _placed.Comparer));
        _dropped.UnionWith(lacking);
    }

    private void AddBroadcastsTo(Transfer transfer, SharedData<NodeIdentity> data)
    {
        if (MayReceiveAll(transfer.Peer))
        {
            transfer.AddBroadcasts(BroadcastsOf(data));
        }
    }

    private IEnumerable<SharedItem<NodeIdentity>> ItemsOf(SharedData<NodeIdentity> data) =>
        _confirmed is null ? data.Items
        : _confirmed.Digest == data.Digest ? []
        : data.Items.Where(_confirmed.Lacks);

    private IEnumerable<ReadOnlyMemory<byte>> BroadcastsOf(SharedData<NodeIdentity> data) =>
        data.Broadcasts.Except(_confirmed?.Broadcasts ?? []);
}
