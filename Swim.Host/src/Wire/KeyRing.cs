using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swim.Host;

/// <summary>
/// The keys that all members are to have (R18.3), the one to send with first. It travels as the value of a key that all members
/// share (R17.2), encrypted with each key that a member may have.
/// </summary>
/// <param name="Id">Names the ring.</param>
/// <param name="Keys">The keys.</param>
internal sealed record KeyRing(KeyRingId Id, IReadOnlyList<SwimKey> Keys)
{
    /// <summary>How many keys an operator can install.</summary>
    public const int MaxKeys = 16;

    /// <summary>How many keys a member can have been told to accept before it takes no further change.</summary>
    public const int MaxAccepted = 32;

    /// <summary>How many keys a member accepts at all: so many can it tell others (<see cref="KeyClaim"/>).</summary>
    public const int MaxClaimed = byte.MaxValue;

    /// <summary>The name of the shared value.</summary>
    public const string StateKey = SharedItem.ReservedPrefix + "keys";

    private const byte Version = 1;
    private const int NonceSize = 12;
    private const int TagSize = 16;
    private const int HeadSize = sizeof(uint) + NonceSize;

    /// <summary>The bytes of a ring, which a member with one of the readers' keys can read.</summary>
    public static byte[] Encode(IReadOnlyList<SwimKey> keys, IReadOnlyList<SwimKey> readers)
    {
        var secrets = SecretsOf(keys);
        var size = HeadSize + secrets.Length + TagSize;
        var content = new byte[2 + readers.Count * size];
        content[0] = Version;
        content[1] = (byte)keys.Count;

        for (var index = 0; index < readers.Count; index++)
        {
            var entry = content.AsSpan(2 + index * size, size);
            BinaryPrimitives.WriteUInt32BigEndian(entry, readers[index].Number);
            RandomNumberGenerator.Fill(entry.Slice(sizeof(uint), NonceSize));
            using var cipher = Cipher(readers[index]);
            cipher.Encrypt(
                entry.Slice(sizeof(uint), NonceSize),
                secrets,
                entry.Slice(HeadSize, secrets.Length),
                entry[^TagSize..]
            );
        }

        CryptographicOperations.ZeroMemory(secrets);
        return content;
    }

    /// <summary>Reads a ring with one of our keys; null if it cannot be read with any.</summary>
    public static KeyRing? Read(SharedItem<NodeIdentity> item, IReadOnlyList<SwimKey> ours)
    {
        var content = item.Content.Span;

        if (content.Length < 2 || content[0] != Version || content[1] is 0 or > Bounds.MaxKeysRead)
        {
            return null;
        }

        var secrets = new byte[content[1] * SwimKey.Size];
        var size = HeadSize + secrets.Length + TagSize;

        for (var rest = content[2..]; rest.Length >= size; rest = rest[size..])
        {
            var number = BinaryPrimitives.ReadUInt32BigEndian(rest);

            if (
                ours.FirstOrDefault(key => key.Number == number) is { } key
                && TryDecrypt(key, rest[..size], secrets)
            )
            {
                var keys = KeysOf(secrets);
                // No member writes one twice, and stages are told by how many there are.
                return keys.Distinct().Count() == keys.Length ? new KeyRing(KeyRingId.Of(item), keys) : null;
            }
        }

        return null;
    }

    /// <summary>The secrets of keys, one after the other, behind so many bytes that are left to the caller.</summary>
    public static byte[] SecretsOf(IReadOnlyList<SwimKey> keys, int headSize = 0)
    {
        var secrets = new byte[headSize + keys.Count * SwimKey.Size];

        for (var index = 0; index < keys.Count; index++)
        {
            keys[index].CopyTo(secrets.AsSpan(headSize + index * SwimKey.Size));
        }

        return secrets;
    }

    public static SwimKey[] KeysOf(byte[] secrets) =>
        [.. secrets.Chunk(SwimKey.Size).Select(SwimKey.FromSecret)];

    private static bool TryDecrypt(SwimKey key, ReadOnlySpan<byte> entry, Span<byte> secrets)
    {
        try
        {
            using var cipher = Cipher(key);
            cipher.Decrypt(
                entry.Slice(sizeof(uint), NonceSize),
                entry.Slice(HeadSize, secrets.Length),
                entry[^TagSize..],
                secrets
            );
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    private static AesGcm Cipher(SwimKey key)
    {
        Span<byte> derived = stackalloc byte[SwimKey.Size];
        key.Derive("swim keys", derived);
        return new AesGcm(derived, TagSize);
    }
}
