namespace Swim.Host;

/// <summary>Numbers the records for a channel, and writes them into the frames of its connection.</summary>
internal sealed class RecordWriter(Messenger messenger, MessengerState state)
{
    // A few callers that each wait for their reply fill no frame with so many records.
    private const int MinBatchRecords = 4;

    // In a frame of this size, the call to the system costs little beside the records.
    private const int LargeBatchSize = ChannelFrames.BatchSize / 4;

    /// <summary>The next frame to write, which is valid until the next call. If there is none, the socket waits for a flush.</summary>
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

    /// <summary>Gives a record its number, and has it sent.</summary>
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
            var granted = new Dictionary<string, long>(channel.FullHere);
            QueueCredit.ClearGrants(channel);
            messenger.Backpressure.OnCredit(channel, granted);
        }
        else if (channel.IsConnected)
        {
            channel.Connection!.Flush();
        }
    }

    /// <summary>Returns how many numbered records it has written.</summary>
    private int WriteRecords(PeerChannel channel, ChannelFrames frames)
    {
        if (channel.IsStatusDue || (channel.Outbox.HasUnsent && channel.UnreportedBytes > 0))
        {
            frames.Write(
                ChannelRecords.Status(channel.Received, channel.IsPingDue ? state.Now : 0, channel.FullHere)
            );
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
