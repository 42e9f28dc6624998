using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace Swim.Partitioning;

/// <summary>
/// The hash of a key, which determines the key's owner and is the same on every machine and in every version.
/// Strings, bytes, numbers and GUIDs convert to it implicitly.
/// </summary>
/// <remarks>
/// The hash is the 64-bit XXH3, with seed 0, of these bytes: a string in UTF-8, a number as eight big-endian
/// bytes, and a GUID as sixteen bytes in the order in which it is written.
/// </remarks>
public readonly record struct KeyHash
{
    private KeyHash(ulong value) => Value = value;

    /// <summary>The 64-bit hash value of the key.</summary>
    public ulong Value { get; }

    /// <summary>Returns the hash that has this <see cref="Value"/>, for example one that another member has sent.</summary>
    /// <param name="value">The value of a hash.</param>
    public static KeyHash FromValue(ulong value) => new(value);

    /// <summary>Computes the hash of a binary key.</summary>
    /// <param name="key">The key; it may be empty.</param>
    public static KeyHash Of(ReadOnlySpan<byte> key) => new(XxHash3.HashToUInt64(key));

    /// <summary>Computes the hash of a string key from its UTF-8 bytes. The hash is case-sensitive.</summary>
    /// <param name="key">The key; it may be empty.</param>
    /// <exception cref="ArgumentNullException">The key is null.</exception>
    public static KeyHash Of(string key)
    {
        ArgumentNullException.ThrowIfNull(key);

        // A char takes at most three bytes in UTF-8.
        if (key.Length <= 64)
        {
            Span<byte> bytes = stackalloc byte[192];
            return Of(bytes[..Encoding.UTF8.GetBytes(key, bytes)]);
        }

        return Of(Encoding.UTF8.GetBytes(key));
    }

    /// <summary>Computes the hash of a numeric key from its eight big-endian bytes.</summary>
    /// <param name="key">The key.</param>
    public static KeyHash Of(ulong key)
    {
        Span<byte> bytes = stackalloc byte[8];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, key);
        return Of(bytes);
    }

    /// <summary>
    /// Computes the hash of a GUID key from its sixteen bytes, in the order in which the GUID is written.
    /// </summary>
    /// <param name="key">The key.</param>
    public static KeyHash Of(Guid key)
    {
        Span<byte> bytes = stackalloc byte[16];
        key.TryWriteBytes(bytes, bigEndian: true, out _);
        return Of(bytes);
    }

    /// <inheritdoc cref="Of(ReadOnlySpan{byte})"/>
    public static implicit operator KeyHash(ReadOnlySpan<byte> key) => Of(key);

    /// <inheritdoc cref="Of(string)"/>
    public static implicit operator KeyHash(string key) => Of(key);

    /// <inheritdoc cref="Of(ulong)"/>
    public static implicit operator KeyHash(ulong key) => Of(key);

    /// <inheritdoc cref="Of(Guid)"/>
    public static implicit operator KeyHash(Guid key) => Of(key);
}
