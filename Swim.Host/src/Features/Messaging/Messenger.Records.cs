using System.Text;

namespace Swim.Host;

/// <content>Writes the frames of open connections, and reads their records.</content>
internal sealed partial class Messenger
{
    // A receiver that sends nothing itself acknowledges after this many bytes, or with its next heartbeat.
    private const int AcknowledgeAfterBytes = 128 << 10;

    /// <summary>The next bytes to write, which are valid until the next call. If there are none, the socket waits for a flush.</summary>
    public ReadOnlyMemory<byte> TakeOutput(ChannelConnection connection)
    {
        if (connection.Stage != ConnectionStage.Closed && connection.Handshake.TryDequeue(out var greeting))
        {
            return greeting;
        }

        if (
            connection.Stage == ConnectionStage.Open
            && (IsSilent(connection) || connection.Frames.Cipher?.IsWornOut == true)
        )
        {
            Close(connection);
        }

        if (connection is { Stage: ConnectionStage.Open, Channel: { } channel })
        {
            WriteRecords(channel, connection.Frames);

            if (connection.Frames.PendingSize > 0)
            {
                return connection.Frames.EndFrame();
            }
        }

        connection.IsWriting = false;
        CheckStopped();
        return default;
    }

    /// <summary>So many bytes arrived in the room of the connection's frames.</summary>
    public void Received(ChannelConnection connection, int count)
    {
        connection.HeardAt = Now;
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
                TryWelcome(connection, frame);
                continue;
            }

