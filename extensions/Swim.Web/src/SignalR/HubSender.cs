using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>Sends hub messages to the peers that have receivers for them. Any thread may use it, and it never waits for the extension's lock.</summary>
/// <param name="topic">The one topic of all frames, which keeps the frames in their sender's order.</param>
/// <param name="backlogs">Slows a sender while too much waits for the clients of this instance.</param>
/// <param name="telemetry">Counts messages and reports losses.</param>
/// <param name="refused">Is called when a send has found that a peer is down.</param>
internal sealed class HubSender(
    ITopic topic,
    HubPeers peers,
    ClientBacklogs backlogs,
    HubBackplaneTelemetry telemetry,
    Action refused
)
{
    private const int MaxHeldBackBytes = 16 << 20;

    /// <summary>Buffers the messages that are sent before this instance has joined. The buffer is active until the start is over.</summary>
    public FrameBuffer HeldBack { get; } = new(MaxHeldBackBytes);

    /// <summary>Delivers a message at this instance and holds it back for the others. Returns false, and does nothing, once the start is over.</summary>
    /// <inheritdoc cref="SendAsync"/>
    public bool TryHoldBack(LocalHub hub, IHubProtocol[] protocols, Delivery address, HubMessage message) =>
        HeldBack.IsActive && TryHoldBack(hub, Prepare(hub, protocols, address, message));

    /// <summary>Serializes a message in all protocols, because it is sent later, to receivers that are not known yet.</summary>
    public Delivery Prepare(LocalHub hub, IHubProtocol[] protocols, Delivery address, HubMessage message) =>
        address with
        {
            Forms = Serialize(hub, message, protocols, _ => true).Forms,
        };

    /// <summary>Sends a message of <see cref="Prepare"/>, or holds it back. It runs no code of the application.</summary>
    /// <exception cref="ArgumentException">The message is too long for another instance.</exception>
    public Task SendPreparedAsync(LocalHub hub, Delivery delivery)
    {
        if (HeldBack.IsActive && TryHoldBack(hub, delivery))
        {
            return Task.CompletedTask;
        }

        var sent = SendToPeers(delivery, TargetsOf(delivery, peers.AreTablesTrusted));
        hub.Deliver(delivery);
        return sent;
    }

    private bool TryHoldBack(LocalHub hub, Delivery delivery)
    {
        if (!HeldBack.TryAdd(WriteWithinLimit(delivery), out var isFull) && !isFull)
        {
            return false;
        }

        if (isFull)
        {
            telemetry.NotJoined();
        }

        hub.Deliver(delivery);
        return true;
    }

    public void DropHeldBack() => HeldBack.End(_ => telemetry.NotJoined());

    /// <summary>Sends a message to the connections of some audiences, at all instances.</summary>
    /// <param name="protocols">The protocols that the hub supports.</param>
    /// <param name="address">The receivers. Its forms are not set yet.</param>
    /// <param name="message">The message, which is serialized before this method returns.</param>
    /// <returns>Completes when the message is in the buffer for each instance that has a receiver, and the backlogs here have room.</returns>
    /// <exception cref="ArgumentException">The message is too long for another instance.</exception>
    public Task SendAsync(LocalHub hub, IHubProtocol[] protocols, Delivery address, HubMessage message)
    {
        var isTrusted = peers.AreTablesTrusted;
        var targets = TargetsOf(address, isTrusted);
        var forms = Serialize(hub, message, protocols, IsInUse);

        if (forms.Failures is not null)
        {
            forms.ThrowIfUnreadable(protocol => hub.HasReceiver(address, protocol) || IsAtTarget(protocol));
        }

        var delivery = address with { Forms = forms.Forms };
        var sent = SendToPeers(delivery, targets);
        var room = hub.Deliver(delivery) is { } local
            ? backlogs.WaitForRoomAsync(local, targets.Count > 0)
            : Task.CompletedTask;
        return room.IsCompleted ? sent : Task.WhenAll(sent, room);

        bool IsInUse(IHubProtocol protocol) =>
            hub.Has(new(AudienceKind.Protocol, protocol.Name)) || IsAtTarget(protocol.Name);

        bool IsAtTarget(string protocol) =>
            targets.Count > 0
            && (
                !isTrusted
                || AnyMayHave(targets, new Audience(AudienceKind.Protocol, protocol).RouteIn(hub.Name))
            );
    }

    public void SendHeldBack() =>
        HeldBack.End(frame =>
        {
            var delivery = (Delivery)HubFrameCodec.Read(frame)!;
            _ = SendToPeers(delivery, TargetsOf(delivery, peers.AreTablesTrusted));
        });

    /// <summary>
    /// Begins to buffer the messages for a peer that is down. The peer's table becomes unknown, so that all messages are buffered, because the peer
    /// may gain routes while it is cut off.
    /// </summary>
    public static void BeginOutage(HubPeer peer)
    {
        peer.Outage.Begin();
        peer.Routes.Forget();
    }

    public void EndOutage(HubPeer peer) =>
        peer.Outage.End(frame => _ = ReportFailureAsync(peer, TransmitAsync(peer, frame)));

    /// <summary>Reports the messages that were buffered for a peer as lost, and buffers no more.</summary>
    public void GiveUp(HubPeer peer, string reason) =>
        peer.Outage.Close(_ => telemetry.NotSent(peer.Identity, reason));

    public static byte[] WriteWithinLimit(Frame frame)
    {
        var bytes = HubFrameCodec.Write(frame);
        return bytes.Length <= MessagingOptions.MaxPayloadBytes
            ? bytes
            : throw new ArgumentException(
                $"A SignalR message for another instance has at most {MessagingOptions.MaxPayloadBytes} bytes, in all hub protocols "
                    + $"together, but this one has {bytes.Length}. Send it in parts, or send a link to the data."
            );
    }

    private HubForms Serialize(
        LocalHub hub,
        HubMessage message,
        IHubProtocol[] protocols,
        Func<IHubProtocol, bool> isNeeded
    )
    {
        var forms = HubForms.Of(message, protocols, isNeeded);

        if (forms.Failures is { } failures)
        {
            telemetry.NotSerialized(hub.Name, failures);
        }

        return forms;
    }

    private static bool AnyMayHave(List<Target> targets, ulong route)
    {
        foreach (var target in targets)
        {
            if (target.Peer.Routes.MayContain(route))
            {
                return true;
            }
        }

        return false;
    }

    private List<Target> TargetsOf(Delivery address, bool isTrusted)
    {
        var all = isTrusted ? peers.All : peers.WithNewcomers();
        var names = address.Names;
        List<Target> targets = [];

        if (all.Length == 0 || names.Count == 0)
        {
            return targets;
        }

        var routes = names.Count == 1 ? stackalloc ulong[1] : new ulong[names.Count];

        for (var i = 0; i < routes.Length; i++)
        {
            routes[i] = new Audience(address.Kind, names[i]).RouteIn(address.Hub);
        }

        foreach (var peer in all)
        {
            var present = isTrusted ? NamesAt(peer, names, routes) : names;

            if (present.Count > 0)
            {
                targets.Add(new Target(peer, present));
            }
        }

        return targets;
    }

    private static IReadOnlyList<string> NamesAt(
        HubPeer peer,
        IReadOnlyList<string> names,
        ReadOnlySpan<ulong> routes
    )
    {
        if (routes is [var route])
        {
            return peer.Routes.MayContain(route) ? names : [];
        }

        List<string> present = [];

        for (var i = 0; i < routes.Length; i++)
        {
            if (peer.Routes.MayContain(routes[i]))
            {
                present.Add(names[i]);
            }
        }

        return present;
    }

    /// <summary>Sends a message to each target. All frames are encoded before the first is sent, so a message that is too long reaches no client.</summary>
    private Task SendToPeers(Delivery delivery, List<Target> targets)
    {
        var frames = new byte[targets.Count][];
        byte[]? whole = null;
        List<Task>? waiting = null;

        for (var i = 0; i < frames.Length; i++)
        {
            var names = targets[i].Names;
            frames[i] =
                names.Count == delivery.Names.Count
                    ? whole ??= WriteWithinLimit(delivery)
                    : WriteWithinLimit(delivery with { Names = names });
        }

        for (var i = 0; i < frames.Length; i++)
        {
            if (DeliverAsync(targets[i].Peer, frames[i]) is { IsCompletedSuccessfully: false } sending)
            {
                waiting ??= [];
                waiting.Add(sending);
            }
        }

        return waiting is null ? Task.CompletedTask : Task.WhenAll(waiting);
    }

    /// <summary>Sends a hub message to a peer. A failure is reported and not thrown, because the other peers have got the message.</summary>
    private Task DeliverAsync(HubPeer peer, byte[] frame)
    {
        if (TryBuffer(peer, frame))
        {
            return Task.CompletedTask;
        }

        var sending = TransmitAsync(peer, frame);

        // The messenger refuses messages shortly before the peer's Vanished mark is read. A send that has waited is not buffered, to keep the order.
        if (
            sending.Exception?.InnerException is SwimMessageException
            {
                Error: MessageError.MemberGone,
                HasReceiverEnded: false
            }
        )
        {
            BeginOutage(peer);
            var isBuffered = TryBuffer(peer, frame);
            refused();

            if (isBuffered)
            {
                return Task.CompletedTask;
            }
        }

        return ReportFailureAsync(peer, sending);
    }

    /// <summary>Buffers a frame if the peer is down, and returns false otherwise. A frame that does not fit is reported as lost.</summary>
    private bool TryBuffer(HubPeer peer, byte[] frame)
    {
        var isAdded = peer.Outage.TryAdd(frame, out var isFull);

        if (isFull)
        {
            telemetry.NotSent(peer.Identity, "It is down, and the buffer for it is full.");
        }

        return isAdded || isFull;
    }

    private async Task TransmitAsync(HubPeer peer, byte[] frame)
    {
        await topic.SendAsync(peer.Identity, frame).ConfigureAwait(false);
        telemetry.Sent();
    }

    private async Task ReportFailureAsync(HubPeer peer, Task sending)
    {
        try
        {
            await sending.ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            telemetry.NotSent(peer.Identity, exception.Message);
        }
    }

    /// <summary>A peer, and those names of a message's audiences for which it may have connections.</summary>
    private readonly record struct Target(HubPeer Peer, IReadOnlyList<string> Names);
}
