using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Swim.Core;

namespace Swim;

/// <summary>
/// The shared items of a packet (R17), with a count before them. <c>spec/wire-format.md</c> describes them byte by byte.
/// </summary>
/// <typeparam name="TIdentity">The identity of members.</typeparam>
/// <param name="codec">The codec of identities.</param>
/// <param name="host">Without a host, every version is believed, and events have no ages.</param>
internal sealed class ItemBytes<TIdentity>(ICodec<TIdentity> codec, HostView? host)
{
    private const int VersionAt = 1;
    private const int LengthAt = VersionAt + sizeof(ulong);
    private const int HasContentAt = LengthAt + sizeof(uint);
    private const int KeySizeAt = HasContentAt + 1;
    private const int FixedSize = KeySizeAt + sizeof(ushort);

    /// <summary>Writes the items; false if there is no room.</summary>
    public bool TryWrite(ReadOnlySpan<SharedItem<TIdentity>> items, Span<byte> destination, out int written)
    {
        written = 0;
        items = host is null ? items : AgeItems.Expand(items, host);

        if (!BinaryPrimitives.TryWriteUInt16BigEndian(destination, (ushort)items.Length))
        {
            return false;
        }

        written = Packet.ItemsOverhead;

        foreach (var item in items)
        {
            if (!TryWriteOne(item, destination[written..], out var size))
            {
                return false;
            }

            written += size;
        }

        return true;
    }

    /// <summary>Takes the items from the front of <paramref name="rest"/>. They share no memory with it.</summary>
    public bool TryRead(ref ReadOnlySpan<byte> rest, out SharedItem<TIdentity>[] items)
    {
        items = [];

        if (!BinaryPrimitives.TryReadUInt16BigEndian(rest, out var count) || count == 0)
        {
            return false;
        }

        rest = rest[Packet.ItemsOverhead..];

        // Grows by what was decoded, never by what the count claims.
        var read = new List<SharedItem<TIdentity>>();

        for (var index = 0; index < count; index++)
        {
            if (!TryReadOne(ref rest, out var item))
            {
                return false;
            }

            read.Add(item);
        }

        items = host is null
            ? [.. read]
            : [.. AgeItems.Fold(read, host).Where(item => host.Believes(item.Version))];
        return true;
    }

    private bool TryWriteOne(SharedItem<TIdentity> item, Span<byte> destination, out int size)
    {
        var owner = MemberRecord.alive(item.Owner, 0);
        var ownerSize = codec.GetMemberSize(owner);
        var keySize = Encoding.UTF8.GetByteCount(item.Key);
        size = FixedSize + keySize + ownerSize + item.Content.Length;

        if (destination.Length < size)
        {
            return false;
        }

        destination[0] = (byte)item.Kind;
        BinaryPrimitives.WriteUInt64BigEndian(destination[VersionAt..], item.Version);
        BinaryPrimitives.WriteUInt32BigEndian(destination[LengthAt..], (uint)item.Length);
        destination[HasContentAt] = item.IsNotice ? (byte)0 : (byte)1;
        BinaryPrimitives.WriteUInt16BigEndian(destination[KeySizeAt..], (ushort)keySize);
        Encoding.UTF8.GetBytes(item.Key, destination[FixedSize..]);
        codec.EncodeMember(owner, destination.Slice(FixedSize + keySize, ownerSize));
        item.Content.Span.CopyTo(destination[(FixedSize + keySize + ownerSize)..]);
        return true;
    }

    private bool TryReadOne(ref ReadOnlySpan<byte> rest, out SharedItem<TIdentity> item)
    {
        item = null!;

        if (
            rest.Length < FixedSize
            || rest[0] > (byte)SharedItemKind.Answer
            || rest[HasContentAt] > 1
            || BinaryPrimitives.ReadUInt32BigEndian(rest[LengthAt..]) > SharedItem.MaxLength
        )
        {
            return false;
        }

        var kind = (SharedItemKind)rest[0];
        var version = BinaryPrimitives.ReadUInt64BigEndian(rest[VersionAt..]);
        var length = BinaryPrimitives.ReadInt32BigEndian(rest[LengthAt..]);
        var hasContent = rest[HasContentAt] == 1;
        var keySize = BinaryPrimitives.ReadUInt16BigEndian(rest[KeySizeAt..]);
        rest = rest[FixedSize..];

        if (
            // Metadata alone has no key.
            (kind == SharedItemKind.Metadata) != (keySize == 0)
            // A content of no bytes has one encoding: it is there.
            || (length == 0 && !hasContent)
            || !TryReadKey(ref rest, keySize, out var key)
            || !TryReadOwner(ref rest, out var owner)
            || (hasContent && length > rest.Length)
        )
        {
            return false;
        }

        var content = hasContent ? rest[..length].ToArray() : [];
        rest = rest[content.Length..];
        item = new SharedItem<TIdentity>(kind, key, owner, version, length, content);
        return true;
    }

    private static bool TryReadKey(ref ReadOnlySpan<byte> rest, int size, out string key)
    {
        key = "";

        if (
            size > rest.Length
            || !Utf8.IsValid(rest[..size])
            || Encoding.UTF8.GetCharCount(rest[..size]) > SharedItem.MaxKeyLength
        )
        {
            return false;
        }

        key = Encoding.UTF8.GetString(rest[..size]);
        rest = rest[size..];
        return true;
    }

    // An identity is written as the record that it is Alive with incarnation 0.
    private bool TryReadOwner(ref ReadOnlySpan<byte> rest, out TIdentity owner)
    {
        owner = default!;

        if (
            !codec.TryDecodeMember(rest, out var record, out var size)
            || size <= 0
            || size > rest.Length
            || record.Identity is null
            || record.Status != MemberStatus.Alive
            || record.Incarnation != 0
            || record.Accuser is not null
        )
        {
            return false;
        }

        owner = record.Identity;
        rest = rest[size..];
        return true;
    }
}
