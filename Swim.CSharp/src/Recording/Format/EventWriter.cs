using Swim.Core;

namespace Swim.Recording.Format;

/// <summary>
/// Writes events. The last part of an event (the frame of a packet, a payload) has no length: it extends to the end
/// of the entry.
/// </summary>
/// <param name="codec">The codec of identities.</param>
/// <param name="keepsPayloads">Whether custom broadcasts and the contents of shared items are written as they are, or as zeros.</param>
internal sealed class EventWriter<TIdentity>(ICodec<TIdentity> codec, bool keepsPayloads)
{
    private readonly PacketCodec<TIdentity> _packets = new(codec);
    private readonly List<bool> _invalidated = [];
    private ReadOnlyMemory<byte>[] _blanks = [];
    private byte[] _zeros = [];

    /// <summary>Writes what happened to a member.</summary>
    /// <param name="writer">The buffer to write to.</param>
    /// <param name="before">The state of the member before the event.</param>
    /// <param name="happened">The event.</param>
    /// <exception cref="RecordingException">The format, or a packet, cannot hold the event.</exception>
    public void Write(ByteWriter writer, State<TIdentity> before, in Event<TIdentity> happened)
    {
        WriteAges(writer, happened);
        writer.Byte((byte)EventKinds.Of(happened));

        switch (EventKinds.Of(happened))
        {
            case EventKind.PacketReceived:
            case EventKind.StreamReceived:
                WriteFrame(writer, happened.packet);
                break;
            case EventKind.TimerFired:
                writer.WriteTimer(codec, happened.timer!);
                break;
            case EventKind.StreamFailed:
            case EventKind.PortReportedClosed:
            case EventKind.CrashSuspected:
                writer.WriteIdentity(codec, happened.peer!);
                break;
            case EventKind.AnnounceTo:
                writer.WriteIdentity(codec, happened.destination!);
                break;
            case EventKind.ChangeIdentity:
                writer.WriteIdentity(codec, happened.next!);
                break;
            case EventKind.ApplyMany:
                writer.Flag(happened.disseminate);
                writer.WriteRecords(codec, happened.updates);
                break;
            case EventKind.HealthObserved:
                writer.Flag(happened.isHealthy);
                break;
            case EventKind.Share:
                writer.Byte((byte)happened.itemKind);
                writer.Text(happened.name!);
                writer.Bytes(keepsPayloads ? happened.content.Span : Zeros(happened.content.Length));
                break;
            case EventKind.ChangeState:
                writer.Byte((byte)(EventKinds.FirstStateChange + (byte)happened.change));
                WriteAbout(writer, happened.state!, happened.state!.Content);
                break;
            case EventKind.AnswerEvent:
                WriteAbout(writer, happened.asked!, happened.content);
                break;
            case EventKind.BroadcastAccepted:
                writer.Bits(AnswersOf(happened.key!, before));
                writer.Bytes(keepsPayloads ? happened.payload.Span : Zeros(happened.payload.Length));
                break;
        }
    }

    /// <summary>An age names the uptime of this member, so the bytes of a packet cannot hold it.</summary>
    private static void WriteAges(ByteWriter writer, in Event<TIdentity> happened)
    {
        ReadOnlySpan<SharedItem<TIdentity>> items =
            happened.IsPacketReceived ? happened.packet.Items
            : happened.IsChangeState ? new SharedItem<TIdentity>[] { happened.state! }
            : [];

        for (var index = 0; index < items.Length; index++)
        {
            if (items[index].Age is { } age)
            {
                writer.Byte((byte)EventKind.Age);
                writer.Varint((ulong)index);
                writer.WriteAge(age);
            }
        }
    }

    /// <summary>Writes the owner, version and key of the item that an event is about, and then the content of the event.</summary>
    private void WriteAbout(ByteWriter writer, SharedItem<TIdentity> item, ReadOnlyMemory<byte> content)
    {
        writer.WriteIdentity(codec, item.Owner);
        writer.Varint(item.Version);
        writer.Text(item.Key);
        writer.Bytes(keepsPayloads ? content.Span : Zeros(content.Length));
    }

