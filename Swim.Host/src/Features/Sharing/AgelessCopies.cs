namespace Swim.Host;

/// <summary>
/// R17.11: delivers an event that fits into a datagram only without its age to a peer that cannot be reached over a stream.
/// <para>
/// Gossip carries only a notice of such an event, which is the event without its content. The receiver then fetches the content and the age over a stream.
/// The sender cannot tell whether the fetch has worked, so it sends a whole copy without the age shortly afterwards. A peer that has fetched the event
/// ignores the copy. Any other peer takes the copy for a new event, so the copy goes only to peers that this member knew before the publication.
/// </para>
/// </summary>
/// <param name="send">Sends an item as gossip does, unless the item is too long for a datagram.</param>
internal sealed class AgelessCopies(HostedMember member, Action<NodeIdentity, SharedItem<NodeIdentity>> send)
    : Feature
{
    private const int MaxWaiting = 4096;

    // The delay between the notice and the copy. A fetch over a new stream takes less time.
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(250);

    // Older events get no copy. So the receiver of a copy passes the event on with an age that is too low by at most this time.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(3);

    private readonly Queue<(long At, NodeIdentity To, SharedItem<NodeIdentity> Notice)> _waiting = [];

    // The members that have come up lately, including all that came up within MaxAge.
    private readonly Queue<(long At, NodeIdentity Member)> _newcomers = [];

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        while (_newcomers.TryPeek(out var oldest) && oldest.At < member.Clock.Now - MaxAge.Ticks)
        {
            _newcomers.Dequeue();
        }

        if (occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRenamed)
        {
            _newcomers.Enqueue((member.Clock.Now, occurred.Identity));
        }
    }

    public void NoteGossip(NodeIdentity destination, ArraySegment<SharedItem<NodeIdentity>> items)
    {
        foreach (var item in items)
        {
            if (
                item is { Kind: SharedItemKind.Event, IsNotice: true }
                && item.Length < member.Options.Config.MaxPacketSize
                && MayCountAsNew(destination, item.AgeAt(TimeSpan.FromTicks(member.Clock.Now)))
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
                send(next.To, whole.WithoutAge());
            }
        }

        DueAt = _waiting.TryPeek(out var later) ? later.At : MemberClock.Never;
    }

    private bool MayCountAsNew(NodeIdentity destination, TimeSpan age) =>
        age <= MaxAge
        && !_newcomers.Any(one => one.Member == destination && one.At > member.Clock.Now - age.Ticks);
}
