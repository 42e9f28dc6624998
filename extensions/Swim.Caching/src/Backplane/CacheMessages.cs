using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The first byte of a message between caches.</summary>
internal enum CacheMessageKind : byte
{
    /// <summary>A batch of the sender's removals.</summary>
    Removals = 1,

    /// <summary>A batch of another instance, which the receiver does not hear itself (R21.4).</summary>
    Forwarded = 2,

    /// <summary>A call that is answered when all earlier removals of the caller are applied (R21.5).</summary>
    Confirm = 3,

    /// <summary>A call that asks for recent removals (R21.4).</summary>
    CatchUp = 4,

    /// <summary>A call that asks which instances are absent (R24.4).</summary>
    WhoIsAbsent = 5,
}

/// <summary>Asks an instance for the removals that the caller may not have received.</summary>
/// <param name="Age">How far back they are needed.</param>
/// <param name="Heard">The instances whose removals the caller has, and so does not need.</param>
internal sealed record CatchUpRequest(TimeSpan Age, IReadOnlySet<string> Heard)
{
    public bool Needs(NodeIdentity sender) => !Heard.Contains(sender.ToString());
}

/// <summary>Writes and reads the messages between caches (section 16 of the wire format).</summary>
internal static class CacheMessages
{
    /// <summary>A batch ends with the removal that reaches this size.</summary>
    public const int BatchSize = 64 * 1024;

    /// <summary>A longer key or tag is sent as <see cref="Removal.All"/>.</summary>
    public const int MaxNameLength = 512 * 1024;

    // The kind, and the time of sending.
    private const int HeaderSize = 1 + sizeof(long);

    private const int MaxAbsent = 1024;

    // Further names count as not heard, which only makes the answer longer.
    private const int MaxHeard = 65_536;

    public static byte[] Confirm { get; } = [(byte)CacheMessageKind.Confirm];

    public static byte[] WhoIsAbsent { get; } = [(byte)CacheMessageKind.WhoIsAbsent];

    /// <summary>Writes the first removals as one batch, and takes them from the span.</summary>
    public static byte[] TakeBatch(ref ReadOnlySpan<Removal> removals, DateTimeOffset now)
    {
        var size = HeaderSize;
        var count = 0;

        while (count < removals.Length && size < BatchSize)
        {
            size += SizeOf(Bounded(removals[count]));
            count++;
        }

        var message = new byte[size];
        message[0] = (byte)CacheMessageKind.Removals;
        BinaryPrimitives.WriteInt64LittleEndian(message.AsSpan(1), now.UtcTicks);
        var room = message.AsSpan(HeaderSize);

        foreach (var removal in removals[..count])
        {
            room = Write(room, Bounded(removal));
        }

        removals = removals[count..];
        return message;
    }

    /// <summary>The message that passes a batch on to another instance.</summary>
    public static byte[] Forward(ReadOnlyMemory<byte> batch) =>
        [(byte)CacheMessageKind.Forwarded, .. batch.Span[1..]];

    /// <summary>Returns null if the message is no batch, or is malformed.</summary>
    public static List<Removal>? ReadBatch(ReadOnlySpan<byte> message, out long sentAtTicks)
    {
        var reader = new ContentReader(message);
        var kind = (CacheMessageKind)reader.ReadNumber<byte>();
        sentAtTicks = (long)reader.ReadNumber<ulong>();
        var isBatch = kind is CacheMessageKind.Removals or CacheMessageKind.Forwarded;
        return isBatch && !reader.HasFailed ? ReadRemovals(reader.Rest) : null;
    }

    /// <summary>The reply to a catch-up, which has the removals of these batches.</summary>
    public static byte[] Join(IEnumerable<ReadOnlyMemory<byte>> batches)
    {
        using var reply = new MemoryStream();

        foreach (var batch in batches)
        {
            reply.Write(batch.Span[HeaderSize..]);
        }

        return reply.ToArray();
    }

