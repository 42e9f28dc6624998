using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;

namespace Swim.Host;

/// <summary>Reads what a <see cref="ContentWriter"/> of another member wrote. Bytes that it did not write are no exception.</summary>
internal ref struct ContentReader(ReadOnlySpan<byte> content)
{
    /// <summary>What was not read yet.</summary>
    public ReadOnlySpan<byte> Rest { get; private set; } = content;

    public bool TryRead(int length, out ReadOnlySpan<byte> bytes)
    {
        if (length > Rest.Length)
        {
            bytes = default;
            return false;
        }

        bytes = Rest[..length];
        Rest = Rest[length..];
        return true;
    }

    public bool TryRead(out int count)
    {
        var isThere = TryRead(sizeof(ushort), out var bytes);
        count = isThere ? BinaryPrimitives.ReadUInt16LittleEndian(bytes) : 0;
        return isThere;
    }

    public bool TryRead([NotNullWhen(true)] out string? text)
    {
        text = null;

        if (TryRead(out int length) && TryRead(length, out var bytes) && Utf8.IsValid(bytes))
        {
            text = Encoding.UTF8.GetString(bytes);
        }

        return text is not null;
    }

    public bool TryRead([NotNullWhen(true)] out Dictionary<string, string>? pairs)
    {
        pairs = null;

        if (!TryRead(out int count))
        {
            return false;
        }

        // Not of that capacity: the count may be a lie.
        var read = new Dictionary<string, string>(StringComparer.Ordinal);

        for (var index = 0; index < count; index++)
        {
            if (!TryRead(out string? key) || !TryRead(out string? value) || !read.TryAdd(key, value))
            {
                return false;
            }
        }

        pairs = read;
        return true;
    }
}
