using System.Buffers.Binary;
using System.Text;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace Swim.Caching;

/// <summary>Writes and reads a message of FusionCache as a removal (section 16 of the wire format).</summary>
internal static class FusionMessages
{
    // The action, the timestamp, and the hash of the channel.
    private const int HeaderSize = 1 + sizeof(long) + sizeof(ulong);

    /// <summary>The current time in the form of FusionCache's timestamps, which always use the system clock.</summary>
    public static long Now => TimeProvider.System.GetUtcNow().UtcTicks;

    public static Removal Write(
        RemovalKind kind,
        BackplaneMessage message,
        ulong channel,
        bool isFill = false
    )
    {
        var source = message.SourceId ?? "";
        var detail = new byte[HeaderSize + Encoding.UTF8.GetByteCount(source) + (isFill ? 1 : 0)];
        detail[0] = (byte)message.Action;
        BinaryPrimitives.WriteInt64LittleEndian(detail.AsSpan(1), message.Timestamp);
        BinaryPrimitives.WriteUInt64LittleEndian(detail.AsSpan(1 + sizeof(long)), channel);
        Encoding.UTF8.GetBytes(source, detail.AsSpan(HeaderSize));

        if (isFill)
        {
            detail[^1] = FillWatch.Mark;
        }

        return new Removal(kind, message.CacheKey!, detail);
    }

    public static bool IsOfOtherChannel(in Removal removal, ulong channel) =>
        removal.Detail.Length >= HeaderSize
        && BinaryPrimitives.ReadUInt64LittleEndian(removal.Detail.Span[(1 + sizeof(long))..]) != channel;

    public static bool IsFill(in Removal removal) =>
        removal.Detail.Length > HeaderSize && removal.Detail.Span[^1] == FillWatch.Mark;

    /// <summary>Returns null if the removal has no detail that FusionCache would accept.</summary>
    public static BackplaneMessage? Read(in Removal removal)
    {
        var detail = removal.Detail.Span;

        if (detail.Length < HeaderSize)
        {
            return null;
        }

        var message = new BackplaneMessage(BinaryPrimitives.ReadInt64LittleEndian(detail[1..]))
        {
            Action = (BackplaneMessageAction)detail[0],
            CacheKey = removal.Name,
            SourceId = Encoding.UTF8.GetString(detail[HeaderSize..^(IsFill(removal) ? 1 : 0)]),
        };
        return message.IsValid() ? message : null;
    }
}
