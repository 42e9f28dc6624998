namespace Swim.Host;

/// <summary>R17.8: sends the items of a request in datagrams, because the request's stream is silent. Long items go as <see cref="ItemPieces"/>.</summary>
internal sealed class UdpFallback
{
    private readonly Transfer _requests;
    private readonly HashSet<SharedItem<NodeIdentity>> _incomplete = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<SharedItem<NodeIdentity>> _lacking = new(ReferenceEqualityComparer.Instance);
    private readonly SharedItem<NodeIdentity>[] _items;
    private bool _isIgnored;

    /// <param name="requests">An empty transfer to the same member.</param>
    public UdpFallback(HostedMember member, Transfer requests, SharedItem<NodeIdentity>[] items)
    {
        _requests = requests;
        _items = items;
        _incomplete.UnionWith(items);
        var room = requests.DatagramRoom;
        requests.AddItems(items.Where(item => member.Instance.SizeOf(item) <= room), Note);

        foreach (var item in items.Where(item => member.Instance.SizeOf(item) > room))
        {
            requests.Add(ItemPieces.Split(member, item, room, receipt => Note(item, receipt)));
        }
    }

    public bool IsConfirmed => _incomplete.Count == 0;

    /// <summary>Returns whether the reply shows progress.</summary>
    public bool TryAccept(HandoverReply reply) => _requests.TryAccept(reply) && !_isIgnored;

    /// <summary>Returns the reply that the request would have got over its stream.</summary>
    public byte[] WriteReceipt() => ItemReceipt.Write(_items, _lacking.Contains);

    public void Advance()
    {
        if (!_isIgnored)
        {
            _requests.Advance();
        }
    }

    private void Note(SharedItem<NodeIdentity> item, ItemPieces.Receipt receipt)
    {
        _isIgnored |= receipt == ItemPieces.Receipt.Ignored;

        if (receipt is ItemPieces.Receipt.Complete or ItemPieces.Receipt.Dropped)
        {
            Note([item], receipt == ItemPieces.Receipt.Dropped ? [item] : []);
        }
    }

    private void Note(SharedItem<NodeIdentity>[] sent, SharedItem<NodeIdentity>[] lacking)
    {
        _incomplete.ExceptWith(sent);
        _lacking.UnionWith(lacking);
    }
}
