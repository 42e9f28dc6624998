using Swim.Core;

namespace Swim.Host;

/// <summary>Stores the records and items in the requests of other members, and replies. No reply to a datagram is longer than its request (R18.4).</summary>
internal sealed class HandoverAnswers(
    HostedMember member,
    HandoverSender sender,
    ILifetimes lifetimes,
    RecentLeaves leaves,
    RecentChanges changes,
    JoinHandover joining
)
{
    // R18.4: limits the unknown members that handovers can add to the table in one probe period.
    private const int MaxIntroductions = 64;

    private long _periodEndsAt;
    private int _introductions;

    public void Answer(Packet<NodeIdentity> packet, HandoverNote request, ISwimRuntime<NodeIdentity> route)
    {
        ApplyRecords(packet.Updates);

        if (request.Kind == HandoverKind.Store)
        {
            ExtendLeaves(packet.Updates, request.Body.ToArray());
        }

        if (
            request is
            {
                Kind: HandoverKind.Status,
                Body.Span: [> 0 and <= (byte)LeaverProgress.HasHandedOver and var progress, ..]
            }
        )
        {
            joining.OnLeaverProgress(packet.Header.Source, (LeaverProgress)progress);
        }

        if (!member.IsDefunct)
        {
            StoreItems(packet.Items);
        }

        StoreMetadata(packet.Items);

        var hasItems =
            request.Kind == HandoverKind.Store
            && packet.Items is [_, { Kind: SharedItemKind.State or SharedItemKind.Event }, ..];
        var body = request.Kind switch
        {
            _ when hasItems => ItemReceipt.Write(packet.Items.Skip(1), Lacks),
            HandoverKind.Status => new HandoverStatus(member.Snapshot.Data.Digest, joining.ReadyFor).Write(),
            HandoverKind.Compare => ItemComparison.Answer(member.Snapshot.Data, request.Body.Span),
            HandoverKind.Ages => AgeComparison.Answer(lifetimes, request.Body.Span),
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
        else if (hasItems || body.Length <= request.Body.Length)
        {
            var reply = request with { Role = member.Life.Now.ToRole(), Body = body };
            sender.Reply(packet, [reply.ToItem(packet.Items[0].Owner), .. ItemsFor(packet, request)], route);
        }
    }

    /// <summary>Returns whether to report an item as lacking: a notice if its content is missing, and a whole item only if there was no room.</summary>
    private bool Lacks(SharedItem<NodeIdentity> item)
    {
        var data = member.Snapshot.Data;
        return item.IsNotice ? data.Lacks(item) || data.LacksContent(item) : data.Drops(item);
    }

    private void ApplyRecords(ArraySegment<MemberRecord<NodeIdentity>> records)
    {
        foreach (var record in records.Where(IsNews))
        {
            if (member.Snapshot.TryGetMember(record.Identity, out _) || TryCountIntroduction())
            {
                member.Instance.ApplyMany([record], disseminate: true, member.Runtime);
            }
        }
    }

    private void ExtendLeaves(ArraySegment<MemberRecord<NodeIdentity>> records, byte[] periodsLeft)
    {
        foreach (var (record, periods) in records.Zip(periodsLeft))
        {
            if (
                RecentLeaves.IsLeave(record, member.Options.Config)
                && RecentLeaves.HasLeft(member, record.Identity)
            )
            {
                leaves.Extend(record, periods);
            }
        }
    }

    private bool IsNews(MemberRecord<NodeIdentity> record) =>
        !record.Identity.HasSameAddress(member.Identity)
        && record.Status != MemberStatus.Suspect
        && (
            !member.Snapshot.TryGetMember(record.Identity, out var known)
            || Supersedes(record, known.Identity)
        );

    private bool Supersedes(MemberRecord<NodeIdentity> record, NodeIdentity known) =>
        known == record.Identity
            ? !record.IsActive && !RecentLeaves.HasLeft(member, known)
            : known.Generation < record.Identity.Generation;

    private bool TryCountIntroduction()
    {
        if (member.Clock.Now >= _periodEndsAt)
        {
            _periodEndsAt = member.Clock.After(member.Options.Config.ProbePeriod);
            _introductions = 0;
        }

        return member.Snapshot.MembershipState.Count < member.Instance.Config.MaxMembers
            && ++_introductions <= MaxIntroductions;
    }

    public void StoreItems(ArraySegment<SharedItem<NodeIdentity>> items)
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

    private void StoreMetadata(ArraySegment<SharedItem<NodeIdentity>> items)
    {
        foreach (var item in items.Where(one => one is { Kind: SharedItemKind.Metadata, IsNotice: false }))
        {
            if (!(member.Snapshot.Data.Find(item)?.Version >= item.Version))
            {
                member.Instance.Adopt(item, member.Runtime);
            }
        }
    }

    /// <summary>R18.4: sends the recent changes, but only over a stream, because the news are longer than their request.</summary>
    private void SendNews(Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> route)
    {
        var asker = packet.Header.Source;

        if (packet.Channel == PacketChannel.Stream && changes.Answer(asker) is { Records: [_, ..] } news)
        {
            sender.Reply(asker, news, route);
        }
    }

    private SharedItem<NodeIdentity>[] ItemsFor(Packet<NodeIdentity> packet, HandoverNote request) =>
        request.Kind == HandoverKind.News && packet.Channel == PacketChannel.Stream && !member.IsDefunct
            ? ItemNews.Answer(
                member,
                request,
                packet.Items,
                sender.RoomIn(PacketChannel.Stream, packet.Header.Source)
            )
            : [];

    /// <summary>R17.3: sends the query answer that is stored for the asker, but only over a stream, because only a stream proves who is asking.</summary>
    private void SendWaitingAnswer(Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> route)
    {
        if (
            packet is { Channel: PacketChannel.Stream, Items: [_, var notice] }
            && member.Snapshot.Data.Find(AnswerOf(packet.Header.Source, notice)) is { } waiting
        )
        {
            sender.Reply(packet, [AnswerOf(member.Identity, waiting)], route);
        }

        static SharedItem<NodeIdentity> AnswerOf(NodeIdentity owner, SharedItem<NodeIdentity> item) =>
            new(SharedItemKind.Answer, item.Key, owner, item.Version, item.Length, item.Content);
    }
}
