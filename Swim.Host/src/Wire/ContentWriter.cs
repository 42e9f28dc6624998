using System.Buffers;
using System.Numerics;
using System.Text;

namespace Swim.Host;

/// <summary>
/// Writes the content of a shared item: texts in UTF-8 after their length in two bytes, little-endian. What is too
/// long is only counted, for the caller to refuse.
/// </summary>
internal sealed class ContentWriter
{
    private readonly ArrayBufferWriter<byte> _written = new();

    /// <summary>The bytes that all needs, written or not.</summary>
    public long Length { get; private set; }

    public ReadOnlyMemory<byte> Written => _written.WrittenMemory;

    public void Write(ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;

        if (Length <= SharedItem.MaxLength)
        {
            _written.Write(bytes);
        }
    }

    public void WriteNumber<T>(T number)
        where T : IBinaryInteger<T>, IUnsignedNumber<T>
    {
        Span<byte> bytes = stackalloc byte[number.GetByteCount()];
        number.TryWriteLittleEndian(bytes, out _);
        Write(bytes);
    }

    public void Write(int count) => WriteNumber((ushort)Math.Min(count, ushort.MaxValue));

    public void Write(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        Write(bytes.Length);
        Write(bytes);
    }

    public void Write(IReadOnlyDictionary<string, string> pairs)
    {
        Write(pairs.Count);

        foreach (var (key, value) in pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            Write(key);
            Write(value);
        }
    }
}
