using System.Globalization;
using System.Text;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The first byte of a message between caches.</summary>
internal enum CacheMessageKind : byte
{
    /// <summary>A batch of the sender's removals.</summary>
    Removals = 1,

    /// <summary>A batch of another instance, whose removals do not reach the receiver directly (R21.4).</summary>
    Forwarded = 2,

    /// <summary>A call that is answered when all earlier removals of the caller are applied (R21.5).</summary>
    Confirm = 3,

    /// <summary>A call that asks for recent removals (R21.4).</summary>
    CatchUp = 4,

    /// <summary>A call that asks which instances are absent (R24.4).</summary>
    WhoIsAbsent = 5,
}

/// <summary>Asks an instance for the removals that the caller may not have received.</summary>
/// <param name="Age">How far back the removals are needed.</param>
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

    // Limits the instances in a reply to WhoIsAbsent.
    private const int MaxAbsent = 1024;

    // Limits the instances that are read from a catch-up request. The removals of further instances are sent, which only makes the answer longer.
    private const int MaxHeard = 65_536;

    public static byte[] Confirm { get; } = [(byte)CacheMessageKind.Confirm];

    public static byte[] WhoIsAbsent { get; } = [(byte)CacheMessageKind.WhoIsAbsent];

    /// <summary>Writes the first removals as one batch, and advances the span past them.</summary>
    public static byte[] WriteNextBatch(ref ReadOnlySpan<Removal> removals, DateTimeOffset now)
    {
        var size = HeaderSize;
        var count = 0;

        while (count < removals.Length && size < BatchSize)
        {
            size += SizeOf(Bounded(removals[count]));
            count++;
        }

        var writer = new FieldWriter(size);
        writer.WriteNumber((byte)CacheMessageKind.Removals);
        writer.WriteNumber(now.UtcTicks);

        foreach (var removal in removals[..count])
        {
            Write(ref writer, Bounded(removal));
        }

        removals = removals[count..];
        return writer.ToArray();
    }

    /// <summary>The message that passes a batch on to another instance.</summary>
    public static byte[] Forward(ReadOnlyMemory<byte> batch) =>
        [(byte)CacheMessageKind.Forwarded, .. batch.Span[1..]];

    /// <summary>Returns null if the message is no batch, or is malformed.</summary>
    public static List<Removal>? ReadBatch(ReadOnlySpan<byte> message, out long sentAtTicks)
    {
        var reader = new FieldReader(message);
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
        var reader = new FieldReader(bytes);
        var removals = new List<Removal>(1);

        while (!reader.Rest.IsEmpty && !reader.HasFailed)
        {
            var kind = (RemovalKind)reader.ReadNumber(most: (byte)RemovalKind.All);
            var name = reader.ReadUtf16(MaxNameLength);
            removals.Add(new Removal(kind, name, reader.ReadBytes(reader.ReadNumber<ushort>()).ToArray()));
        }

        return reader.HasFailed ? null : removals;
    }

    public static byte[] Write(CatchUpRequest request)
    {
        var writer = new FieldWriter(HeaderSize);
        writer.WriteNumber((byte)CacheMessageKind.CatchUp);
        writer.WriteNumber(request.Age.Ticks);
        writer.WriteBytes(Encoding.UTF8.GetBytes(string.Join(' ', request.Heard)));
        return writer.ToArray();
    }

    /// <summary>Returns null if the message is no such request.</summary>
    public static CatchUpRequest? ReadCatchUp(ReadOnlySpan<byte> message)
    {
        var reader = new FieldReader(message);
        var kind = (CacheMessageKind)reader.ReadNumber<byte>();
        var age = TimeSpan.FromTicks((long)Math.Min(reader.ReadNumber<ulong>(), long.MaxValue / 2));
        return kind == CacheMessageKind.CatchUp && !reader.HasFailed
            ? new CatchUpRequest(
                age,
                Encoding.UTF8.GetString(reader.Rest).Split(' ', MaxHeard + 1).ToHashSet()
            )
            : null;
    }

    /// <summary>Writes the reply to <see cref="WhoIsAbsent"/>, which has each absent instance and the duration of its absence.</summary>
    public static byte[] WriteAbsent(IEnumerable<(NodeIdentity Instance, TimeSpan Age)> absent) =>
        Encoding.UTF8.GetBytes(
            string.Join('\n', absent.Take(MaxAbsent).Select(one => $"{one.Instance} {one.Age.Ticks}"))
        );

    /// <summary>Reads the reply to <see cref="WhoIsAbsent"/>, and skips malformed lines.</summary>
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
        1 + FieldWriter.SizeOfUtf16(removal.Name) + sizeof(ushort) + removal.Detail.Length;

    private static void Write(ref FieldWriter writer, Removal removal)
    {
        writer.WriteNumber((byte)removal.Kind);
        writer.WriteUtf16(removal.Name);
        writer.WriteNumber(checked((ushort)removal.Detail.Length));
        writer.WriteBytes(removal.Detail.Span);
    }
}
