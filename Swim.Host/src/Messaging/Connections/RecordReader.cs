namespace Swim.Host;

/// <summary>Reads the frames of a connection, and dispatches each record in them, such as a message or a reply, to its part of the messenger.</summary>
internal sealed class RecordReader(Messenger messenger, MessengerState state)
{
    // A receiver that sends nothing itself acknowledges after this many bytes, or with its next heartbeat.
    private const int AcknowledgeAfterBytes = 128 << 10;

    /// <summary>Counts the records that have arrived on all connections, except for heartbeats and their echoes.</summary>
    public long MessageCount { get; private set; }

    /// <summary>Handles bytes that have arrived in the connection's <see cref="ChannelFrames.ReceiveBuffer"/>, and reads all frames that are now complete.</summary>
    public void Received(ChannelConnection connection, int count)
    {
        connection.HeardAt = state.Now;
        connection.Frames.Filled(count);
        var isFaulty = false;

        while (connection.Stage != ConnectionStage.Closed && !isFaulty)
        {
            var isOpen = connection.Stage == ConnectionStage.Open;
            var maxSize = isOpen ? ChannelFrames.MaxSize : ChannelFrames.MaxHandshakeSize;

            if (!connection.Frames.TryRead(maxSize, out var frame, out isFaulty))
            {
                break;
            }

            if (connection is { Stage: ConnectionStage.Greeting, IsOwn: false })
            {
                messenger.Handshakes.TryWelcome(connection, frame);
                continue;
            }

            isFaulty = connection.Stage switch
            {
                ConnectionStage.Greeting => !messenger.Handshakes.TryAcceptAnswer(connection, frame),
                ConnectionStage.Resuming => !messenger.Handshakes.TryResume(connection, frame),
                _ => !TryReadRecords(connection.Channel!, frame),
            };
        }

        if (isFaulty)
        {
            state.Telemetry.Refused(ChannelRefusal.Frame);
            messenger.Connections.Close(connection);
        }

        messenger.Stopping.CheckStopped();
    }

    public bool TryReadNumbered(PeerChannel channel, RecordKind kind, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);

