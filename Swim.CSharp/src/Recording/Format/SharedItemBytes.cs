using Swim.Core;

namespace Swim.Recording.Format;

/// <summary>Shared items (R17) in a recording.</summary>
internal static class SharedItemBytes
{
    // The first byte of an item has this bit if an age follows it.
    private const byte HasAge = 0x80;

    // Set in the last byte of an age if the member was ready at the publication.
    private const byte WasReady = 4;

    /// <summary>Writes an item, its content as it is or as zeros.</summary>
    public static void WriteItem<TIdentity>(
        this ByteWriter writer,
        ICodec<TIdentity> codec,
        SharedItem<TIdentity> item,
        bool keepsContent
    )
    {
        writer.Byte((byte)((byte)item.Kind | (item.Age is null ? 0 : HasAge)));

        if (item.Age is not null)
        {
            writer.WriteAge(item.Age);
        }

        writer.Text(item.Key);
        writer.WriteIdentity(codec, item.Owner);
        writer.Varint(item.Version);
        writer.Varint((ulong)item.Length);
        writer.Varint((ulong)item.Content.Length);
        var room = writer.Take(item.Content.Length);
        room.Clear();

        if (keepsContent)
        {
            item.Content.Span.CopyTo(room);
        }
    }

    public static SharedItem<TIdentity> ReadItem<TIdentity>(
        this ref ByteReader reader,
        ICodec<TIdentity> codec
    )
    {
        var first = reader.Byte();
        var age = (first & HasAge) == 0 ? null : reader.ReadAge();

        // Arguments are evaluated from left to right, in the order in which they were written.
        var item = new SharedItem<TIdentity>(
            (SharedItemKind)(first & ~HasAge),
            reader.Text(),
            reader.ReadIdentity(codec),
            reader.Varint(),
            reader.Int32(),
            reader.Bytes(reader.Int32()).ToArray()
        )
        {
            Age = age,
        };

        // A content is there as a whole, or not at all.
        if (
            item.Kind > SharedItemKind.Answer
            || item.Length > SharedItem.MaxLength
            || (item.Content.Length != item.Length && !item.Content.IsEmpty)
        )
        {
            reader.Fail();
        }

        return item;
    }

    public static void WriteAge(this ByteWriter writer, EventAge age)
    {
        writer.Varint((ulong)age.ArrivedAt);
        writer.Varint((ulong)age.AtArrival);
        writer.Byte((byte)((byte)age.Carriage | (age.WasReady ? WasReady : 0)));
    }

    public static EventAge ReadAge(this ref ByteReader reader)
    {
        var (arrivedAt, atArrival, flags) = (reader.Int64(), reader.Number(), reader.Byte());
        var age = new EventAge(
            arrivedAt,
            atArrival,
            (AgeCarriage)(flags & ~WasReady),
            (flags & WasReady) != 0
        );

        if (age.Carriage > (AgeCarriage.Optional | AgeCarriage.Omitted))
        {
            reader.Fail();
        }

        return age;
    }
}
