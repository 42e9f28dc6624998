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
        writer.WriteNumber((uint)Math.Ceiling(Timeout.TotalMilliseconds));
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
        var reader = new FieldReader(content.Span);
        var version = reader.ReadNumber<byte>();
        var timeout = TimeSpan.FromMilliseconds(reader.ReadNumber<uint>());
        var name = reader.ReadText();
        var names = new HashSet<string>(StringComparer.Ordinal);

        for (var count = reader.ReadNumber<ushort>(); count > 0 && !reader.HasFailed; count--)
        {
            names.Add(reader.ReadText());
        }

        var filter = new MemberFilter { Names = names, Tags = reader.ReadPairs() };

        // No caller can ask for another time, and no timer takes the longest ones.
        return !reader.HasFailed && version == Version && IsDuration(timeout)
            ? new QueryFormat(name, timeout, filter, content[^reader.Rest.Length..])
            : null;
    }

    /// <summary>The query that an item is; null if it is none.</summary>
    public static QueryFormat? Of(SharedItem<NodeIdentity> item) =>
        item is { Kind: SharedItemKind.Event, Key: EventName } ? Decode(item.Content) : null;
}
