namespace Swim.Host;

/// <summary>
/// Drops accepted messages that cannot be delivered. For each dropped message, the receiver gets a gap, which is a mark that messages are missing,
/// and the operator gets a count (R20.6).
/// </summary>
internal sealed class MessageLosses(MessengerState state)
{
    /// <summary>
    /// Replaces each message in an outbox by a gap of one message, under the same sequence number. If the other process comes back, it reports how
    /// many records it has received, and so gets a gap for exactly the messages that it lacks.
    /// </summary>
    public void DropMessages(PeerChannel channel, string reason)
    {
        var outbox = channel.Outbox;
        var sent = 0;

        for (var number = outbox.First; number < outbox.End; number++)
        {
            var kind = (RecordKind)outbox[number][0];

            if (kind is RecordKind.Sent or RecordKind.Published)
            {
                var name = ChannelRecords.NameOf(outbox[number]);
                outbox.Replace(number, ChannelRecords.Gap(name, 1));
                sent += kind == RecordKind.Sent ? 1 : 0;

                // A publish does not count as dropped if its subscriber has stopped gracefully.
                if (kind == RecordKind.Sent || !channel.HasPeerStopped)
                {
                    state.Telemetry.Dropped(name);
                }
            }
            else if (kind == RecordKind.Reply)
            {
                outbox.Replace(number, CallTable.DroppedReply(ChannelRecords.CallIdOf(outbox[number])));
            }
        }

        if (sent > 0)
        {
            Log.MessagesUnconfirmed(state.Logger, sent, $"{channel.Peer}", reason);
        }
    }

    /// <summary>Replaces the records that a process may or may not have received before it forgot the channel.</summary>
    public static void DropUncertain(PeerChannel channel)
    {
        var outbox = channel.Outbox;

        for (var number = outbox.First; number < outbox.Transmitted; number++)
        {
            var record = outbox[number];
            outbox.Replace(
                number,
                (RecordKind)record[0] switch
                {
                    RecordKind.Sent or RecordKind.Published or RecordKind.Gap => ChannelRecords.Gap(
                        ChannelRecords.NameOf(record),
                        null
                    ),
                    RecordKind.Started or RecordKind.Ended or RecordKind.Farewell => record,
                    _ => ChannelRecords.Nothing,
                }
            );
        }
    }

    /// <summary>Counts and logs a direct message that arrived just after its subscription had ended.</summary>
    public void ReportUnclaimed(PeerChannel channel, string name)
    {
        // The name is left out, because it comes from another process, and so must not become the value of a metric's attribute.
        state.Telemetry.Dropped(null);

        if (channel.TryWarnOfUnclaimed(state.Now))
        {
            Log.MessageUnclaimed(
                state.Logger,
                name[..Math.Min(name.Length, SharedItem.MaxKeyLength)],
                $"{channel.Peer}"
            );
        }
    }
}
