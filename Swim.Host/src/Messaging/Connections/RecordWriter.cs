namespace Swim.Host;

/// <summary>Numbers the records for a channel, and writes them into the frames of its connection.</summary>
internal sealed class RecordWriter(Messenger messenger, MessengerState state)
{
    /// <summary>The next bytes to write, which are valid until the next call. If there are none, the socket waits for a flush.</summary>
    public ReadOnlyMemory<byte> TakeOutput(ChannelConnection connection)
    {
        if (connection.Stage != ConnectionStage.Closed && connection.Handshake.TryDequeue(out var greeting))
        {
            return greeting;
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
            WriteRecords(channel, connection.Frames);

            if (connection.Frames.PendingSize > 0)
            {
                return connection.Frames.EndFrame();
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
            messenger.Reader.TryTakeNumbered(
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
            messenger.Backpressure.TakeFullNames(channel, granted);
        }
        else if (channel.IsConnected)
        {
            channel.Connection!.Flush();
        }
    }

    private void WriteRecords(PeerChannel channel, ChannelFrames frames)
    {
        if (channel.IsStatusDue || (channel.Outbox.HasUnsent && channel.UnreportedBytes > 0))
        {
            frames.Write(
                ChannelRecords.Status(channel.Received, channel.IsPingDue ? state.Now : 0, channel.FullHere)
            );
            QueueCredit.ClearGrants(channel);
            channel.NoteStatusSent();
        }

        while (channel.Outbox.HasUnsent && frames.PendingSize < ChannelFrames.BatchSize)
        {
            frames.Write(channel.Outbox.TakeUnsent());
        }
    }
}