    /// <summary>Returns null if the bytes are malformed.</summary>
    public static List<Removal>? ReadRemovals(ReadOnlySpan<byte> bytes)
    {
        var reader = new ContentReader(bytes);
        var removals = new List<Removal>(1);

        while (!reader.Rest.IsEmpty)
        {
            var kind = (RemovalKind)reader.ReadNumber<byte>();
            var length = Math.Min(reader.ReadNumber<uint>(), MaxNameLength + 1);
            var name = reader.ReadBytes((int)length * sizeof(char));
            var detail = reader.ReadBytes(reader.ReadNumber<ushort>());

            if (reader.HasFailed || kind > RemovalKind.All || length > MaxNameLength)
            {
                return null;
            }

            removals.Add(new Removal(kind, string.Create((int)length, name, ReadChars), detail.ToArray()));
        }

        return removals;
    }

    public static byte[] Write(CatchUpRequest request)
    {
        var age = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(age, request.Age.Ticks);
        var heard = Encoding.UTF8.GetBytes(string.Join(' ', request.Heard));
        return [(byte)CacheMessageKind.CatchUp, .. age, .. heard];
    }

    /// <summary>Returns null if the message is no such request.</summary>
    public static CatchUpRequest? ReadCatchUp(ReadOnlySpan<byte> message)
    {
        var reader = new ContentReader(message);
        var kind = (CacheMessageKind)reader.ReadNumber<byte>();
        var age = TimeSpan.FromTicks((long)Math.Min(reader.ReadNumber<ulong>(), long.MaxValue / 2));
        return kind == CacheMessageKind.CatchUp && !reader.HasFailed
            ? new CatchUpRequest(
                age,
                Encoding.UTF8.GetString(reader.Rest).Split(' ', MaxHeard + 1).ToHashSet()
            )
            : null;
    }

    /// <summary>The reply to <see cref="WhoIsAbsent"/>: each absent instance, and for how long it has been.</summary>
    public static byte[] WriteAbsent(IEnumerable<(NodeIdentity Instance, TimeSpan Age)> absent) =>
        Encoding.UTF8.GetBytes(
            string.Join('\n', absent.Take(MaxAbsent).Select(one => $"{one.Instance} {one.Age.Ticks}"))
        );

    /// <summary>Leaves out the lines that are malformed.</summary>
    public static List<(NodeIdentity Instance, TimeSpan Age)> ReadAbsent(ReadOnlySpan<byte> reply)
    {
        var absent = new List<(NodeIdentity, TimeSpan)>();

        foreach (var line in Encoding.UTF8.GetString(reply).Split('\n', MaxAbsent + 1).Take(MaxAbsent))
        {
            if (
                line.Split(' ', 3) is [var name, var age]
                && NodeIdentity.TryParse(name, out var instance)
                && long.TryParse(age, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks)
            )
            {
                absent.Add((instance, TimeSpan.FromTicks(Math.Min(ticks, long.MaxValue / 2))));
            }
        }

        return absent;
    }

    private static Removal Bounded(in Removal removal) =>
        removal.Name.Length <= MaxNameLength ? removal : Removal.All;

    private static int SizeOf(in Removal removal) =>
        1 + sizeof(uint) + (removal.Name.Length * sizeof(char)) + sizeof(ushort) + removal.Detail.Length;

    /// <summary>Names are written as UTF-16, because any string can be a key, and UTF-8 cannot hold half of a surrogate pair.</summary>
    private static Span<byte> Write(Span<byte> room, Removal removal)
    {
        room[0] = (byte)removal.Kind;
        BinaryPrimitives.WriteInt32LittleEndian(room[1..], removal.Name.Length);
        room = room[(1 + sizeof(uint))..];

        foreach (var character in removal.Name)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(room, character);
            room = room[sizeof(char)..];
        }

        BinaryPrimitives.WriteUInt16LittleEndian(room, checked((ushort)removal.Detail.Length));
        removal.Detail.Span.CopyTo(room[sizeof(ushort)..]);
        return room[(sizeof(ushort) + removal.Detail.Length)..];
    }

    private static void ReadChars(Span<char> name, ReadOnlySpan<byte> bytes)
    {
        for (var index = 0; index < name.Length; index++)
        {
            name[index] = (char)BinaryPrimitives.ReadUInt16LittleEndian(bytes[(index * sizeof(char))..]);
        }
    }
}
