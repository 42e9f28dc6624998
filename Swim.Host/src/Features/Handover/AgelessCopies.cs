namespace Swim.Host;

/// <summary>
/// R17.11: brings an event that fits into a datagram only without its age to a member that no stream leads to.
/// <para>
/// Gossip names such an event by a notice, so that its content comes over a stream together with its age. The sender cannot tell whether that
/// has worked, so a whole copy without the age follows a moment later. A member that has fetched the event ignores the copy.
/// </para>
/// </summary>
internal sealed class AgelessCopies(HostedMember member, HandoverSender sender) : Feature
{
    private const int MaxWaiting = 4096;

    // A request over a new stream takes less.
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(250);

    // A copy counts as new at its receiver, so it is sent only while that is nearly true.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(3);

    private readonly Queue<(long At, NodeIdentity To, SharedItem<NodeIdentity> Notice)> _waiting = [];

    public void NoteGossip(NodeIdentity destination, ArraySegment<SharedItem<NodeIdentity>> items)
    {
        foreach (var item in items)
        {
            if (
                item is { Kind: SharedItemKind.Event, IsNotice: true }
                && item.Length < member.Options.Config.MaxPacketSize
                && item.AgeAt(TimeSpan.FromTicks(member.Clock.Now)) <= MaxAge
                && _waiting.Count < MaxWaiting
            )
            {
                _waiting.Enqueue((member.Clock.After(Delay), destination, item));
                DueAt = _waiting.Peek().At;
            }
        }
    }

    public override void Tick()
    {
        while (_waiting.TryPeek(out var next) && next.At <= member.Clock.Now)
        {
            _waiting.Dequeue();

            if (!member.IsDefunct && member.Snapshot.Data.Find(next.Notice) is { IsNotice: false } whole)
            {
                sender.SendIfDatagram(next.To, whole.WithoutAge());
            }
        }

        DueAt = _waiting.TryPeek(out var later) ? later.At : MemberClock.Never;
    }
}
