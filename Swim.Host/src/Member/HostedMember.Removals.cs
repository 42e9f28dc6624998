namespace Swim.Host;

/// <content>The members that an operator has removed (R23.2).</content>
internal sealed partial class HostedMember
{
    // Each has a Down record, so the table of members bounds them.
    private readonly HashSet<NodeIdentity> _removed = [];

    /// <summary>Tells all features that a removal holds, unless they know that already.</summary>
    public void BeginRemoval(MemberRecord<NodeIdentity> record)
    {
        if (_removed.Add(record.Identity))
        {
            Tell(new(SwimEventKind.MemberRemoved, ChangeCause.Gossip, true, true, in record, in record));
        }
    }

    /// <summary>Returns whether a removal of that member held until now.</summary>
    public bool EndRemoval(NodeIdentity identity) => _removed.Remove(identity);

    /// <summary>
    /// Whether a packet asks a removed member if it is back. The core knows nothing of removals, so its Announces are dropped here. One
    /// to a seed names no generation, and passes.
    /// </summary>
    private bool AsksRemovedMember(NodeIdentity destination, ReadOnlySpan<byte> packet) =>
        _removed.Count > 0 && _removed.Contains(destination) && SigningCodec.AnnounceIn(packet) is not null;
}
