using System.Buffers.Binary;
using System.Text;

namespace Swim.Host;

/// <summary>What a record in a frame of a channel is. All but the first two are numbered, in the order in which they are sent.</summary>
internal enum RecordKind : byte
{
    Resume = 1,
    Status,
    Sent,
    Published,
    Call,
    Reply,
    Cancel,
    Gap,
    Started,
    Echo,
    Farewell,
    Nothing,
    Ended,
}

/// <summary>How a call ended at its receiver.</summary>
internal enum CallOutcome : byte
{
    Replied,
    HandlerFailed,
    NoReceiver,
    Overloaded,
}

/// <summary>The W3C trace context of a message. Both texts are empty if its sender had none.</summary>
internal readonly record struct TraceHeaders(string Parent, string State)
{
    /// <summary>The most bytes of each text, which is what the W3C asks to pass on.</summary>
    public const int MaxSize = 512;

    /// <summary>The most bytes of the baggage, which is also what the W3C asks to pass on.</summary>
    public const int MaxBaggageSize = 8192;

    public static TraceHeaders None => new("", "");

    /// <summary>The header <c>baggage</c>. It travels in a record of its own, before the message.</summary>
    public string Baggage { get; init; } = "";
}

/// <summary>Writes the records of a channel. <c>spec/wire-format.md</c> describes them byte by byte.</summary>
internal static class ChannelRecords
{
    /// <summary>The kind of a record, and the length of its body.</summary>
    public const int HeadSize = 1 + sizeof(uint);

    /// <summary>In a Started record: no message was published without the receiver.</summary>
    public const ulong NeverMissed = ulong.MaxValue;

    public static byte[] Farewell { get; } = new Writer(RecordKind.Farewell, 0).Bytes;

    public static byte[] Nothing { get; } = new Writer(RecordKind.Nothing, 0).Bytes;

    public static byte[] Resume(ulong epoch, ulong knownEpoch, long received) =>
        new Writer(RecordKind.Resume, 3 * sizeof(ulong))
            .Number(epoch)
            .Number(knownEpoch)
            .Number((ulong)received)
            .Bytes;

    /// <param name="received">The count of the numbered records that have arrived.</param>
    /// <param name="ping">The time that the other end is to echo, or 0.</param>
    /// <param name="fullNames">The names whose queues are full, each with the bytes that may be sent all the same.</param>
    public static byte[] Status(long received, long ping, Dictionary<string, long> fullNames)
    {
        var size = 2 * sizeof(ulong) + fullNames.Keys.Sum(name => SizeOf(name) + sizeof(ulong));
        var writer = new Writer(RecordKind.Status, size).Number((ulong)received).Number((ulong)ping);

        foreach (var (name, credit) in fullNames)
        {
            writer = writer.Text(name).Number((ulong)credit);
        }

        return writer.Bytes;
    }

    /// <summary>A Sent, Published or Call record. Only a call has an id.</summary>
    public static byte[] Message(
        RecordKind kind,
        ulong callId,
        string name,
        TraceHeaders trace,
        ReadOnlySpan<byte> payload
    )
    {
        var isCall = kind == RecordKind.Call;
        var texts = SizeOf(name) + SizeOf(trace.Parent) + SizeOf(trace.State);
        var writer = new Writer(kind, (isCall ? sizeof(ulong) : 0) + texts + payload.Length);
        writer = isCall ? writer.Number(callId) : writer;
        return writer.Text(name).Text(trace.Parent).Text(trace.State).Raw(payload).Bytes;
    }

    /// <summary>The record that precedes a message with baggage; empty for none. It is a Nothing record, whose body earlier releases ignore.</summary>
    public static byte[] Baggage(TraceHeaders trace) =>
        trace.Baggage is ""
            ? []
            : new Writer(RecordKind.Nothing, SizeOf(trace.Parent) + SizeOf(trace.Baggage))
                .Text(trace.Parent)
                .Text(trace.Baggage)
                .Bytes;

