namespace Swim.Host;

/// <summary>Numbers the records of a channel, such as messages and replies, and writes them into the frames of the channel's connection.</summary>
internal sealed class RecordWriter(Messenger messenger, MessengerState state)
{
    // The fewest records with which a frame counts as a batch. A few callers that each wait for their reply put fewer records into a frame.
    private const int MinBatchRecords = 4;

    // The size from which a batch no longer counts as small, because the system call then costs little compared with the records.
    private const int LargeBatchSize = ChannelFrames.BatchSize / 4;

    /// <summary>Returns the next frame to write, which is valid until the next call. If the frame is empty, the socket waits for a flush.</summary>
    public OutgoingFrame DequeueOutput(ChannelConnection connection)
    {
        if (connection.Stage != ConnectionStage.Closed && connection.Handshake.TryDequeue(out var greeting))
        {
            return new OutgoingFrame(greeting, cipher: null);
        }

        if (
            connection.Stage == ConnectionStage.Open
            && (messenger.Connections.IsSilent(connection) || connection.Frames.Cipher?.IsWornOut == true)
        )
        {
            messenger.Connections.Close(connection);
        }

        if (connection is { Stage: ConnectionStage.Open, Channel: { } channel })
        {
            var records = WriteRecords(channel, connection.Frames);

            if (connection.Frames.PendingSize is > 0 and var size)
            {
                return connection.Frames.EndFrame() with
                {
                    IsSmallBatch = records >= MinBatchRecords && size < LargeBatchSize,
                };
            }
        }

        connection.IsWriting = false;
        messenger.Stopping.CheckStopped();
        return default;
    }

    /// <summary>Appends a record to the outbox of a channel, and requests a write or a dial. A record for this process itself is handled at once.</summary>
    public void Append(PeerChannel channel, byte[] record)
    {
        if (channel.IsLocal)
        {
            messenger.Reader.TryReadNumbered(
                channel,
                (RecordKind)record[0],
                record.AsSpan(ChannelRecords.HeadSize)
            );
            return;
        }

        channel.Append(record, state.Options.BufferBytes, state.Now);

        if (channel.IsConnected)
        {
            channel.Connection!.Flush();
        }
        else
        {
            messenger.Channels.Reconnect(channel);
        }
    }

    public void SendStatus(PeerChannel channel)
    {
        channel.RequestStatus();

        if (channel.IsLocal)
        {
            var granted = new Dictionary<string, long>(channel.LocalFullQueues);
            QueueCredit.ClearGrants(channel);
            messenger.Backpressure.OnCredit(channel, granted, hasAcknowledged: false);
        }
        else if (channel.IsConnected)
        {
            channel.Connection!.Flush();
        }
    }

    /// <summary>Writes a due status and the unsent records into the current frame. Returns how many numbered records were written.</summary>
    private int WriteRecords(PeerChannel channel, ChannelFrames frames)
    {
        if (channel.IsStatusDue || (channel.Outbox.HasUnsent && channel.UnreportedBytes > 0))
        {
            var ping = channel.IsPingDue ? state.Now : 0;
            frames.Write(ChannelRecords.Status(channel.Received, ping, channel.LocalFullQueues));
            QueueCredit.ClearGrants(channel);
            channel.NoteStatusSent();
        }

        var records = 0;

        while (channel.Outbox.HasUnsent && frames.PendingSize < ChannelFrames.BatchSize)
        {
            frames.Write(channel.Outbox.DequeueUnsent());
            records++;
        }

        return records;
    }
}
