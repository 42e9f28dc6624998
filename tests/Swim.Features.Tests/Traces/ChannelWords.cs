using System.Runtime.CompilerServices;

namespace Swim.Features.Tests;

/// <summary>
/// Translates the records of a channel into the terms of the channel's model, which has small numbers for epochs and connections, and the count of
/// the messages as its clock.
/// </summary>
internal sealed class ChannelWords(VirtualCluster cluster)
{
    private readonly Dictionary<(string End, ulong Epoch), int> _epochs = [];
    private readonly Dictionary<VirtualSocket, int> _connections = [];
    private readonly Dictionary<long, int> _pings = new() { [0] = 0 };
    private readonly List<(Transmission Transmission, long At)> _messages = [];

    // The Started records that were already translated, because the age in such a record is valid only when the record is made.
    private readonly ConditionalWeakTable<byte[], object> _started = [];
    private readonly Dictionary<ulong, int> _missedByAge = [];

    public int NextMessage => _messages.Count + 1;

    public static int NumberOf(byte[] record)
    {
        var reader = new FieldReader(record.AsSpan(ChannelRecords.HeadSize));
        _ = (reader.ReadText(), reader.ReadText(), reader.ReadText());
        return reader.ReadNumber<ushort>();
    }

    /// <summary>One of the numbers with which a Resume, a Status or an Echo begins.</summary>
    public static ulong Field(byte[] record, int index) =>
        new FieldReader(record.AsSpan(ChannelRecords.HeadSize + (index * sizeof(ulong)))).ReadNumber<ulong>();

    public static List<byte[]> RecordsIn(byte[] frame)
    {
        List<byte[]> records = [];
        ReadOnlySpan<byte> rest = frame.AsSpan(StreamConnection.PrefixSize);

        for (
            var before = rest;
            !rest.IsEmpty && ChannelRecords.TryRead(ref rest, out _, out _);
            before = rest
        )
        {
            records.Add(before[..^rest.Length].ToArray());
        }

        return records;
    }

    public void AddMessage(Transmission transmission) => _messages.Add((transmission, cluster.Ticks));

    public void AddEpoch(string end, ulong epoch, int number) => _epochs[(end, epoch)] = number;

    public int Epoch(string end, ulong epoch) => _epochs.GetValueOrDefault((end, epoch));

    /// <summary>Numbers a connection when its first end opens, so a later one has a higher number.</summary>
    public int Connection(VirtualSocket socket)
    {
        if (!_connections.TryGetValue(socket, out var number))
        {
            number = _connections[socket] = _connections.Count + 1;
            _connections[socket.Other ?? socket] = number;
        }

        return number;
    }

    /// <summary>Records a ping that is sent now, and returns its time in the model: the number of the last message whose publish has returned.</summary>
    public int AddPing(long time)
    {
        _pings.TryAdd(time, _messages.FindLastIndex(message => message.Transmission.HasEnded) + 1);
        return _pings[time];
    }

    /// <summary>Returns the model's time of a ping. A time that no ping had becomes the number of a message that does not exist.</summary>
    public int Ping(long time) => _pings.GetValueOrDefault(time, NextMessage);

    public object Resume(byte[] record, string from, string to) =>
        new
        {
            kind = "resume",
            epoch = Epoch(from, Field(record, 0)),
            known = Epoch(to, Field(record, 1)),
            count = Field(record, 2),
        };

    /// <summary>Translates a numbered record for the model. A record in an outbox must be passed to this method as soon as it is added.</summary>
    public object Record(byte[] record, bool isInOutbox)
    {
        var kind = (RecordKind)record[0];
        var last = record.Length < sizeof(ulong) ? 0 : BitConverter.ToUInt64(record.AsSpan(^sizeof(ulong)));

        if (kind == RecordKind.Started && isInOutbox && _started.TryAdd(record, record))
        {
            _missedByAge[last] =
                last == ChannelRecords.NeverMissed
                    ? 0
                    : _messages.FindLastIndex(message => message.At <= cluster.Ticks - (long)last) + 1;
        }

        return kind switch
        {
            RecordKind.Sent or RecordKind.Published => Item("message", NumberOf(record)),
            RecordKind.Gap => Item("gap", (long)last),
            RecordKind.Started => Item("started", _missedByAge.GetValueOrDefault(last)),
            RecordKind.Echo => Item("echo", Ping((long)last)),
            RecordKind.Ended => Item("ended", 0),
            RecordKind.Farewell => Item("farewell", 0),
            _ => Item("nothing", 0),
        };
    }

    public static object Yielded(SwimMessage message) =>
        message.Kind switch
        {
            SwimMessageKind.Message => Item("message", BitConverter.ToUInt16(message.Payload.Span)),
            SwimMessageKind.Gap => Item("gap", message.Missed ?? 0),
            _ => Item("end", 0),
        };

    private static object Item(string kind, long value) => new { kind, value };
}
