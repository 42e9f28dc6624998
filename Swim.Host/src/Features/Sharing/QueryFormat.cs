using System.Buffers.Binary;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>
/// A query on its way: an event (R17.3) with a name that users cannot publish. Its payload has the version, the time that
/// the asker waits, the name, who is asked, and the payload of the query.
/// </summary>
/// <param name="Name">The name of the query.</param>
/// <param name="Timeout">How long the asker waits.</param>
/// <param name="Filter">Who is asked.</param>
/// <param name="Payload">What belongs to the query.</param>
internal sealed record QueryFormat(
    string Name,
    TimeSpan Timeout,
    MemberFilter Filter,
    ReadOnlyMemory<byte> Payload
)
{
    /// <summary>The name of the event that is a query.</summary>
    public const string EventName = SharedItem.ReservedPrefix + "query";

    private const byte Version = 1;

    /// <exception cref="ArgumentException">All together is too long.</exception>
    public ReadOnlyMemory<byte> Encode()
    {
        var writer = new ContentWriter();
        writer.Write([Version]);
        writer.WriteUInt32((uint)Math.Ceiling(Timeout.TotalMilliseconds));
        writer.Write(Name);
        writer.Write(Filter.Names.Count);

        foreach (var name in Filter.Names)
        {
            writer.Write(name);
        }

        writer.Write(Filter.Tags);
        writer.Write(Payload.Span);
        Require(
            writer.Length <= SharedItem.MaxLength,
            "payload",
            $"must take at most {SharedItem.MaxLength} bytes with the name and the filter, and not {writer.Length}"
        );
        return writer.Written;
    }

    /// <summary>Reads what another member sent; null if it is of another kind or version, or out of bounds.</summary>
    public static QueryFormat? Decode(ReadOnlyMemory<byte> content)
    {
        var reader = new ContentReader(content.Span);

        if (
            !reader.TryRead(1, out var version)
            || version[0] != Version
            || !reader.TryRead(sizeof(uint), out var milliseconds)
            || !reader.TryRead(out string? name)
            || !reader.TryRead(out int count)
        )
        {
            return null;
        }

        var timeout = TimeSpan.FromMilliseconds(BinaryPrimitives.ReadUInt32LittleEndian(milliseconds));

        // No caller can ask for such a time, and no timer takes the longest ones.
        if (!IsDuration(timeout))
        {
            return null;
        }

        var names = new HashSet<string>(StringComparer.Ordinal);

        for (var index = 0; index < count; index++)
        {
            if (!reader.TryRead(out string? wanted))
            {
                return null;
            }

            names.Add(wanted);
        }

        return reader.TryRead(out Dictionary<string, string>? tags)
            ? new QueryFormat(
                name,
                timeout,
                new MemberFilter { Names = names, Tags = tags },
                content[^reader.Rest.Length..]
            )
            : null;
    }
}
