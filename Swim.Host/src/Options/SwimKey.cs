using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Host;

/// <summary>
/// An encryption key: 32 random bytes that all members of a cluster share, and with which they encrypt their
/// packets.
/// </summary>
public sealed class SwimKey : IEquatable<SwimKey>, IParsable<SwimKey>
{
    /// <summary>The length of an encryption key in bytes: 32.</summary>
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
    /// The key's public identifier, as eight hexadecimal digits. It does not reveal the secret, and is what
    /// logs, dashboards and packets show.
    /// </summary>
    public string Id => Number.ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>The <see cref="Id"/> as it is in packets.</summary>
    internal uint Number { get; }

    /// <summary>Generates a new key with a cryptographic random number generator.</summary>
    public static SwimKey Create() => new(RandomNumberGenerator.GetBytes(Size));

    /// <summary>
    /// Parses a key from Base64, as <see cref="Reveal"/> returns it and <c>swim keygen</c> prints it.
    /// </summary>
    /// <param name="text">The key in Base64, which has 44 characters.</param>
    /// <exception cref="FormatException">
    /// The text is not a valid key. The message does not include the text.
    /// </exception>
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

    /// <summary>Parses a key as <see cref="Parse"/> does, and returns false if the text is not valid.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out SwimKey? key) =>
        Parsing.Try(text, Parse, out key);

    static SwimKey IParsable<SwimKey>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<SwimKey>.TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        [MaybeNullWhen(false)] out SwimKey result
    ) => TryParse(s, out result);

    /// <summary>
    /// Returns the secret key in Base64. Keep it confidential, because it is enough to join the cluster and
    /// to decrypt its packets.
    /// </summary>
    public string Reveal() => Convert.ToBase64String(_secret);

    /// <summary>Returns the key's <see cref="Id"/>, and never the secret.</summary>
    public override string ToString() => Id;

    /// <summary>Whether the other key has the same secret.</summary>
    public bool Equals(SwimKey? other) =>
        other is not null && CryptographicOperations.FixedTimeEquals(_secret, other._secret);

    /// <summary>Whether the object is a key with the same secret.</summary>
    public override bool Equals(object? obj) => Equals(obj as SwimKey);

    /// <summary>Returns a hash code of the key's id.</summary>
    public override int GetHashCode() => (int)Number;

    /// <summary>The key of these bytes, which the caller gives away.</summary>
    internal static SwimKey FromSecret(byte[] secret) => new(secret);

    internal void CopyTo(Span<byte> destination) => _secret.CopyTo(destination);

    /// <summary>Derives bytes for one purpose; those of another purpose say nothing about them.</summary>
    internal void Derive(string purpose, Span<byte> output) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, output, [], Encoding.UTF8.GetBytes(purpose));
}
