using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// The kind of a record, which is one item in a frame of a channel. All records but Resume and Status are numbered, in the order in which they are
/// sent.
/// </summary>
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
    /// <summary>The most bytes of the trace parent, and of the trace state. The W3C asks to pass on this many.</summary>
    public const int MaxSize = 512;

    /// <summary>The most bytes of the baggage. The W3C asks to pass on this many.</summary>
    public const int MaxBaggageSize = 8192;

    public static TraceHeaders None => new("", "");

    /// <summary>The header <c>baggage</c>. It travels in a record of its own, before the message.</summary>
    public string Baggage { get; init; } = "";
}

/// <summary>Writes the records of a channel. <c>spec/wire-format.md</c> describes them byte by byte.</summary>
internal static class ChannelRecords
{
    /// <summary>The size of a record's header, which has the kind and the length of the body.</summary>
    public const int HeadSize = 1 + sizeof(uint);

    /// <summary>The value in a Started record that means that no message was published without the receiver.</summary>
    public const ulong NeverMissed = ulong.MaxValue;

    public static byte[] Farewell { get; } = Begin(RecordKind.Farewell, 0).ToArray();

    public static byte[] Nothing { get; } = Begin(RecordKind.Nothing, 0).ToArray();

    public static byte[] Resume(ulong epoch, ulong knownEpoch, long received) =>
        Of(RecordKind.Resume, name: null, epoch, knownEpoch, (ulong)received);

    /// <summary>Writes a Status record, which acknowledges the received records, and may carry a ping and credit.</summary>
    /// <param name="received">The count of the numbered records that have arrived.</param>
    /// <param name="ping">The time that the other end is to echo, or 0.</param>
    /// <param name="fullNames">The names whose queues are full, each with its credit: the bytes that may be sent nevertheless.</param>
    public static byte[] Status(long received, long ping, Dictionary<string, long> fullNames)
    {
        var size = 2 * sizeof(ulong) + fullNames.Keys.Sum(name => SizeOf(name) + sizeof(ulong));
        var writer = Begin(RecordKind.Status, size);
        writer.WriteNumber(received);
        writer.WriteNumber(ping);

        foreach (var (name, credit) in fullNames)
        {
            writer.WriteText(name);
            writer.WriteNumber(credit);
        }

        return writer.ToArray();
    }

    /// <summary>Writes a Sent, Published or Call record. Only a call has an id.</summary>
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
        var writer = Begin(kind, (isCall ? sizeof(ulong) : 0) + texts + payload.Length);

        if (isCall)
        {
            writer.WriteNumber(callId);
        }

        writer.WriteText(name);
        writer.WriteText(trace.Parent);
        writer.WriteText(trace.State);
        writer.WriteBytes(payload);
        return writer.ToArray();
    }

    /// <summary>Writes the Nothing record that carries the baggage of the next message; empty if there is no baggage.</summary>
    public static byte[] Baggage(TraceHeaders trace)
    {
        if (trace.Baggage is "")
        {
            return [];
        }

        var writer = Begin(RecordKind.Nothing, SizeOf(trace.Parent) + SizeOf(trace.Baggage));
        writer.WriteText(trace.Parent);
        writer.WriteText(trace.Baggage);
        return writer.ToArray();
    }

    /// <summary>Reads the body of a Nothing record. Returns null if it has no baggage that is within bounds.</summary>
    public static TraceHeaders? ReadBaggage(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var trace = new TraceHeaders(reader.ReadText(), "") { Baggage = reader.ReadText() };
        var fits =
            trace.Parent.Length <= TraceHeaders.MaxSize
            && trace.Baggage.Length <= TraceHeaders.MaxBaggageSize;
        return fits && !reader.HasFailed ? trace : null;
    }

    public static byte[] Reply(ulong callId, CallOutcome outcome, ReadOnlySpan<byte> payload)
    {
        var writer = Begin(RecordKind.Reply, sizeof(ulong) + 1 + payload.Length);
        writer.WriteNumber(callId);
        writer.WriteNumber((byte)outcome);
        writer.WriteBytes(payload);
        return writer.ToArray();
    }

    public static byte[] Cancel(ulong callId) => Of(RecordKind.Cancel, name: null, callId);

    /// <summary>Writes a Gap record, which reports missing messages. A count of null means that their number is not known.</summary>
    /// <param name="isBehind">Whether the receiver has missed them because it reads too slowly.</param>
    public static byte[] Gap(string name, long? count, bool isBehind = false) =>
        isBehind
            ? Of(RecordKind.Gap, name, (ulong)(count ?? 0), 1)
            : Of(RecordKind.Gap, name, (ulong)(count ?? 0));

    public static byte[] Started(string name, uint serial, ulong ticksSinceMissed) =>
        Of(RecordKind.Started, name, serial, ticksSinceMissed);

    public static byte[] Ended(string name) => Of(RecordKind.Ended, name);

    public static byte[] Echo(ulong ping) => Of(RecordKind.Echo, name: null, ping);

    /// <summary>Returns the name in a Sent, Published or Gap record that this class wrote.</summary>
    public static string NameOf(byte[] record) => new FieldReader(record.AsSpan(HeadSize)).ReadText();

    /// <summary>Returns the call id in a Reply record that this class wrote.</summary>
    public static ulong CallIdOf(byte[] record) =>
        BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(HeadSize));

    /// <summary>Reads the first record of a frame's content, and advances the content past the record. Returns false if the record is truncated.</summary>
    public static bool TryRead(
        ref ReadOnlySpan<byte> content,
        out RecordKind kind,
        out ReadOnlySpan<byte> body
    )
    {
        var reader = new FieldReader(content);
        kind = (RecordKind)reader.ReadNumber<byte>();
        body = reader.ReadBytes((int)Math.Min(reader.ReadNumber<uint>(), int.MaxValue));
        content = reader.Rest;
        return !reader.HasFailed;
    }

    private static int SizeOf(string text) => FieldWriter.SizeOfText(text);

    private static FieldWriter Begin(RecordKind kind, int bodySize)
    {
        var writer = new FieldWriter(HeadSize + bodySize);
        writer.WriteNumber((byte)kind);
        writer.WriteNumber(bodySize);
        return writer;
    }

    /// <summary>Writes a record that has an optional name, and then only numbers.</summary>
    private static byte[] Of(RecordKind kind, string? name, params ReadOnlySpan<ulong> numbers)
    {
        var writer = Begin(kind, (name is null ? 0 : SizeOf(name)) + (numbers.Length * sizeof(ulong)));

        if (name is not null)
        {
            writer.WriteText(name);
        }

        foreach (var number in numbers)
        {
            writer.WriteNumber(number);
        }

        return writer.ToArray();
    }
}
