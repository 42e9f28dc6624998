using System.Text;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>Writes and reads the frames of presence.</summary>
internal static class PresenceCodec
{
    public const byte Version = 1;

    private const int UsualSize = 128;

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

    public static byte[] Write(PresenceFrame frame)
    {
        var writer = new FieldWriter(stackalloc byte[UsualSize]);
        writer.WriteNumber(Version);

        switch (frame)
        {
            case SlotBatch batch:
                writer.WriteNumber((byte)Kind.SlotBatch);
                writer.WriteNumber(batch.Version);
                writer.WriteList<uint, SlotContent>(batch.Slots, WriteSlot);
                break;
            case SlotRequest request:
                writer.WriteNumber((byte)Kind.SlotRequest);
                writer.WriteNumber(request.From);
                break;
            case SlotPage page:
                writer.WriteNumber((byte)Kind.SlotPage);
                writer.WriteNumber(page.Version);
                writer.WriteNumber(page.From);
                writer.WriteList<uint, SlotContent>(page.Slots, WriteSlot);
                break;
            case LeaverRequest request:
                writer.WriteNumber((byte)Kind.LeaverRequest);
                WritePlace(ref writer, request.After);
                break;
            case LeaverPage page:
                writer.WriteNumber((byte)Kind.LeaverPage);
                WritePlace(ref writer, page.Last);
                writer.WriteList<uint, LeaverContent>(page.Leavers, WriteLeaver);
                break;
            case CloseRequest request:
                writer.WriteNumber((byte)Kind.CloseRequest);
                writer.WriteText(request.User);
                break;
            case CloseReply reply:
                writer.WriteNumber((byte)Kind.CloseReply);
                writer.WriteNumber(reply.Connections);
                break;
        }

        return writer.ToArray();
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
            Kind.SlotBatch => new SlotBatch(reader.ReadNumber<ulong>(), ReadList(ref reader, ReadSlot)),
            Kind.SlotRequest => new SlotRequest(ReadInt(ref reader, PresenceLimits.MaxSlots)),
            Kind.SlotPage => new SlotPage(
                reader.ReadNumber<ulong>(),
                ReadInt(ref reader, PresenceLimits.MaxSlots),
                ReadList(ref reader, ReadSlot)
            ),
            Kind.LeaverRequest => new LeaverRequest(ReadPlace(ref reader)),
            Kind.LeaverPage => new LeaverPage(ReadPlace(ref reader), ReadList(ref reader, ReadLeaver)),
            Kind.CloseRequest => new CloseRequest(ReadUser(ref reader)),
            Kind.CloseReply => new CloseReply(ReadInt(ref reader)),
            _ => null,
        };
        return reader.HasFailed ? null : frame;
    }

    private static void WriteSlot(ref FieldWriter writer, SlotContent content)
    {
        writer.WriteNumber(content.Slot);
        writer.WriteNumber(content.Connections);

        if (content.Connections > 0)
        {
            writer.WriteText(content.Group);
            writer.WriteText(content.User);
            WriteData(ref writer, content.Data);
            writer.WriteNumber(content.Timestamp);
        }
    }

    private static void WriteLeaver(ref FieldWriter writer, LeaverContent leaver)
    {
        writer.WriteText(leaver.Group);
        writer.WriteText(leaver.User);
        WriteData(ref writer, leaver.Data);
        writer.WriteNumber((int)leaver.Remaining.TotalMilliseconds);
    }

    private static void WritePlace(ref FieldWriter writer, LeaverPlace place)
    {
        writer.WriteNumber(place.EndsAt);
        writer.WriteNumber(place.Number);
    }

    private static void WriteData(ref FieldWriter writer, string? data)
    {
        writer.WriteFlag(data is not null);

        if (data is not null)
        {
            writer.WriteText(data);
        }
    }

    private static T[] ReadList<T>(ref FieldReader reader, ItemReader<T> read) =>
        reader.ReadItems(reader.ReadCount<uint>(itemSize: 1, PresenceLimits.FrameItems), read);

    private static SlotContent ReadSlot(ref FieldReader reader)
    {
        var slot = ReadInt(ref reader, PresenceLimits.MaxSlots - 1);
        return ReadInt(ref reader) is > 0 and var connections
            ? new(
                slot,
                (uint)connections,
                ReadGroup(ref reader),
                ReadUser(ref reader),
                ReadData(ref reader),
                reader.ReadNumber<ulong>()
            )
            : SlotContent.Free(slot);
    }

    private static LeaverContent ReadLeaver(ref FieldReader reader) =>
        new(
            ReadGroup(ref reader),
            ReadUser(ref reader),
            ReadData(ref reader),
            TimeSpan.FromMilliseconds(ReadInt(ref reader))
        );

    private static int ReadInt(ref FieldReader reader, int most = int.MaxValue) =>
        (int)reader.ReadNumber((uint)most);

    private static LeaverPlace ReadPlace(ref FieldReader reader) =>
        new(reader.ReadNumber<long>(), reader.ReadNumber<long>());

    private static string ReadGroup(ref FieldReader reader) =>
        ReadText(ref reader, 0, PresenceLimits.MaxNameBytes);

    private static string ReadUser(ref FieldReader reader) =>
        ReadText(ref reader, 1, PresenceLimits.MaxNameBytes);

    private static string? ReadData(ref FieldReader reader) =>
        reader.ReadFlag() ? ReadText(ref reader, 0, PresenceLimits.MaxDataBytes) : null;

    private static string ReadText(ref FieldReader reader, int leastBytes, int mostBytes)
    {
        var text = reader.ReadText();
        reader.Require(text.Length >= leastBytes && Encoding.UTF8.GetByteCount(text) <= mostBytes);
        return text;
    }
}
