using System.Text;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// The removals that wait to be sent as a gossiped event, for instances that get no direct messages (R21.7), and the format of that event.
/// </summary>
internal sealed class EventOutbox
{
    private const byte Version = 1;
    private const int MaxBytes = SharedItem.MaxLength - 1;

    private readonly Lock _lock = new();
    private readonly HashSet<(bool IsTag, string Name)> _waiting = [];
    private long _bytes;

    /// <summary>The payload that replaces removals that were too many, or could not be sent. A receiver of any release clears its memory.</summary>
    public static ReadOnlySpan<byte> Overflow => [2];

    public bool IsEmpty => Volatile.Read(ref _bytes) == 0;

    /// <summary>Returns null for any payload that has no removals of this version, including the empty one.</summary>
    public static List<Removal>? Read(ReadOnlyMemory<byte> payload)
    {
        if (payload.Span is not [Version, ..])
        {
            return null;
        }

        using var bytes = new MemoryStream(payload[1..].ToArray());
        using var reader = new BinaryReader(bytes);
        var removals = new List<Removal>();

        try
        {
            while (bytes.Position < bytes.Length)
            {
                var kind = reader.ReadBoolean() ? RemovalKind.Tag : RemovalKind.Key;
                removals.Add(new Removal(kind, reader.ReadString()));
            }

            return removals;
        }
        catch (Exception exception) when (exception is IOException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Queues a removal, and returns true if it is the first removal of the next event. Any thread may call the method.</summary>
    public bool Add(in Removal removal)
    {
        lock (_lock)
        {
            var isFirst = _bytes == 0;

            if (removal.Kind == RemovalKind.All)
            {
                _bytes = MaxBytes + 1;
            }
            else if (_bytes <= MaxBytes && _waiting.Add((removal.Kind == RemovalKind.Tag, removal.Name)))
            {
                _bytes += Encoding.UTF8.GetByteCount(removal.Name) + 4;
            }

            return isFirst;
        }
    }

    /// <summary>Returns the payload of an event with all removals that wait, or null if there are none.</summary>
    public byte[]? Drain()
    {
        lock (_lock)
        {
            if (_bytes == 0)
            {
                return null;
            }

            var payload = _bytes <= MaxBytes ? Write() : Overflow.ToArray();
            _waiting.Clear();
            _bytes = 0;
            return payload;
        }
    }

    private byte[] Write()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        writer.Write(Version);

        foreach (var (isTag, name) in _waiting)
        {
            writer.Write(isTag);
            writer.Write(name);
        }

        return bytes.ToArray();
    }
}