    /// <summary>Reads the body of a Nothing record. Returns null if it has no baggage that is within bounds.</summary>
    public static TraceHeaders? ReadBaggage(ReadOnlySpan<byte> body)
    {
        var reader = new ContentReader(body);
        var trace = new TraceHeaders(reader.ReadText(), "") { Baggage = reader.ReadText() };
        var fits =
            trace.Parent.Length <= TraceHeaders.MaxSize
            && trace.Baggage.Length <= TraceHeaders.MaxBaggageSize;
        return fits && !reader.HasFailed ? trace : null;
    }

    public static byte[] Reply(ulong callId, CallOutcome outcome, ReadOnlySpan<byte> payload) =>
        new Writer(RecordKind.Reply, sizeof(ulong) + 1 + payload.Length)
            .Number(callId)
            .Raw([(byte)outcome])
            .Raw(payload)
            .Bytes;

    public static byte[] Cancel(ulong callId) =>
        new Writer(RecordKind.Cancel, sizeof(ulong)).Number(callId).Bytes;

    /// <summary>A count of null says that the number of missing messages is not known.</summary>
    public static byte[] Gap(string name, long? count) =>
        new Writer(RecordKind.Gap, SizeOf(name) + sizeof(ulong)).Text(name).Number((ulong)(count ?? 0)).Bytes;

    public static byte[] Started(string name, uint serial, ulong ticksSinceMissed) =>
        new Writer(RecordKind.Started, SizeOf(name) + 2 * sizeof(ulong))
            .Text(name)
            .Number(serial)
            .Number(ticksSinceMissed)
            .Bytes;

    public static byte[] Ended(string name) => new Writer(RecordKind.Ended, SizeOf(name)).Text(name).Bytes;

    public static byte[] Echo(ulong ping) => new Writer(RecordKind.Echo, sizeof(ulong)).Number(ping).Bytes;

    /// <summary>The name in a Sent, Published or Gap record that this class wrote.</summary>
    public static string NameOf(byte[] record) => new ContentReader(record.AsSpan(HeadSize)).ReadText();

    /// <summary>The id in a Reply record that this class wrote.</summary>
    public static ulong CallIdOf(byte[] record) =>
        BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(HeadSize));

    /// <summary>Takes the first record off the content of a frame. Returns false if the content ends within it.</summary>
    public static bool TryTake(
        ref ReadOnlySpan<byte> content,
        out RecordKind kind,
        out ReadOnlySpan<byte> body
    )
    {
        var reader = new ContentReader(content);
        kind = (RecordKind)reader.ReadNumber<byte>();
        body = reader.ReadBytes((int)Math.Min(reader.ReadNumber<uint>(), int.MaxValue));
        content = reader.Rest;
        return !reader.HasFailed;
    }

    private static int SizeOf(string text) => sizeof(ushort) + Encoding.UTF8.GetByteCount(text);

    /// <summary>Fills a record of a known size. Each method returns the writer for the bytes that follow.</summary>
    private readonly record struct Writer(byte[] Bytes, int At)
    {
        public Writer(RecordKind kind, int bodySize)
            : this(GC.AllocateUninitializedArray<byte>(HeadSize + bodySize), HeadSize)
        {
            Bytes[0] = (byte)kind;
            BinaryPrimitives.WriteInt32LittleEndian(Bytes.AsSpan(1), bodySize);
        }

        public Writer Number(ulong number)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(Bytes.AsSpan(At), number);
            return this with { At = At + sizeof(ulong) };
        }

        public Writer Text(string text)
        {
            var length = Encoding.UTF8.GetBytes(text, Bytes.AsSpan(At + sizeof(ushort)));
            BinaryPrimitives.WriteUInt16LittleEndian(Bytes.AsSpan(At), (ushort)length);
            return this with { At = At + sizeof(ushort) + length };
        }

        public Writer Raw(ReadOnlySpan<byte> bytes)
        {
            bytes.CopyTo(Bytes.AsSpan(At));
            return this with { At = At + bytes.Length };
        }
    }
}
