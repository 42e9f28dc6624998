using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.SignalR;

/// <summary>Converts between frames and their bytes. Bytes after a frame's last field are ignored, so a later release can add fields.</summary>
internal static class HubFrameCodec
{
    public const byte Version = 1;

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
        var measurer = new FrameWriter([]);
        Write(ref measurer, frame);
        var bytes = new byte[measurer.Size];
        var writer = new FrameWriter(bytes);
        Write(ref writer, frame);
        return bytes;
    }

    /// <summary>Returns null if the bytes are malformed, or have a version or a kind that this release does not know.</summary>
    public static Frame? Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new FrameReader(bytes);

        if (reader.Byte() != Version)
        {
            return null;
        }

        Frame? frame = (Kind)reader.Byte() switch
        {
            Kind.Introduction => new Introduction(),
            Kind.KnownInstances => new KnownInstances(reader.Texts()),
            Kind.TablePart => new TablePart(
                reader.Number(),
                reader.Number(),
                reader.Number(),
                reader.Numbers()
            ),
            Kind.RouteChange => new RouteChange(reader.Number(), reader.Numbers(), reader.Numbers()),
            Kind.Confirmation => new Confirmation(reader.Number()),
            Kind.Delivery => new Delivery(
                reader.Text(),
                (AudienceKind)reader.ByteUpTo((byte)AudienceKind.Connection),
                reader.Texts(),
                reader.Texts(),
                ReadForms(ref reader)
            ),
            Kind.GroupChange => new GroupChange(
                reader.Text(),
                reader.Text(),
                reader.Text(),
                reader.ByteUpTo(1) == 1
            ),
            Kind.ResultRequest => new ResultRequest(
                reader.Text(),
                reader.Text(),
                reader.Text(),
                ReadForms(ref reader)
            ),
            Kind.ConnectionReply => new ConnectionReply(
                (ConnectionOutcome)reader.ByteUpTo((byte)ConnectionOutcome.ResultTooLong),
                reader.Text(),
                reader.Bytes()
            ),
            _ => null,
        };
        return reader.HasFailed ? null : frame;
    }

    private static void Write(ref FrameWriter writer, Frame frame)
    {
        writer.Byte(Version);

        switch (frame)
        {
            case Delivery delivery:
                writer.Byte((byte)Kind.Delivery);
                writer.Text(delivery.Hub);
                writer.Byte((byte)delivery.Kind);
                writer.Texts(delivery.Names);
                writer.Texts(delivery.Excluded);
                WriteForms(ref writer, delivery.Forms);
                break;
            case RouteChange change:
                writer.Byte((byte)Kind.RouteChange);
                writer.Number(change.Version);
                writer.Numbers(change.Added);
                writer.Numbers(change.Removed);
                break;
            case Confirmation confirmation:
                writer.Byte((byte)Kind.Confirmation);
                writer.Number(confirmation.Version);
                break;
            case GroupChange change:
                writer.Byte((byte)Kind.GroupChange);
                writer.Text(change.Hub);
                writer.Text(change.ConnectionId);
                writer.Text(change.Group);
                writer.Byte(change.IsAdded ? (byte)1 : (byte)0);
                break;
            case ResultRequest request:
                writer.Byte((byte)Kind.ResultRequest);
                writer.Text(request.Hub);
                writer.Text(request.ConnectionId);
                writer.Text(request.InvocationId);
                WriteForms(ref writer, request.Forms);
                break;
            case ConnectionReply reply:
                writer.Byte((byte)Kind.ConnectionReply);
                writer.Byte((byte)reply.Outcome);
                writer.Text(reply.Protocol);
                writer.Bytes(reply.Completion.Span);
                break;
            case TablePart part:
                writer.Byte((byte)Kind.TablePart);
                writer.Number(part.Version);
                writer.Number(part.Offset);
                writer.Number(part.Total);
                writer.Numbers(part.Routes.Span);
                break;
            case KnownInstances known:
                writer.Byte((byte)Kind.KnownInstances);
                writer.Texts(known.Identities);
                break;
            case Introduction:
                writer.Byte((byte)Kind.Introduction);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(frame));
        }
    }

    private static void WriteForms(ref FrameWriter writer, SerializedMessage[] forms)
    {
        writer.Count(forms.Length);

        foreach (var form in forms)
        {
            writer.Text(form.ProtocolName);
            writer.Bytes(form.Serialized.Span);
        }
    }

    private static SerializedMessage[] ReadForms(ref FrameReader reader)
    {
        var forms = new SerializedMessage[reader.Count(2 * sizeof(int))];

        for (var i = 0; i < forms.Length; i++)
        {
            forms[i] = new SerializedMessage(reader.Text(), reader.Bytes());
        }

        return forms;
    }
}