            isFaulty = connection.Stage switch
            {
                ConnectionStage.Greeting => !TryTakeAnswer(connection, frame),
                ConnectionStage.Resuming => !TryResume(connection, frame),
                _ => !TryTakeRecords(connection.Channel!, frame),
            };
        }

        if (isFaulty)
        {
            telemetry.Refused(ChannelRefusal.Frame);
            Close(connection);
        }

        CheckStopped();
    }

    private void WriteRecords(PeerChannel channel, ChannelFrames frames)
    {
        if (channel.IsStatusDue || (channel.Outbox.HasUnsent && channel.UnreportedBytes > 0))
        {
            frames.Write(
                ChannelRecords.Status(channel.Received, channel.IsPingDue ? Now : 0, channel.FullHere)
            );
            ClearCredit(channel);
            channel.IsStatusDue = false;
            channel.IsPingDue = false;
            channel.UnreportedBytes = 0;
        }

        while (channel.Outbox.HasUnsent && frames.PendingSize < ChannelFrames.BatchSize)
        {
            frames.Write(channel.Outbox.TakeUnsent());
        }
    }

    /// <summary>Gives a record its number, and has it sent.</summary>
    private void Append(PeerChannel channel, byte[] record)
    {
        if (channel.IsLocal)
        {
            TryTakeNumbered(channel, (RecordKind)record[0], record.AsSpan(ChannelRecords.HeadSize));
            return;
        }

        channel.Outbox.Append(record);
        channel.IsOutboxFull |= channel.Outbox.Bytes >= options.BufferBytes;
        channel.UsedAt = Now;

        if (channel.IsConnected)
        {
            channel.Connection!.Flush();
        }
        else
        {
            Reconnect(channel);
        }
    }

    /// <summary>Dials for a channel that has new work and no open connection. Ticks then watch it, so that a failed dial is repeated.</summary>
    private void Reconnect(PeerChannel channel)
    {
        if (channel.Presence == Presence.Present && !IsClosed)
        {
            _watched.Add(channel);
            DialIfNeeded(channel);
        }
    }

    private void SendStatus(PeerChannel channel)
    {
        channel.IsStatusDue = true;

        if (channel.IsLocal)
        {
            var granted = new Dictionary<string, long>(channel.FullHere);
            ClearCredit(channel);
            TakeFullNames(channel, granted);
        }
        else if (channel.IsConnected)
        {
            channel.Connection!.Flush();
        }
    }

    private static void ClearCredit(PeerChannel channel)
    {
        foreach (var name in channel.FullHere.Keys)
        {
            channel.FullHere[name] = 0;
        }
    }

    /// <summary>Returns false if a record is malformed, or the other end breaks a rule.</summary>
    private bool TryTakeRecords(PeerChannel channel, ReadOnlySpan<byte> frame)
    {
        while (!frame.IsEmpty)
        {
            if (!ChannelRecords.TryTake(ref frame, out var kind, out var body))
            {
                return false;
            }

            if (kind == RecordKind.Status)
            {
                if (!TryTakeStatus(channel, body))
                {
                    return false;
                }

                continue;
            }

            // After its farewell a process only answers pings, which no longer matter.
            if (!channel.HasPeerStopped && !TryTakeNumbered(channel, kind, body))
            {
                return false;
            }

            channel.Received++;
            channel.UnreportedBytes += ChannelRecords.HeadSize + body.Length + MessageBounds.Overhead;
            channel.UsedAt = Now;
        }

        if (
            channel.UnreportedBytes >= AcknowledgeAfterBytes
            || ((_isStopping || channel.HasPeerStopped) && channel.UnreportedBytes > 0)
        )
        {
            SendStatus(channel);
        }

        // Replies and echoes are added without a wait, so a process that asks for them and never acknowledges must be stopped.
        return channel.Outbox.Bytes < 2 * ReplyLimit;
    }

    private bool TryTakeStatus(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new ContentReader(body);
        var received = reader.ReadNumber<ulong>();
        var ping = reader.ReadNumber<ulong>();
        var granted = new Dictionary<string, long>(StringComparer.Ordinal);

        while (!reader.Rest.IsEmpty && !reader.HasFailed && granted.Count < MessagingOptions.MaxNames)
        {
            granted[reader.ReadText()] = (long)Math.Min(reader.ReadNumber<ulong>(), int.MaxValue);
        }

        if (reader.HasFailed || !reader.Rest.IsEmpty || !channel.Outbox.TryAcknowledge(received))
        {
            return false;
        }

        TakeFullNames(channel, granted);

        // R20.7: the echo follows all that was accepted so far, or the gaps that stand for it. A gap that is behind a waiting message
        // cannot be sent yet, so the ping then stays unanswered.
        if (
            ping != 0
            && !channel.HasSaidFarewell
            && !channel.Lanes.Values.Any(lane => lane.HasGapBehindWaiter)
        )
        {
            ReportMissed(channel);
            Append(channel, ChannelRecords.Echo(ping));
        }

        return true;
    }

    private bool TryTakeNumbered(PeerChannel channel, RecordKind kind, ReadOnlySpan<byte> body)
    {
        var reader = new ContentReader(body);

        switch (kind)
        {
            case RecordKind.Sent or RecordKind.Published or RecordKind.Call:
                return TryTakeMessage(channel, kind, body);
            case RecordKind.Reply:
                return TryTakeReply(channel, body);
            case RecordKind.Cancel:
                TakeCancel(channel, reader.ReadNumber<ulong>());
                return !reader.HasFailed;
            case RecordKind.Gap:
                return TryTakeGap(channel, body);
            case RecordKind.Started:
                return TryTakeStarted(channel, body);
            case RecordKind.Ended:
                TakeEnded(channel, FindInbox(ref reader));
                return !reader.HasFailed;
            case RecordKind.Echo:
                var ping = reader.ReadNumber<ulong>();
                channel.WholeAsOf = Math.Max(channel.WholeAsOf, (long)Math.Min(ping, (ulong)Now));
                return !reader.HasFailed;
            case RecordKind.Farewell:
                MarkEnd(channel, isFarewell: true);
                channel.HasPeerStopped = true;
                FailCalls(channel, "has stopped", isUnhandled: true);
                EndFeeds(channel);
                Review(channel);
                return true;
            case RecordKind.Nothing:
                channel.NextTrace = ChannelRecords.ReadBaggage(body);
                return true;
            default:
                return false;
        }
    }

    private bool TryTakeGap(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new ContentReader(body);
        var inbox = FindInbox(ref reader);
        var count = reader.ReadNumber<ulong>();

        if (!reader.HasFailed && inbox is not null)
        {
            TakeGap(channel, inbox, count is 0 or > long.MaxValue ? null : (long)count);
        }

        return !reader.HasFailed;
    }

    private bool TryTakeStarted(PeerChannel channel, ReadOnlySpan<byte> body)
    {
        var reader = new ContentReader(body);
        var inbox = FindInbox(ref reader);
        var serial = reader.ReadNumber<ulong>();
        var ticksSinceMissed = reader.ReadNumber<ulong>();

        if (!reader.HasFailed && inbox is not null)
        {
            TakeStarted(channel, inbox, serial, ticksSinceMissed);
        }

        return !reader.HasFailed;
    }

    private bool TryTakeMessage(PeerChannel channel, RecordKind kind, ReadOnlySpan<byte> body)
    {
        var reader = new ContentReader(body);
        var callId = kind == RecordKind.Call ? reader.ReadNumber<ulong>() : 0;
        var named = reader;
        var inbox = FindInbox(ref reader);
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

        // The message that the baggage was for may have been replaced by a gap.
        if (channel.NextTrace is { } announced)
        {
            trace = announced.Parent == trace.Parent ? trace with { Baggage = announced.Baggage } : trace;
            channel.NextTrace = null;
        }

        if (kind == RecordKind.Call)
        {
            var name = inbox?.Name ?? named.ReadText();
            return TryTakeCall(channel, callId, name, inbox ?? InboxOfAlias(name), trace, payload);
        }

        if (inbox is not null)
        {
            Deliver(channel, inbox, trace, payload);
        }
        else if (kind == RecordKind.Sent)
        {
            ReportUnclaimed(channel, named.ReadText());
        }

        return true;
    }

    /// <summary>Reads a name, and finds its inbox without making a string of it.</summary>
    private Inbox? FindInbox(ref ContentReader reader)
    {
        var bytes = reader.ReadBytes(reader.ReadNumber<ushort>());
        Span<char> name = stackalloc char[SharedItem.MaxKeyLength];
        return
            Encoding.UTF8.TryGetChars(bytes, name, out var length)
            && _inboxes.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name[..length], out var inbox)
            ? inbox
            : null;
    }

    private static byte[] Copy(ReadOnlySpan<byte> payload)
    {
        var copy = GC.AllocateUninitializedArray<byte>(payload.Length);
        payload.CopyTo(copy);
        return copy;
    }
}
