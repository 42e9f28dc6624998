using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Takes the packets of handovers before the core sees them, because the core believes nothing from a member that has left (R9.4). It answers
/// requests, and gives replies to the handover that waits for them. No reply to a datagram is longer than its request (R18.4).
/// </summary>
internal sealed class HandoverReceiver(HostedMember member, Handovers parts)
    : Feature,
        IPacketTap<NodeIdentity>
{
    // R18.4: so many unknown members can be introduced by handovers in one probe period.
    private const int MaxIntroductions = 64;

    // The instance is busy while it offers a packet, so the packet waits here until that call has returned.
    private Action? _taken;
    private long _periodEndsAt;
    private int _introductions;

    public bool TakesRequest(NodeIdentity destination, ArraySegment<SharedItem<NodeIdentity>> notices) =>
        parts.Contents.Defers(destination, notices);

    public void HearsDigest(NodeIdentity sender, ulong digest) => parts.Doubt.HearDigest(sender, digest);

    public bool TakesReceived(in Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> runtime)
    {
        var header = packet.Header;

        if (header.Destination != member.Identity || header.Source.HasSameAddress(member.Identity))
        {
            // A handover for another process is dropped here, because the core must see only packets that a core has made.
            return packet.Items is [var first, ..] && HandoverNote.Of(first) is not null;
        }

        if (header.Kind == MessageKind.TurnUndead)
        {
            parts.Leaving.NoteRefusal(header.Source);
        }

        _taken = HandlerOf(packet, runtime);
        var isTaken = _taken is not null;

        if (
            !isTaken
            && header.Kind == MessageKind.Items
            && packet.Items.Any(member.Snapshot.Data.LacksContent)
        )
        {
            _taken = CompletionOf(header.Source, packet.Items);
        }

        _taken ??= parts.Doubt.HandlerOf(packet);
        return isTaken;
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        var handle = _taken;
        _taken = null;
        handle?.Invoke();
    }

    private Action? HandlerOf(Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> route)
    {
        var sender = packet.Header.Source;

        if (packet.Items is [var first, ..] && HandoverNote.Of(first) is { } note)
        {
            return note.Role == HandoverRole.None
                ? () => Answer(packet, note, route)
                : () => Pass(new(sender, note.Role, note.Number, note.Body));
        }

        if (HandoverSender.ReadEarlierReply(packet) is { } reply)
        {
            return () => Pass(reply);
        }

        return packet.Header.Kind switch
        {
            MessageKind.Broadcast when HasLeft(sender) => () => TakeBroadcasts(packet),
            MessageKind.Items
                when packet.Items is [{ Kind: SharedItemKind.Answer } answer] && member.Writes.AreLate =>
                () => TakeLateAnswer(sender, answer),
            _ => null,
        };
    }

    /// <summary>
    /// A member that joins gets large events without their contents. If gossip still carries such an event, older members may lack it, and a
    /// majority of new members would end its spread. So those fetch the content, and pass the event on.
    /// </summary>
    private Action CompletionOf(NodeIdentity sender, ArraySegment<SharedItem<NodeIdentity>> items) =>
        () =>
        {
            var events = items.Where(member.Snapshot.Data.LacksContent).ToArray();
            TakeItems(events);

            if (Array.FindAll(events, one => one.IsNotice) is [_, ..] notices && member.IsActive(sender))
            {
                parts.Sender.RequestContents(sender, notices);
            }
        };

    private void Pass(HandoverReply reply)
    {
        parts.Joining.Take(reply);
        parts.Leaving.Take(reply);
        parts.News.Take(reply);
    }

    private void Answer(Packet<NodeIdentity> packet, HandoverNote request, ISwimRuntime<NodeIdentity> route)
    {
        TakeRecords(packet.Updates);

        if (request.Kind == HandoverKind.Take)
        {
            ExtendLeaves(packet.Updates, request.Body.ToArray());
        }

        if (!member.IsDefunct)
        {
            TakeItems(packet.Items);
        }

        TakeMetadata(packet.Items);

        var body = request.Kind switch
        {
            HandoverKind.Status => new HandoverStatus(
                member.Snapshot.Data.Digest,
                parts.Joining.ReadyFor
            ).Write(),
            HandoverKind.Compare => ItemComparison.Answer(member.Snapshot.Data, request.Body.Span),
            HandoverKind.Ages => AgeComparison.Answer(parts.Lifetimes, request.Body.Span),
            _ => [],
        };

        if (request.Kind == HandoverKind.News)
        {
            SendNews(packet, route);
        }

        if (request.Kind == HandoverKind.Collect)
        {
            SendWaitingAnswer(packet, route);
        }
        else if (body.Length <= request.Body.Length)
        {
            var reply = request with { Role = parts.Joining.Role, Body = body };
            parts.Sender.Reply(packet, reply.ToItem(packet.Items[0].Owner), route);
        }
    }

    private void TakeRecords(ArraySegment<MemberRecord<NodeIdentity>> records)
    {
        foreach (var record in records.Where(IsNews))
        {
            member.Instance.ApplyMany([record], disseminate: true, member.Runtime);
        }
    }

    private void ExtendLeaves(ArraySegment<MemberRecord<NodeIdentity>> records, byte[] periodsLeft)
    {
        foreach (var (record, periods) in records.Zip(periodsLeft))
        {
            if (RecentLeaves.IsLeave(record, member.Options.Config) && HasLeft(record.Identity))
            {
                parts.RecentLeaves.Extend(record, periods);
            }
        }
    }

    private bool IsNews(MemberRecord<NodeIdentity> record)
    {
        var snapshot = member.Snapshot;

        if (record.Identity.HasSameAddress(member.Identity) || record.Status == MemberStatus.Suspect)
        {
            return false;
        }

        if (snapshot.TryGetMember(record.Identity, out var known))
        {
            return known.Identity == record.Identity
                ? !record.IsActive && !HasLeft(record.Identity)
                : known.Identity.Generation < record.Identity.Generation;
        }

        if (member.Clock.Now >= _periodEndsAt)
        {
            _periodEndsAt = member.Clock.After(member.Options.Config.ProbePeriod);
            _introductions = 0;
        }

        return snapshot.MembershipState.Count < member.Instance.Config.MaxMembers
            && ++_introductions <= MaxIntroductions;
    }

    private void TakeItems(ArraySegment<SharedItem<NodeIdentity>> items)
    {
        var data = member.Snapshot.Data;

        foreach (var item in items)
        {
            if (
                item is { Kind: SharedItemKind.State or SharedItemKind.Event, IsNotice: false }
                && (data.Lacks(item) || data.LacksContent(item))
            )
            {
                member.Instance.Adopt(item, member.Runtime);
            }
        }
    }

    private void TakeMetadata(ArraySegment<SharedItem<NodeIdentity>> items)
    {
        foreach (var item in items.Where(one => one is { Kind: SharedItemKind.Metadata, IsNotice: false }))
        {
            if (!(member.Snapshot.Data.Find(item)?.Version >= item.Version))
            {
                member.Instance.Adopt(item, member.Runtime);
            }
        }
    }

    /// <summary>R18.4: the news are longer than their request, so only a stream gets them.</summary>
    private void SendNews(Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> route)
    {
        var asker = packet.Header.Source;

        if (
            packet.Channel == PacketChannel.Stream
            && parts.Changes.Answer(asker) is { Records: [_, ..] } news
        )
        {
            parts.Sender.Reply(asker, news, route);
        }
    }

    private void TakeBroadcasts(Packet<NodeIdentity> packet)
    {
        foreach (var payload in packet.Broadcasts)
        {
            member.Instance.AdoptBroadcast(packet.Header.Source, payload);
        }
    }

    /// <summary>Takes the answer to a query of this member, whose core takes no items since the leave.</summary>
    private void TakeLateAnswer(NodeIdentity sender, SharedItem<NodeIdentity> answer)
    {
        var query = new SharedItem<NodeIdentity>(
            SharedItemKind.Event,
            answer.Key,
            member.Identity,
            answer.Version,
            0,
            default
        );

        if (!answer.IsNotice)
        {
            member.Deliver(answer);
        }
        else if (!member.Snapshot.Data.Lacks(query))
        {
            parts.Sender.Send(sender, 0, new(HandoverKind.Collect) { Items = [answer] });
        }
    }

    /// <summary>R17.3: the table keeps an answer under the member that has asked, and only a stream shows that the request is that member's.</summary>
    private void SendWaitingAnswer(Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> route)
    {
        if (
            packet is { Channel: PacketChannel.Stream, Items: [_, var notice] }
            && member.Snapshot.Data.Find(AnswerOf(packet.Header.Source, notice)) is { } waiting
        )
        {
            parts.Sender.Reply(packet, AnswerOf(member.Identity, waiting), route);
        }

        static SharedItem<NodeIdentity> AnswerOf(NodeIdentity owner, SharedItem<NodeIdentity> item) =>
            new(SharedItemKind.Answer, item.Key, owner, item.Version, item.Length, item.Content);
    }

    private bool HasLeft(NodeIdentity other) =>
        member.Snapshot.TryGetMember(other, out var known)
        && known.Identity == other
        && RecentLeaves.IsLeave(known, member.Options.Config);
}
