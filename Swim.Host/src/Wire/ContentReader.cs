using System.Numerics;
using System.Text;
using System.Text.Unicode;

namespace Swim.Host;

/// <summary>
/// Reads what a <see cref="ContentWriter"/> of another member wrote. Bytes that it did not write are no exception: from the first
/// fault on all that is read is empty or zero, and the caller asks <see cref="HasFailed"/> at the end.
/// </summary>
internal ref struct ContentReader(ReadOnlySpan<byte> content)
{
    /// <summary>What was not read yet.</summary>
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

    public string ReadText()
    {
        var bytes = ReadBytes(ReadNumber<ushort>());
        HasFailed |= !Utf8.IsValid(bytes);
        return HasFailed ? "" : Encoding.UTF8.GetString(bytes);
    }

    public Dictionary<string, string> ReadPairs()
    {
        // Not of that capacity: the count may be a lie.
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);

        for (var count = ReadNumber<ushort>(); count > 0 && !HasFailed; count--)
        {
            var isNew = pairs.TryAdd(ReadText(), ReadText());
            HasFailed |= !isNew;
        }

        return pairs;
    }
}
