using Microsoft.AspNetCore.SignalR.Protocol;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// Handles what other instances send. Each frame takes effect before the next is read, which keeps a sender's order across messages and calls. Only the
/// replies that wait for peers or for a client are sent later.
/// </summary>
internal sealed class HubReceiver(
    IExtensionEffects effects,
    LocalHubs hubs,
    OwnRoutes routes,
    PeerFinder finder,
    RouteConfirmations confirmations,
    HubBackplaneTelemetry telemetry
)
{
    public void Receive(SwimMessage message)
    {
        try
        {
            if (message.IsMark)
            {
                finder.HandleMark(message);
                telemetry.Marked(message);
            }
            else
            {
                Handle(message, HubFrameCodec.Read(message.Payload));
            }
        }
        catch (Exception exception)
        {
            Fail(message, exception);
        }
    }

    private void Handle(SwimMessage message, Frame? frame)
    {
        switch (frame)
        {
            case Delivery delivery:
                telemetry.Received();
                hubs.Find(delivery.Hub)?.Deliver(delivery);
                break;
            case GroupChange change when message.Kind == SwimMessageKind.Call:
                ChangeGroup(message, change);
                break;
            case ResultRequest request when message.Kind == SwimMessageKind.Call:
                _ = ReplyAsync(message, request);
                break;
            case RouteChange change:
                Update(finder.Find(message.Sender), change, static (table, one) => table.Apply(one));
                break;
            case TablePart part:
                Update(finder.Find(message.Sender), part, static (table, one) => table.Apply(one));
                break;
            case Confirmation confirmation:
                Update(finder.Add(message.Sender), confirmation.Version, static (table, one) =>
                    table.Require(one)
                );
                message.Reply(ReadOnlyMemory<byte>.Empty);
                break;
            case Introduction:
                AnswerIntroduction(message);
                break;
            default:
                telemetry.Unreadable(message);
                message.Fail(
                    $"The SignalR backplane cannot read this frame. It reads version {HubFrameCodec.Version}."
                );
                break;
        }
    }

    // The frame is passed as an argument, because a lambda that captured the frame would cause an allocation for each hub message too.
    private void Update<T>(HubPeer? peer, T news, Action<RouteTable, T> apply)
    {
        if (peer is not null)
        {
            apply(peer.Routes, news);
            finder.AskForTableIfDue(peer);
        }
    }

    /// <summary>
    /// Sends the caller this instance's route table, and replies with the known instances. If a part of the table is not sent, the caller's copy
    /// stays unknown, so the caller asks again.
    /// </summary>
    private void AnswerIntroduction(SwimMessage call)
    {
        // The caller will trust this table, so new routes must wait for the caller's confirmation again.
        finder.Add(call.Sender)?.Dismissal = null;
        routes.SendTable(part => effects.Send(call.Sender, HubFrameCodec.Write(part)));

        // A newcomer cannot reach a member that has left, and would wait for it in vain.
        var snapshot = effects.View.Snapshot!;
        var known = finder
            .All.Where(peer => snapshot.StandingOf(peer.Identity) == Standing.Active)
            .Select(peer => peer.Identity.ToString());
        call.Reply(HubFrameCodec.Write(new KnownInstances([.. known])));
    }

    private void Fail(SwimMessage message, Exception exception)
    {
        telemetry.HandlingFailed(message.Sender, exception);
        message.Fail(exception.Message);
    }

    /// <summary>
    /// Changes a local connection's group for another instance, and replies once the peers have confirmed the change. Without a former backplane no
    /// task is awaited, so that the caller does not depend on this instance's thread pool.
    /// </summary>
    private void ChangeGroup(SwimMessage call, GroupChange change)
    {
        var hub = hubs.Find(change.Hub);
        var version = hub?.ChangeGroup(change.ConnectionId, change.Group, change.IsAdded);

        if (version is null)
        {
            Reply(ConnectionOutcome.NotHere);
        }
        else if (hub!.Former is { } former)
        {
            effects.Begin(() => former.ChangeGroupAsync(change), Confirm);
        }
        else
        {
            Confirm(failure: null);
        }

        void Confirm(Exception? failure)
        {
            if (failure is null)
            {
                confirmations.Confirm(version.Value, () => Reply(ConnectionOutcome.Done));
            }
            else
            {
                Fail(call, failure);
            }
        }

        void Reply(ConnectionOutcome outcome) =>
            call.Reply(HubFrameCodec.Write(new ConnectionReply(outcome)));
    }

    private async Task ReplyAsync(SwimMessage call, ResultRequest request)
    {
        try
        {
            var reply = await AnswerAsync(request, call.CallAborted).ConfigureAwait(false);
            var bytes = HubFrameCodec.Write(reply);
            var fits = bytes.Length <= MessagingOptions.MaxPayloadBytes;
            call.Reply(
                fits ? bytes : HubFrameCodec.Write(new ConnectionReply(ConnectionOutcome.ResultTooLong))
            );
        }
        catch (OperationCanceledException) when (call.CallAborted.IsCancellationRequested)
        {
            // The caller no longer waits.
        }
        catch (Exception exception)
        {
            Fail(call, exception);
        }
    }

    private async Task<ConnectionReply> AnswerAsync(ResultRequest request, CancellationToken aborted) =>
        hubs.Find(request.Hub) is { } hub && hub.Find(request.ConnectionId) is { } connection
            ? await InvokeForPeerAsync(hub, connection, request, aborted).ConfigureAwait(false)
            : new ConnectionReply(ConnectionOutcome.NotHere);

    /// <summary>Invokes a local client's method for another instance. The result stays serialized, because only the caller knows the result's type.</summary>
    private static async Task<ConnectionReply> InvokeForPeerAsync(
        LocalHub hub,
        LocalConnection connection,
        ResultRequest request,
        CancellationToken aborted
    )
    {
        if (LocalHub.SizeOf(request.Forms, connection.Protocol) is not > 0)
        {
            return new ConnectionReply(ConnectionOutcome.ProtocolMissing, connection.Protocol);
        }

        var completion = await hub
            .Results.InvokeAsync(connection, request.InvocationId, request.Forms, typeof(RawResult), aborted)
            .ConfigureAwait(false);
        return completion is null
            ? new ConnectionReply(ConnectionOutcome.Disconnected)
            : new ConnectionReply(
                ConnectionOutcome.Done,
                connection.Protocol,
                connection.Context.Protocol.GetMessageBytes(completion)
            );
    }
}