    private void WriteFrame(ByteWriter writer, Packet<TIdentity> packet)
    {
        RequireForm(packet);

        if (!keepsPayloads && packet.Broadcasts.Count + packet.Items.Count > 0)
        {
            packet = new Packet<TIdentity>(
                packet.Header,
                packet.Updates,
                Blank(packet.Broadcasts),
                packet.Digest,
                PacketExtras<TIdentity>.Of(packet.Sync, Blank(packet.Items)),
                packet.Channel
            );
        }

        int length;

        while (!_packets.TryEncode(packet, writer.Free, out length))
        {
            writer.Grow();
        }

        writer.Take(length);
    }

    /// <summary>Refuses a packet that has no encoding. A packet that was decoded always has one.</summary>
    private static void RequireForm(in Packet<TIdentity> packet)
    {
        var kind = packet.Header.Kind;

        var isGood =
            (Message.carriesBroadcasts(kind) || packet.Broadcasts.Count == 0)
            && (
                kind <= MessageKind.SyncReply && kind is not (MessageKind.Broadcast or MessageKind.SyncDigest)
                || packet.Updates.Count == 0
            )
            && (packet.Sync is not null) == Message.isSync(kind)
            && (packet.Digest == 0 || kind == MessageKind.Ack)
            && (packet.Items.Count == 0 ? kind <= MessageKind.SyncReply : Message.carriesItems(kind))
            && packet.Items.Count <= ushort.MaxValue
            && (kind is not (MessageKind.Announce or MessageKind.TurnUndead) || packet.Updates.Count <= 1)
            && packet.Updates.Count <= ushort.MaxValue;

        foreach (var payload in packet.Broadcasts.AsSpan())
        {
            isGood &= payload.Length is > 0 and <= ushort.MaxValue;
        }

        if (!isGood)
        {
            throw new RecordingException(
                $"A packet that has no encoding cannot be recorded: {packet.Header}."
            );
        }
    }

    /// <summary>What the key answers about each waiting item, from the last slot to the first.</summary>
    private List<bool> AnswersOf(BroadcastKey key, State<TIdentity> before)
    {
        var waiting = before.Broadcasts.Entries;
        _invalidated.Clear();

        for (var slot = waiting.Count - 1; slot >= 0; slot--)
        {
            _invalidated.Add(key.Invalidates(waiting[slot]!.Item.Key));
        }

        return _invalidated;
    }

    private ArraySegment<ReadOnlyMemory<byte>> Blank(ArraySegment<ReadOnlyMemory<byte>> payloads)
    {
        if (_blanks.Length < payloads.Count)
        {
            _blanks = new ReadOnlyMemory<byte>[payloads.Count * 2];
        }

        // Makes room for the longest first, so that all are parts of the same zeros.
        foreach (var payload in payloads.AsSpan())
        {
            Zeros(payload.Length);
        }

        for (var index = 0; index < payloads.Count; index++)
        {
            _blanks[index] = _zeros.AsMemory(0, payloads[index].Length);
        }

        return new ArraySegment<ReadOnlyMemory<byte>>(_blanks, 0, payloads.Count);
    }

    private static ArraySegment<SharedItem<TIdentity>> Blank(ArraySegment<SharedItem<TIdentity>> items) =>
        items.Count == 0
            ? items
            : items
                .Select(item => new SharedItem<TIdentity>(
                    item.Kind,
                    item.Key,
                    item.Owner,
                    item.Version,
                    item.Length,
                    new byte[item.Content.Length]
                ))
                .ToArray();

    private ReadOnlySpan<byte> Zeros(int length)
    {
        if (_zeros.Length < length)
        {
            _zeros = new byte[Math.Max(length, 2048)];
        }

        return _zeros.AsSpan(0, length);
    }
}