        switch (kind)
        {
            case RecordKind.Sent or RecordKind.Published or RecordKind.Call:
                return TryReadMessage(channel, kind, body);
            case RecordKind.Reply:
                return messenger.Calls.TryReadReply(channel, body);
            case RecordKind.Cancel:
                messenger.Calls.OnCancel(channel, reader.ReadNumber<ulong>());
                return !reader.HasFailed;
            case RecordKind.Gap:
                return TryReadGap(channel, body);
            case RecordKind.Started:
                return TryReadStarted(channel, body);
            case RecordKind.Ended:
                messenger.Subscriptions.OnEnded(channel, messenger.Subscriptions.FindInbox(ref reader));
                return !reader.HasFailed;
            case RecordKind.Echo:
                var ping = reader.ReadNumber<ulong>();
                channel.OnEcho((long)Math.Min(ping, (ulong)state.Now));
                return !reader.HasFailed;
            case RecordKind.Farewell:
                messenger.Subscriptions.MarkEnd(channel, isFarewell: true);
                channel.Signs.Stopped();
                messenger.Calls.FailCalls(channel, "has stopped", isUnhandled: true);
                messenger.Publications.EndFeeds(channel);
                messenger.Channels.Review(channel);
                return true;
            case RecordKind.Nothing:
                channel.KeepBaggage(ChannelRecords.ReadBaggage(body));
                return true;
            default:
                return false;
        }
    }

    public static byte[] Copy(ReadOnlySpan<byte> payload)
    {
        var copy = GC.AllocateUninitializedArray<byte>(payload.Length);
        payload.CopyTo(copy);
        return copy;
    }

    /// <summary>Handles the records of one frame. Returns false if a record is malformed, or the other end breaks a rule.</summary>
    private bool TryReadRecords(PeerChannel channel, ReadOnlySpan<byte> frame)
    {
        while (!frame.IsEmpty)
        {
            if (!ChannelRecords.TryRead(ref frame, out var kind, out var body))
            {
                return false;
            }

            if (kind == RecordKind.Status)
            {
                if (!TryReadStatus(channel, body))
                {
                    return false;
                }

                continue;
            }

            // Records after a farewell are only counted, because the process then only answers pings, which no longer matter.
            if (!channel.HasPeerStopped && !TryReadNumbered(channel, kind, body))
            {
                return false;
            }

            channel.CountReceived(state.Now);

            // An echo does not trigger a status, because the next heartbeat acknowledges the echo.
            if (kind != RecordKind.Echo)
            {
                MessageCount++;
                channel.CountUnreported(ChannelRecords.HeadSize + body.Length + MessageBounds.Overhead);
            }
        }

        if (
            channel.UnreportedBytes >= AcknowledgeAfterBytes
            || ((state.IsStopping || channel.HasPeerStopped) && channel.UnreportedBytes > 0)
        )
        {
            messenger.Writer.SendStatus(channel);
        }

        // Replies and echoes enter the outbox without waiting for room, so a process that asks for them and never acknowledges must be disconnected.
        return channel.Outbox.Bytes < 2 * messenger.Calls.ReplyLimit;
    }

    private bool TryReadStatus(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var received = reader.ReadNumber<ulong>();
        var ping = reader.ReadNumber<ulong>();
        var first = channel.Outbox.First;
        var granted = new Dictionary<string, long>(StringComparer.Ordinal);

        while (!reader.Rest.IsEmpty && !reader.HasFailed && granted.Count < MessagingOptions.MaxNames)
        {
            granted[reader.ReadText()] = (long)Math.Min(reader.ReadNumber<ulong>(), int.MaxValue);
        }

        if (reader.HasFailed || !reader.Rest.IsEmpty || !channel.Outbox.TryAcknowledge(received))
        {
            return false;
        }

        messenger.Backpressure.OnCredit(channel, granted, hasAcknowledged: channel.Outbox.First > first);

        // R20.7: the echo must follow all messages that were accepted so far, or the gaps that replace them. A gap that is behind a waiting message
        // cannot be sent yet, so the ping then stays unanswered.
        if (
            ping != 0
            && !channel.HasSaidFarewell
            && !channel.Lanes.Values.Any(lane => lane.HasGapBehindWaiter)
        )
        {
            messenger.Heartbeats.Answer(channel);
            messenger.Backpressure.ReportMissed(channel);
            messenger.Writer.Append(channel, ChannelRecords.Echo(ping));
        }

        return true;
    }

    private bool TryReadGap(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var inbox = messenger.Subscriptions.FindInbox(ref reader);
        var count = reader.ReadNumber<ulong>();

        if (!reader.HasFailed && inbox is not null)
        {
            messenger.Subscriptions.OnGap(channel, inbox, count is 0 or > long.MaxValue ? null : (long)count);

            if (!reader.Rest.IsEmpty && reader.ReadNumber<ulong>() == 1)
            {
                messenger.Credit.FallBehind(channel, inbox);
            }
        }

        return !reader.HasFailed;
    }

    private bool TryReadStarted(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var inbox = messenger.Subscriptions.FindInbox(ref reader);
        var serial = reader.ReadNumber<ulong>();
        var ticksSinceMissed = reader.ReadNumber<ulong>();

        if (!reader.HasFailed && inbox is not null)
        {
            messenger.Subscriptions.OnStarted(channel, inbox, serial, ticksSinceMissed);
        }

        return !reader.HasFailed;
    }

    private bool TryReadMessage(PeerChannel channel, RecordKind kind, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var callId = kind == RecordKind.Call ? reader.ReadNumber<ulong>() : 0;
        var named = reader;
        var inbox = messenger.Subscriptions.FindInbox(ref reader);
        var trace = new TraceHeaders(reader.ReadText(), reader.ReadText());
        var payload = reader.Rest;

        if (
            reader.HasFailed
            || payload.Length > MessagingOptions.MaxPayloadBytes
            || Math.Max(trace.Parent.Length, trace.State.Length) > TraceHeaders.MaxSize
        )
        {
            return false;
        }

        channel.AddBaggageTo(ref trace);

        if (kind == RecordKind.Call)
        {
            var name = inbox?.Name ?? named.ReadText();
            return messenger.Calls.TryAcceptCall(channel, callId, name, inbox, trace, payload);
        }

        if (inbox is not null)
        {
            messenger.Subscriptions.Deliver(channel, inbox, trace, payload);
        }
        else if (kind == RecordKind.Sent)
        {
            messenger.Losses.ReportUnclaimed(channel, named.ReadText());
        }

        return true;
    }
}
