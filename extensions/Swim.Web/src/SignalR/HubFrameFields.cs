using System.Buffers.Binary;

namespace Swim.Web.SignalR;

/// <summary>
/// Writes the fields of a frame into a buffer of the right size. Without a buffer it only measures them. Texts are UTF-16, because UTF-8 would
/// give two group names that differ only in a lone surrogate the same bytes, and so deliver one group's messages to the other.
/// </summary>
internal ref struct FrameWriter(Span<byte> buffer)
{
    private readonly Span<byte> _buffer = buffer;

    /// <summary>The bytes of the fields so far.</summary>
    public int Size { get; private set; }

    public static int SizeOf(string text) => checked(sizeof(int) + sizeof(char) * text.Length);

    public void Byte(byte value) => Take(1).Fill(value);

    public void Count(int value) => BinaryPrimitives.TryWriteInt32LittleEndian(Take(sizeof(int)), value);

    public void Number(ulong value) =>
        BinaryPrimitives.TryWriteUInt64LittleEndian(Take(sizeof(ulong)), value);

    public void Numbers(ReadOnlySpan<ulong> values)
    {
        Count(values.Length);

        foreach (var value in values)
        {
            Number(value);
        }
    }

    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        Count(bytes.Length);
        bytes.TryCopyTo(Take(bytes.Length));
    }

    public void Text(string text)
    {
        Count(text.Length);
        var target = Take(checked(sizeof(char) * text.Length));

        for (var i = 0; i < target.Length / sizeof(char); i++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target[(sizeof(char) * i)..], text[i]);
        }
    }

    public void Texts(IReadOnlyList<string> texts)
    {
        Count(texts.Count);

        for (var i = 0; i < texts.Count; i++)
        {
            Text(texts[i]);
        }
    }

    /// <summary>Returns the room for the next field, which is empty while it measures.</summary>
    private Span<byte> Take(int length)
    {
        Size = checked(Size + length);
        return _buffer.IsEmpty ? [] : _buffer.Slice(Size - length, length);
    }
}

/// <summary>
/// Reads what <see cref="FrameWriter"/> wrote. It never throws, and checks each count against the remaining bytes before it allocates.
/// After a failure it returns empty values.
/// </summary>
internal struct FrameReader(ReadOnlyMemory<byte> bytes)
{
    private ReadOnlyMemory<byte> _rest = bytes;

    public bool HasFailed { get; private set; }

    public byte Byte() => Take(1).Span is [var value] ? value : default;

    /// <summary>Reads an enum's byte, which must not exceed the enum's last value.</summary>
    public byte ByteUpTo(byte last)
    {
        var value = Byte();
        HasFailed |= value > last;
        return value;
    }

    public ulong Number() =>
        BinaryPrimitives.TryReadUInt64LittleEndian(Take(sizeof(ulong)).Span, out var value) ? value : 0;

    /// <summary>Reads the length of a list whose items have at least this many bytes each.</summary>
    public int Count(int itemBytes)
    {
        BinaryPrimitives.TryReadUInt32LittleEndian(Take(sizeof(uint)).Span, out var count);
        HasFailed |= count > _rest.Length / itemBytes;
        return HasFailed ? 0 : (int)count;
    }

    public ulong[] Numbers()
    {
        var values = new ulong[Count(sizeof(ulong))];

        for (var i = 0; i < values.Length; i++)
        {
            values[i] = Number();
        }

        return values;
    }

    public ReadOnlyMemory<byte> Bytes() => Take(Count(1));

    public string Text()
    {
        var length = Count(sizeof(char));
        return string.Create(length, Take(sizeof(char) * length).Span, Decode);

        static void Decode(Span<char> text, ReadOnlySpan<byte> source)
        {
            for (var i = 0; i < text.Length; i++)
            {
                text[i] = (char)BinaryPrimitives.ReadUInt16LittleEndian(source[(sizeof(char) * i)..]);
            }
        }
    }

    public string[] Texts()
    {
        var count = Count(sizeof(int));
        var texts = count == 0 ? [] : new string[count];

        for (var i = 0; i < texts.Length; i++)
        {
            texts[i] = Text();
        }

        return texts;
    }

    private ReadOnlyMemory<byte> Take(int length)
    {
        HasFailed |= length > _rest.Length;

        if (HasFailed)
        {
            return default;
        }

        var taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
