using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Host;

/// <summary>
/// A secret that all members of a cluster share, and with which they encrypt their packets (R18.2): 32 random bytes.
/// </summary>
public sealed class SwimKey : IEquatable<SwimKey>
{
    /// <summary>The bytes of a key.</summary>
    public const int Size = 32;

    private readonly byte[] _secret;

    private SwimKey(byte[] secret)
    {
        _secret = secret;
        Span<byte> id = stackalloc byte[sizeof(uint)];
        Derive("swim key id", id);
        Number = BinaryPrimitives.ReadUInt32BigEndian(id);
    }

    /// <summary>
    /// Names the key without telling it, as eight hexadecimal digits. Logs, dashboards and packets have only this.
    /// </summary>
    public string Id => Number.ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>The <see cref="Id"/> as it is in packets.</summary>
    internal uint Number { get; }

    /// <summary>Draws a new key.</summary>
    public static SwimKey Create() => new(RandomNumberGenerator.GetBytes(Size));

    /// <summary>Reads a key from the text that <see cref="Reveal"/> returned.</summary>
    /// <param name="text">The key in Base64, which has 44 characters.</param>
    /// <exception cref="FormatException">The text is no key. The message does not repeat it.</exception>
    public static SwimKey Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var secret = new byte[Size];

        return Convert.TryFromBase64String(text, secret, out var length) && length == Size
            ? new SwimKey(secret)
            : throw new FormatException(
                $"A key must be {Size} bytes in Base64, which are 44 characters. 'swim keygen' makes one."
            );
    }

    /// <summary>The key itself, in Base64. A reader of it can join the cluster and read its packets.</summary>
    public string Reveal() => Convert.ToBase64String(_secret);

    /// <summary>The <see cref="Id"/>: the secret is in no text but that of <see cref="Reveal"/>.</summary>
    public override string ToString() => Id;

    /// <inheritdoc/>
    public bool Equals(SwimKey? other) =>
        other is not null && CryptographicOperations.FixedTimeEquals(_secret, other._secret);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as SwimKey);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Number;

    /// <summary>The key of these bytes, which the caller gives away.</summary>
    internal static SwimKey FromSecret(byte[] secret) => new(secret);

    internal void CopyTo(Span<byte> destination) => _secret.CopyTo(destination);

    /// <summary>Derives bytes for one purpose; those of another purpose say nothing about them.</summary>
    internal void Derive(string purpose, Span<byte> output) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, output, [], Encoding.UTF8.GetBytes(purpose));
}
