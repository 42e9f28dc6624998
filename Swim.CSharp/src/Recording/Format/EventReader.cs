using Swim.Core;

namespace Swim.Recording.Format;

/// <summary>
/// Reads what <see cref="EventWriter{TIdentity}"/> wrote. The events share no memory with the reader.
/// </summary>
internal sealed class EventReader<TIdentity>(ICodec<TIdentity> codec)
{
    private readonly PacketCodec<TIdentity> _packets = new(codec);

    /// <summary>Reads an event, which ends where the bytes do; null if it cannot be read.</summary>
    public Event<TIdentity>? Read(ref ByteReader reader)
    {
        List<(int Index, EventAge Age)>? ages = null;

        while (reader.Rest is [(byte)EventKind.Age, ..] && !reader.Failed)
        {
            reader.Byte();
            (ages ??= []).Add((reader.Int32(), reader.ReadAge()));
        }

        var happened = ReadWithoutAges(ref reader);
        var items = happened switch
        {
            { IsPacketReceived: true, packet.Items: var received } => received,
            { IsChangeState: true, state: { } changed } => new SharedItem<TIdentity>[] { changed! },
            _ => [],
        };

        foreach (var (index, age) in ages ?? [])
        {
            if (index >= items.Count)
            {
                reader.Fail();
                return null;
            }

            items[index].Age = age;
        }

        return happened;
    }

    private Event<TIdentity>? ReadWithoutAges(ref ByteReader reader)
    {
        switch ((EventKind)reader.Byte())
        {
            case EventKind.PacketReceived when !reader.Failed:
                return ReadFrame(ref reader, PacketChannel.Datagram);
            case EventKind.StreamReceived when !reader.Failed:
                return ReadFrame(ref reader, PacketChannel.Stream);
            case EventKind.StreamFailed:
                return Event<TIdentity>.NewStreamFailed(reader.ReadIdentity(codec));
            case EventKind.PortReportedClosed:
                return Event<TIdentity>.NewPortReportedClosed(reader.ReadIdentity(codec));
            case EventKind.CrashSuspected:
                return Event<TIdentity>.NewCrashSuspected(reader.ReadIdentity(codec));
            case EventKind.PassOnNews:
                return Event<TIdentity>.PassOnNews;
            case EventKind.TimerFired:
                return reader.ReadTimer(codec) is { } timer ? Event<TIdentity>.NewTimerFired(timer) : null;
            case EventKind.AnnounceTo:
                return Event<TIdentity>.NewAnnounceTo(reader.ReadIdentity(codec));
            case EventKind.GossipNow:
                return Event<TIdentity>.GossipNow;
            case EventKind.BroadcastNow:
                return Event<TIdentity>.BroadcastNow;
            case EventKind.LeaveCluster:
                return Event<TIdentity>.LeaveCluster;
            case EventKind.ChangeIdentity:
                return Event<TIdentity>.NewChangeIdentity(reader.ReadIdentity(codec));
            case EventKind.ReuseDownIdentity:
                return Event<TIdentity>.ReuseDownIdentity;
            case EventKind.ApplyMany:
                var disseminate = reader.Flag();
                return Event<TIdentity>.NewApplyMany(reader.ReadRecords(codec), disseminate);
            case EventKind.Share:
                var itemKind = (SharedItemKind)reader.Byte();

                if (itemKind > SharedItemKind.Event)
                {
                    reader.Fail();
                }

                var name = reader.Text();
                return Event<TIdentity>.NewShare(itemKind, name, reader.Remainder().ToArray());
            case EventKind.AnswerEvent:
                var owner = reader.ReadIdentity(codec);
                var version = reader.Varint();
                var asked = new SharedItem<TIdentity>(
                    SharedItemKind.Event,
                    reader.Text(),
                    owner,
                    version,
                    0,
                    ReadOnlyMemory<byte>.Empty
                );
                return Event<TIdentity>.NewAnswerEvent(asked, reader.Remainder().ToArray());
            case EventKind.ChangeState:
                return ReadChange(ref reader);
            case EventKind.BroadcastAccepted:
                var key = new RecordedKey(reader.Bits());
                return Event<TIdentity>.NewBroadcastAccepted(key, reader.Remainder().ToArray());
            case EventKind.BroadcastsHandled:
                return Event<TIdentity>.BroadcastsHandled;
            case EventKind.HealthObserved:
                return Event<TIdentity>.NewHealthObserved(reader.Flag());
            default:
                reader.Fail();
                return null;
        }
    }

    private Event<TIdentity> ReadChange(ref ByteReader reader)
    {
        var change = (StateChange)(byte)(reader.Byte() - EventKinds.FirstStateChange);

        if (change > StateChange.SayPastLimit)
        {
            reader.Fail();
        }

        var owner = reader.ReadIdentity(codec);
        var version = reader.Varint();
        var key = reader.Text();
        var value = reader.Remainder().ToArray();
        var state = new SharedItem<TIdentity>(SharedItemKind.State, key, owner, version, value.Length, value);
        return Event<TIdentity>.NewChangeState(change, state);
    }

    private Event<TIdentity>? ReadFrame(ref ByteReader reader, PacketChannel channel)
    {
        if (_packets.Decode(reader.Remainder(), channel, out var packet) != SwimError.None)
        {
            reader.Fail();
            return null;
        }

        // The codec reuses its list of updates.
        var updates = packet.Updates.ToArray();

        return Event<TIdentity>.NewPacketReceived(
            new Packet<TIdentity>(
                packet.Header,
                updates,
                packet.Broadcasts,
                packet.Digest,
                packet.Extras,
                packet.Channel
            )
        );
    }
}
