using System.Numerics;
using System.Text;

namespace Swim.Host;

/// <summary>Writes one item of a list.</summary>
internal delegate void ItemWriter<in T>(ref FieldWriter writer, T item);

/// <summary>
/// Writes the fields of a message, which a <see cref="FieldReader"/> reads. Numbers are little-endian. The buffer grows as needed, and a caller
/// that gives the exact size gets its message without a copy.
/// </summary>
internal ref struct FieldWriter
{
    private Span<byte> _buffer;
    private byte[]? _array;
    private int _length;

    public FieldWriter(int capacity) => _buffer = _array = GC.AllocateUninitializedArray<byte>(capacity);

    /// <summary>Begins in a buffer of the caller, such as one on the stack.</summary>
    public FieldWriter(Span<byte> buffer) => _buffer = buffer;

    public readonly ReadOnlySpan<byte> Written => _buffer[.._length];

    public static int SizeOfText(string text) => sizeof(ushort) + Encoding.UTF8.GetByteCount(text);

    public static int SizeOfUtf16(string text) => checked(sizeof(int) + (sizeof(char) * text.Length));

    public readonly byte[] ToArray() => _array?.Length == _length ? _array : Written.ToArray();

    // WriteLittleEndian would box the number, because the interface implements that method.
    public void WriteNumber<T>(T number)
        where T : IBinaryInteger<T> => number.TryWriteLittleEndian(Allocate(number.GetByteCount()), out _);

    public void WriteFlag(bool flag) => WriteNumber(Convert.ToByte(flag));

    /// <summary>Writes bytes without their length.</summary>
    public void WriteBytes(scoped ReadOnlySpan<byte> bytes) => bytes.CopyTo(Allocate(bytes.Length));

    /// <summary>Writes a text in UTF-8, after its length in two bytes.</summary>
    public void WriteText(string text)
    {
        var length = Encoding.UTF8.GetByteCount(text);
        WriteNumber(checked((ushort)length));
        Encoding.UTF8.GetBytes(text, Allocate(length));
    }

    /// <summary>
    /// Writes a text in UTF-16, after its length in four bytes. This is for names that the application chooses, because UTF-8 would give two names
    /// that differ only in a lone surrogate the same bytes.
    /// </summary>
    public void WriteUtf16(string text)
    {
        WriteNumber(text.Length);

        foreach (var character in text)
        {
            WriteNumber((ushort)character);
        }
    }

    /// <summary>Writes items after their count, which has the type <typeparamref name="TCount"/>.</summary>
    public void WriteList<TCount, T>(IReadOnlyList<T> items, ItemWriter<T> write)
        where TCount : IBinaryInteger<TCount>
    {
        WriteNumber(TCount.CreateChecked(items.Count));

        for (var i = 0; i < items.Count; i++)
        {
            write(ref this, items[i]);
        }
    }

    private Span<byte> Allocate(int count)
    {
        if (count > _buffer.Length - _length)
        {
            _array = GC.AllocateUninitializedArray<byte>(checked(_length + Math.Max(count, _buffer.Length)));
            Written.CopyTo(_array);
            _buffer = _array;
        }

        _length += count;
        return _buffer.Slice(_length - count, count);
    }
}
