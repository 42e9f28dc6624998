using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Intercepts the packets of handovers before the core sees them, because the core ignores a member that has left (R9.4). Passes requests to
/// <see cref="HandoverAnswers"/>, and replies to the handovers that wait for them.
/// </summary>
internal sealed class HandoverReceiver(
    HostedMember member,
    HandoverSender sender,
    HandoverAnswers answers,
    ContentRequests contents
) : Feature, IPacketTap<NodeIdentity>
{
    // The handler of the present packet. It runs after the instance's step, because the instance is busy while it offers a packet.
    private Action? _afterStep;

    public required Action<HandoverReply> Replied { get; init; }

    /// <summary>Is called with each member that has answered with a TurnUndead.</summary>
    public required Action<NodeIdentity> Refused { get; init; }

    /// <summary>Is called with each packet of a sync or of a handover that may have items, before the core handles the packet.</summary>
    public required Action<Packet<NodeIdentity>> Offered { get; init; }

    public bool TryDeferRequest(NodeIdentity destination, ArraySegment<SharedItem<NodeIdentity>> notices) =>
        contents.TryDefer(destination, notices);

    public bool TryIntercept(in Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> runtime)
    {
        var header = packet.Header;

        if (header.Destination != member.Identity || header.Source.HasSameAddress(member.Identity))
        {
            // A handover for another process is dropped here, because the core must see only packets that a core has made.
            return packet.Items is [var first, ..] && HandoverNote.Of(first) is not null;
        }

        if (
            header.Kind == MessageKind.SyncRecords
            || (
                header.Kind == MessageKind.SyncReply
                && packet.Items is [var head, ..]
                && HandoverNote.Of(head) is { Kind: HandoverKind.Store }
            )
        )
        {
            Offered(packet);
        }

        _afterStep = HandlerOf(packet, runtime);
        var isIntercepted = _afterStep is not null;

        if (
            !isIntercepted
            && header.Kind == MessageKind.Items
            && packet.Items.Any(member.Snapshot.Data.LacksContent)
        )
        {
            _afterStep = CompletionOf(header.Source, packet.Items);
        }

        _afterStep ??= header.Kind == MessageKind.TurnUndead ? RefusalOf(header.Source) : null;
        return isIntercepted;
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        var handle = _afterStep;
        _afterStep = null;
        handle?.Invoke();
    }

    private Action RefusalOf(NodeIdentity source) => () => Refused(source);

    private Action? HandlerOf(Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> route)
    {
        var source = packet.Header.Source;

        if (packet.Items is [var first, ..] && HandoverNote.Of(first) is { } note)
        {
            return note.Role == HandoverRole.None
                ? () => answers.Answer(packet, note, route)
                : () =>
                    Replied(
                        new(source, note.Role, note.Number, note.Body) { Items = [.. packet.Items.Skip(1)] }
                    );
        }

        return packet.Header.Kind switch
        {
            MessageKind.Broadcast when RecentLeaves.HasLeft(member, source) => () => StoreBroadcasts(packet),
            MessageKind.Items
                when packet.Items is [{ Kind: SharedItemKind.Answer } answer]
                    && member.Life.Now.IsFinishing => () => OnLateAnswer(source, answer),
            _ => null,
        };
    }

    // Returns a handler that fetches the contents of gossiped events and passes the events on. A joining member gets large events without contents. If gossip
    // still carries such an event, older members may lack it, and a majority of new members would otherwise end its spread.
    private Action CompletionOf(NodeIdentity source, ArraySegment<SharedItem<NodeIdentity>> items) =>
        () =>
        {
            var events = items.Where(member.Snapshot.Data.LacksContent).ToArray();
            answers.StoreItems(events);

            if (Array.FindAll(events, one => one.IsNotice) is [_, ..] notices && member.IsActive(source))
            {
                sender.RequestContents(source, notices);
            }
        };

    private void StoreBroadcasts(Packet<NodeIdentity> packet)
    {
        foreach (var payload in packet.Broadcasts)
        {
            member.Instance.AdoptBroadcast(packet.Header.Source, payload);
        }
    }

    /// <summary>Delivers the answer to a query of this member, or requests its content, because the core accepts no items after the leave.</summary>
    private void OnLateAnswer(NodeIdentity source, SharedItem<NodeIdentity> answer)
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
            sender.Send(source, 0, new(HandoverKind.Collect) { Items = [answer] });
        }
    }
}
