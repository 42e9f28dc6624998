using System.Text;

namespace Swim.Host;

/// <summary>Matches replies with calls, and tells a handler when its caller no longer waits (R20.10).</summary>
internal sealed class CallTable(Messenger messenger, MessengerState state)
{
    private readonly Allowance _application = new(state.Options.MaxCallsInFlight, isOfFeature: false);

    // The allowance for calls to features that this member calls but does not subscribe to, such as the dashboard pages of other members.
    private readonly Allowance _otherFeatures = Allowance.ForFeature(state.Options);

    // The size of an outbox, in bytes, beyond which a reply is replaced by an error. Replies do not wait for room, because their callers may be what
    // blocks the channel.
    public long ReplyLimit =>
        (long)state.Options.BufferBytes + state.Options.MaxWaitingBytes + MessagingOptions.MaxPayloadBytes;

    // R20.12: the higher limit of an outbox for the calls and replies of features, so that the application cannot block them.
    public long FeatureLimit => ReplyLimit + MessagingOptions.MaxPayloadBytes;

    /// <summary>Sends the reply to a call, unless the call has ended.</summary>
    public void Reply(IncomingCall call, byte[] record)
    {
        if (call.HasEnded)
        {
            return;
        }

        var channel = call.Channel;
        EndIncoming(call);
        var isTooMuch =
            channel.Outbox.Bytes + record.Length > (call.Allowance.IsOfFeature ? FeatureLimit : ReplyLimit);
        messenger.Writer.Append(channel, isTooMuch ? DroppedReply(call.Id) : record);

        if (state.IsStopping)
        {
            messenger.Channels.Review(channel);
            messenger.Stopping.CheckStopped();
        }
    }

    public static byte[] DroppedReply(ulong id) =>
        ChannelRecords.Reply(
            id,
            CallOutcome.HandlerFailed,
            "It has run, but its reply was dropped, because the caller did not take the replies before it in time."u8
        );

    public Allowance AllowanceFor(NameOwner owner) =>
        owner == NameOwner.Application ? _application : Allowance.ForFeature(state.Options);

    public Allowance AllowanceOf(Transmission transmission) =>
        transmission.Kind != RecordKind.Call ? _application
        : messenger.Subscriptions.Inboxes.TryGetValue(transmission.Name, out var inbox) ? inbox.Allowance
        : NameOwners.Of(transmission.Name) == NameOwner.Application ? _application
        : _otherFeatures;

    public static void UncountCall(Transmission transmission)
    {
        if (transmission.Kind == RecordKind.Call)
        {
            transmission.Allowance.OwnCalls--;
            transmission.Sent?.Channel.OwnCalls.Remove(transmission.CallId);
        }
    }

    public void RegisterCall(PeerChannel channel, Transmission call)
    {
        call.Sent = (channel, channel.Outbox.End);
        call.Record = [];
        call.Baggage = [];
        channel.OwnCalls[call.CallId] = call;
        messenger.Backpressure.Release(call);
    }

    /// <summary>Withdraws a call. The call is not handled if it has not arrived yet, and otherwise its handler is aborted.</summary>
    public void WithdrawCall(Transmission call)
    {
        if (call is { HasEnded: false, Sent: var (channel, number) })
        {
            channel.Outbox.Replace(number, ChannelRecords.Nothing);

            if (call.MayHaveArrived)
            {
                messenger.Writer.Append(channel, ChannelRecords.Cancel(call.CallId));
            }
        }
    }

    /// <summary>Fails all calls of this process that wait for a reply on a channel.</summary>
    /// <param name="channel">The channel whose calls fail.</param>
    /// <param name="reason">What the other process has done, for the text of the error.</param>
    /// <param name="isUnhandled">Whether the other process has handled none of the calls. A farewell proves that, because it follows all replies.</param>
    public void FailCalls(PeerChannel channel, string reason, bool isUnhandled = false)
    {
        foreach (var call in channel.OwnCalls.Values.ToList())
        {
            messenger.Transmissions.Cancel(
                call,
                MessageErrors.MemberGone(channel.Peer, reason, call.MayHaveArrived && !isUnhandled)
            );
        }
    }

    /// <summary>Fails the outgoing calls of a channel, and aborts its incoming calls.</summary>
    public void AbortCalls(PeerChannel channel)
    {
        FailCalls(channel, "is down or has stopped");

        // The callers get a reply, because the other process may still be running and waiting, if only this end considered it gone.
        AbortIncomingCalls(
            channel,
            "It was cancelled, because its member had lost contact with the caller."u8
        );
    }

    public void AbortIncomingCalls(PeerChannel channel, ReadOnlySpan<byte> reason)
    {
        foreach (var call in channel.IncomingCalls.Values.ToList())
        {
            Reply(call, ChannelRecords.Reply(call.Id, CallOutcome.HandlerFailed, reason));
            call.Aborted?.Invoke();
        }
    }

    public bool TryAcceptCall(
        PeerChannel channel,
        ulong id,
        string name,
        Inbox? inbox,
        TraceHeaders trace,
        ReadOnlySpan<byte> payload
    )
    {
        if (channel.IncomingCalls.ContainsKey(id))
        {
            return false;
        }

        // No reply is needed, because the caller will receive the farewell, which ends its call.
        if (channel.HasSaidFarewell)
        {
            return true;
        }

        if (
            inbox is null
            || inbox.Allowance.IncomingCalls >= inbox.Allowance.MaxCalls
            || messenger.Credit.IsOverflowing(inbox.Subscribers[0])
        )
        {
            messenger.Writer.Append(
                channel,
                ChannelRecords.Reply(id, inbox is null ? CallOutcome.NoReceiver : CallOutcome.Overloaded, [])
            );
            return true;
        }

        var call = new IncomingCall(channel, id, inbox.Allowance);
        channel.IncomingCalls[id] = call;
        call.Allowance.IncomingCalls++;

        // A call has one reply, so only the oldest subscription gets it.
        inbox
            .Subscribers[0]
            .Add(
                new SwimMessage(SwimMessageKind.Call, name, channel.Peer.Identity, RecordReader.Copy(payload))
                {
                    Trace = trace,
                    Call = call,
                }
            );
        messenger.Credit.PauseIfFull(channel, inbox);
        return true;
    }

    public bool TryReadReply(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var id = reader.ReadNumber<ulong>();
        var outcome = (CallOutcome)reader.ReadNumber<byte>();
        var payload = reader.Rest;

        if (reader.HasFailed || outcome > CallOutcome.Overloaded)
        {
            return false;
        }

        if (!channel.OwnCalls.TryGetValue(id, out var call))
        {
            return true;
        }

        if (outcome == CallOutcome.Replied)
        {
            messenger.Transmissions.End(call, null, RecordReader.Copy(payload));
            return true;
        }

        var reason = Encoding.UTF8.GetString(
            payload[..Math.Min(payload.Length, 4 * MessageBounds.MaxReasonLength)]
        );
        messenger.Transmissions.End(call, MessageErrors.Of(outcome, channel.Peer, call.Name, reason));
        return true;
    }

    public void OnCancel(PeerChannel channel, ulong id)
    {
        if (channel.IncomingCalls.TryGetValue(id, out var call))
        {
            EndIncoming(call);
            call.Aborted?.Invoke();

            if (state.IsStopping)
            {
                messenger.Channels.Review(channel);
            }
        }
    }

    private static void EndIncoming(IncomingCall call)
    {
        call.HasEnded = true;
        call.Channel.IncomingCalls.Remove(call.Id);
        call.Allowance.IncomingCalls--;
    }
}
