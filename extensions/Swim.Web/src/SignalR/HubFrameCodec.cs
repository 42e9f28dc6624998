using Microsoft.AspNetCore.SignalR;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>Converts between frames and their bytes. Bytes after a frame's last field are ignored, so a later release can add fields.</summary>
internal static class HubFrameCodec
{
    public const byte Version = 1;

    private const int UsualSize = 128;

    private enum Kind : byte
    {
        Introduction = 1,
        KnownInstances = 2,
        TablePart = 3,
        RouteChange = 4,
        Confirmation = 5,
        Delivery = 6,
        GroupChange = 7,
        ResultRequest = 8,
        ConnectionReply = 9,
    }

    public static byte[] Write(Frame frame)
    {
        var writer = new FieldWriter(frame is Delivery delivery ? SizeOf(delivery) : UsualSize);
        Write(ref writer, frame);
        return writer.ToArray();
    }

    /// <summary>Returns null if the bytes are malformed, or have a version or a kind that this release does not know.</summary>
    public static Frame? Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new FieldReader(bytes.Span);

        if (reader.ReadNumber<byte>() != Version)
        {
            return null;
        }

        Frame? frame = (Kind)reader.ReadNumber<byte>() switch
        {
            Kind.Introduction => new Introduction(),
            Kind.KnownInstances => new KnownInstances(ReadTexts(ref reader)),
            Kind.TablePart => new TablePart(
                reader.ReadNumber<ulong>(),
                reader.ReadNumber<ulong>(),
                reader.ReadNumber<ulong>(),
                ReadNumbers(ref reader)
            ),
            Kind.RouteChange => new RouteChange(
                reader.ReadNumber<ulong>(),
                ReadNumbers(ref reader),
                ReadNumbers(ref reader)
            ),
            Kind.Confirmation => new Confirmation(reader.ReadNumber<ulong>()),
            Kind.Delivery => new Delivery(
                reader.ReadUtf16(),
                (AudienceKind)reader.ReadNumber(most: (byte)AudienceKind.Connection),
                ReadTexts(ref reader),
                ReadTexts(ref reader),
                ReadForms(ref reader, bytes)
            ),
            Kind.GroupChange => new GroupChange(
                reader.ReadUtf16(),
                reader.ReadUtf16(),
                reader.ReadUtf16(),
                reader.ReadNumber<byte>(most: 1) == 1
            ),
            Kind.ResultRequest => new ResultRequest(
                reader.ReadUtf16(),
                reader.ReadUtf16(),
                reader.ReadUtf16(),
                ReadForms(ref reader, bytes)
            ),
            Kind.ConnectionReply => new ConnectionReply(
                (ConnectionOutcome)reader.ReadNumber(most: (byte)ConnectionOutcome.ResultTooLong),
                reader.ReadUtf16(),
                ReadBytes(ref reader, bytes)
            ),
            _ => null,
        };
        return reader.HasFailed ? null : frame;
    }

    private static void Write(ref FieldWriter writer, Frame frame)
    {
        writer.WriteNumber(Version);

        switch (frame)
        {
            case Delivery delivery:
                writer.WriteNumber((byte)Kind.Delivery);
                writer.WriteUtf16(delivery.Hub);
                writer.WriteNumber((byte)delivery.Kind);
                WriteTexts(ref writer, delivery.Names);
                WriteTexts(ref writer, delivery.Excluded);
                WriteForms(ref writer, delivery.Forms);
                break;
            case RouteChange change:
                writer.WriteNumber((byte)Kind.RouteChange);
                writer.WriteNumber(change.Version);
                WriteNumbers(ref writer, change.Added);
                WriteNumbers(ref writer, change.Removed);
                break;
            case Confirmation confirmation:
                writer.WriteNumber((byte)Kind.Confirmation);
                writer.WriteNumber(confirmation.Version);
                break;
            case GroupChange change:
                writer.WriteNumber((byte)Kind.GroupChange);
                writer.WriteUtf16(change.Hub);
                writer.WriteUtf16(change.ConnectionId);
                writer.WriteUtf16(change.Group);
                writer.WriteFlag(change.IsAdded);
                break;
            case ResultRequest request:
                writer.WriteNumber((byte)Kind.ResultRequest);
                writer.WriteUtf16(request.Hub);
                writer.WriteUtf16(request.ConnectionId);
                writer.WriteUtf16(request.InvocationId);
                WriteForms(ref writer, request.Forms);
                break;
            case ConnectionReply reply:
                writer.WriteNumber((byte)Kind.ConnectionReply);
                writer.WriteNumber((byte)reply.Outcome);
                writer.WriteUtf16(reply.Protocol);
                WriteBytes(ref writer, reply.Completion.Span);
                break;
            case TablePart part:
                writer.WriteNumber((byte)Kind.TablePart);
                writer.WriteNumber(part.Version);
                writer.WriteNumber(part.Offset);
                writer.WriteNumber(part.Total);
                WriteNumbers(ref writer, part.Routes.Span);
                break;
            case KnownInstances known:
                writer.WriteNumber((byte)Kind.KnownInstances);
                WriteTexts(ref writer, known.Identities);
                break;
            case Introduction:
                writer.WriteNumber((byte)Kind.Introduction);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(frame));
        }
    }

    /// <summary>
    /// Returns the exact size of a delivery's frame, so that the buffer need not grow. A delivery can be long, and is the most frequent frame.
    /// </summary>
    private static int SizeOf(Delivery delivery)
    {
        var size =
            3
            + FieldWriter.SizeOfUtf16(delivery.Hub)
            + SizeOf(delivery.Names)
            + SizeOf(delivery.Excluded)
            + sizeof(int);

        foreach (var form in delivery.Forms)
        {
            size = checked(
                size + FieldWriter.SizeOfUtf16(form.ProtocolName) + sizeof(int) + form.Serialized.Length
            );
        }

        return size;
    }

    private static int SizeOf(IReadOnlyList<string> texts) =>
        sizeof(int) + (texts.Count == 0 ? 0 : texts.Sum(FieldWriter.SizeOfUtf16));

    private static void WriteTexts(ref FieldWriter writer, IReadOnlyList<string> texts) =>
        writer.WriteList<uint, string>(texts, static (ref writer, text) => writer.WriteUtf16(text));

    private static void WriteNumbers(ref FieldWriter writer, ReadOnlySpan<ulong> numbers)
    {
        writer.WriteNumber(numbers.Length);

        foreach (var number in numbers)
        {
            writer.WriteNumber(number);
        }
    }

    private static void WriteBytes(ref FieldWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.WriteNumber(bytes.Length);
        writer.WriteBytes(bytes);
    }

    private static void WriteForms(ref FieldWriter writer, SerializedMessage[] forms) =>
        writer.WriteList<uint, SerializedMessage>(forms, static (ref writer, form) =>
        {
            writer.WriteUtf16(form.ProtocolName);
            WriteBytes(ref writer, form.Serialized.Span);
        });

    private static string[] ReadTexts(ref FieldReader reader) =>
        reader.ReadItems(reader.ReadCount<uint>(sizeof(int)), static (ref reader) => reader.ReadUtf16());

    private static ulong[] ReadNumbers(ref FieldReader reader) =>
        reader.ReadItems(reader.ReadCount<uint>(sizeof(ulong)), static (ref reader) =>
            reader.ReadNumber<ulong>()
        );

    /// <summary>Returns a slice of the frame, to avoid a copy of each message.</summary>
    private static ReadOnlyMemory<byte> ReadBytes(ref FieldReader reader, ReadOnlyMemory<byte> frame)
    {
        var length = reader.ReadCount<uint>(itemSize: 1);
        var start = frame.Length - reader.Rest.Length;
        return frame.Slice(start, reader.ReadBytes(length).Length);
    }

    private static SerializedMessage[] ReadForms(ref FieldReader reader, ReadOnlyMemory<byte> frame)
    {
        var forms = new SerializedMessage[reader.ReadCount<uint>(2 * sizeof(int))];

        for (var i = 0; i < forms.Length; i++)
        {
            forms[i] = new SerializedMessage(reader.ReadUtf16(), ReadBytes(ref reader, frame));
        }

        return forms;
    }
}
