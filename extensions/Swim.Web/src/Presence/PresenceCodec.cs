using System.Text;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>Writes and reads the frames of presence.</summary>
internal static class PresenceCodec
{
    public const byte Version = 1;

    private enum Kind : byte
    {
        SlotBatch = 1,
        SlotRequest,
        SlotPage,
        LeaverRequest,
        LeaverPage,
        CloseRequest,
        CloseReply,
    }

    private delegate T ItemReader<T>(ref FieldReader reader);

    public static byte[] Write(PresenceFrame frame)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Version);

        switch (frame)
        {
            case SlotBatch batch:
                writer.Write((byte)Kind.SlotBatch);
                writer.Write(batch.Version);
                WriteList(writer, batch.Slots, WriteSlot);
                break;
            case SlotRequest request:
                writer.Write((byte)Kind.SlotRequest);
                writer.Write(request.From);
                break;
            case SlotPage page:
                writer.Write((byte)Kind.SlotPage);
                writer.Write(page.Version);
                writer.Write(page.From);
                WriteList(writer, page.Slots, WriteSlot);
                break;
            case LeaverRequest request:
                writer.Write((byte)Kind.LeaverRequest);
                WritePlace(writer, request.After);
                break;
            case LeaverPage page:
                writer.Write((byte)Kind.LeaverPage);
                WritePlace(writer, page.Last);
                WriteList(writer, page.Leavers, WriteLeaver);
                break;
            case CloseRequest request:
                writer.Write((byte)Kind.CloseRequest);
                WriteText(writer, request.User);
                break;
            case CloseReply reply:
                writer.Write((byte)Kind.CloseReply);
                writer.Write(reply.Connections);
                break;
        }

        return stream.ToArray();
    }

    /// <summary>Returns null if the frame is malformed, or has another version or kind.</summary>
    public static PresenceFrame? Read(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Span is not [Version, var kind, .. var fields])
        {
            return null;
        }

        var reader = new FieldReader(fields);
        PresenceFrame? frame = (Kind)kind switch
        {
            Kind.SlotBatch => new SlotBatch(reader.Long(), ReadList(ref reader, ReadSlot)),
            Kind.SlotRequest => new SlotRequest(reader.Number(PresenceLimits.MaxSlots)),
            Kind.SlotPage => new SlotPage(
                reader.Long(),
                reader.Number(PresenceLimits.MaxSlots),
                ReadList(ref reader, ReadSlot)
            ),
            Kind.LeaverRequest => new LeaverRequest(reader.Place()),
            Kind.LeaverPage => new LeaverPage(reader.Place(), ReadList(ref reader, ReadLeaver)),
            Kind.CloseRequest => new CloseRequest(reader.User()),
            Kind.CloseReply => new CloseReply(reader.Number(int.MaxValue)),
            _ => null,
        };
        return reader.HasFailed ? null : frame;
    }

    private static void WriteList<T>(BinaryWriter writer, T[] items, Action<BinaryWriter, T> write)
    {
        writer.Write(items.Length);
        Array.ForEach(items, item => write(writer, item));
    }

    private static void WriteSlot(BinaryWriter writer, SlotContent content)
    {
        writer.Write(content.Slot);
        writer.Write(content.Connections);

        if (content.Connections > 0)
        {
            WriteText(writer, content.Group);
            WriteText(writer, content.User);
            WriteData(writer, content.Data);
            writer.Write(content.Timestamp);
        }
    }

    private static void WriteLeaver(BinaryWriter writer, LeaverContent leaver)
    {
        WriteText(writer, leaver.Group);
        WriteText(writer, leaver.User);
        WriteData(writer, leaver.Data);
        writer.Write((int)leaver.Remaining.TotalMilliseconds);
    }

    private static void WritePlace(BinaryWriter writer, LeaverPlace place)
    {
        writer.Write(place.EndsAt);
        writer.Write(place.Number);
    }

    private static void WriteData(BinaryWriter writer, string? data)
    {
        writer.Write(data is not null);

        if (data is not null)
        {
            WriteText(writer, data);
        }
    }

    private static void WriteText(BinaryWriter writer, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        writer.Write((ushort)bytes.Length);
        writer.Write(bytes);
    }

    private static T[] ReadList<T>(ref FieldReader reader, ItemReader<T> read)
    {
        // The list does not get that capacity, because the count may be a lie.
        List<T> items = [];

        for (var count = reader.Number(PresenceLimits.FrameItems); count > 0 && !reader.HasFailed; count--)
        {
            items.Add(read(ref reader));
        }

        return [.. items];
    }

    private static SlotContent ReadSlot(ref FieldReader reader)
    {
        var slot = reader.Number(PresenceLimits.MaxSlots - 1);
        return reader.Number(int.MaxValue) is > 0 and var connections
            ? new(slot, (uint)connections, reader.Group(), reader.User(), reader.Data(), reader.Long())
            : SlotContent.Free(slot);
    }

    private static LeaverContent ReadLeaver(ref FieldReader reader) =>
        new(
            reader.Group(),
            reader.User(),
            reader.Data(),
            TimeSpan.FromMilliseconds(reader.Number(int.MaxValue))
        );

    /// <summary>Also fails for a field that is out of its bounds.</summary>
    private ref struct FieldReader(ReadOnlySpan<byte> fields)
    {
        private ContentReader _reader = new(fields);
        private bool _isOutOfBounds;

        public bool HasFailed => _isOutOfBounds || _reader.HasFailed;

        public ulong Long() => _reader.ReadNumber<ulong>();

        public int Number(int most)
        {
            var number = _reader.ReadNumber<uint>();
            _isOutOfBounds |= number > most;
            return (int)number;
        }

        public LeaverPlace Place() => new((long)Long(), (long)Long());

        public string Group() => Text(0, PresenceLimits.MaxNameBytes);

        public string User() => Text(1, PresenceLimits.MaxNameBytes);

        public string? Data() =>
            _reader.ReadNumber<byte>() == 0 ? null : Text(0, PresenceLimits.MaxDataBytes);

        private string Text(int least, int most)
        {
            var text = _reader.ReadText();
            _isOutOfBounds |= text.Length < least || Encoding.UTF8.GetByteCount(text) > most;
            return text;
        }
    }
}
