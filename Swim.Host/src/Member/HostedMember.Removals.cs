namespace Swim.Host;

/// <content>The members that an operator has removed (R23.2).</content>
internal sealed partial class HostedMember
{
    // Each removed member has a Down record, so the table of members bounds this set.
    private readonly HashSet<NodeIdentity> _removed = [];

    /// <summary>Tells all features (the parts of the member) that an operator has removed a member, unless they were told already.</summary>
    public void BeginRemoval(MemberRecord<NodeIdentity> record)
    {
        if (_removed.Add(record.Identity))
        {
            Tell(new(SwimEventKind.MemberRemoved, ChangeCause.Gossip, true, true, in record, in record));
        }
    }

    /// <summary>Ends the removal of a member, and returns whether the member counted as removed until now.</summary>
    public bool EndRemoval(NodeIdentity identity) => _removed.Remove(identity);

    /// <summary>
    /// Returns whether a packet is an Announce to a removed member. Such packets are dropped here, because the core knows nothing of removals. An Announce to a
    /// seed names no generation, and so is still sent.
    /// </summary>
    private bool AsksRemovedMember(NodeIdentity destination, ReadOnlySpan<byte> packet) =>
        _removed.Count > 0 && _removed.Contains(destination) && SigningCodec.AnnounceIn(packet) is not null;
}
