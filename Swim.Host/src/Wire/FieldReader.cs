using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using System.Text.Unicode;

namespace Swim.Host;

/// <summary>Reads one item of a list.</summary>
internal delegate T ItemReader<out T>(ref FieldReader reader);

/// <summary>
/// Reads what a <see cref="FieldWriter"/> or a <see cref="ContentWriter"/> of another member wrote.
/// Malformed bytes cause no exception. After the first fault, every read returns an empty value or zero, and the caller checks <see cref="HasFailed"/> at the
/// end.
/// </summary>
internal ref struct FieldReader(ReadOnlySpan<byte> content)
{
    /// <summary>The bytes that have not been read yet.</summary>
    public ReadOnlySpan<byte> Rest { get; private set; } = content;

    public bool HasFailed { get; private set; }

    public ReadOnlySpan<byte> ReadBytes(int length)
    {
        HasFailed |= length > Rest.Length;
        var bytes = HasFailed ? default : Rest[..length];
        Rest = Rest[bytes.Length..];
        return bytes;
    }

    public T ReadNumber<T>()
        where T : IBinaryInteger<T> =>
        T.ReadLittleEndian(ReadBytes(T.Zero.GetByteCount()), isUnsigned: T.IsPositive(T.AllBitsSet));

    /// <summary>Reads a number without a sign, and fails if it is above a bound.</summary>
    public T ReadNumber<T>(T most)
        where T : IBinaryInteger<T>, IUnsignedNumber<T>
    {
        var number = ReadNumber<T>();
        Require(number <= most);
        return HasFailed ? T.Zero : number;
    }

    public bool ReadFlag() => ReadNumber<byte>() != 0;

    /// <summary>Fails unless what was read meets a condition.</summary>
    public void Require(bool condition) => HasFailed |= !condition;

    /// <summary>Reads the count of a list, and fails unless the remaining bytes can hold so many items of this least size.</summary>
    public int ReadCount<TCount>(int itemSize, int most = int.MaxValue)
        where TCount : IBinaryInteger<TCount>, IUnsignedNumber<TCount>
    {
        var count = long.CreateSaturating(ReadNumber<TCount>());
        Require(count <= Math.Min(most, Rest.Length / itemSize));
        return HasFailed ? 0 : (int)count;
    }

    /// <summary>Reads the items of a list whose count <see cref="ReadCount"/> has checked, so a false count cannot make it allocate much.</summary>
    public T[] ReadItems<T>(int count, ItemReader<T> read)
    {
        var items = count == 0 ? [] : new T[count];

        for (var i = 0; i < count; i++)
        {
            items[i] = read(ref this);
        }

        return items;
    }

    public string ReadUtf16(int maxLength = int.MaxValue)
    {
        var length = ReadCount<uint>(sizeof(char), maxLength);
        return string.Create(length, ReadBytes(sizeof(char) * length), Decode);

        static void Decode(Span<char> text, ReadOnlySpan<byte> bytes)
        {
            for (var i = 0; i < text.Length; i++)
            {
                text[i] = (char)BinaryPrimitives.ReadUInt16LittleEndian(bytes[(sizeof(char) * i)..]);
            }
        }
    }

    public string ReadText()
    {
        var bytes = ReadBytes(ReadNumber<ushort>());
        HasFailed |= !Utf8.IsValid(bytes);
        return HasFailed ? "" : Encoding.UTF8.GetString(bytes);
    }

    public Dictionary<string, string> ReadPairs()
    {
        // The dictionary does not get the count as its capacity, because the count may be false.
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);

        for (var count = ReadNumber<ushort>(); count > 0 && !HasFailed; count--)
        {
            var isNew = pairs.TryAdd(ReadText(), ReadText());
            HasFailed |= !isNew;
        }

        return pairs;
    }

    /// <summary>Passes over what <see cref="ReadPairs"/> reads, and checks only the lengths.</summary>
    public void SkipPairs()
    {
        for (var texts = 2 * ReadNumber<ushort>(); texts > 0 && !HasFailed; texts--)
        {
            ReadBytes(ReadNumber<ushort>());
        }
    }
}
