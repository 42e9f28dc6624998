using System.Security.Cryptography;

namespace Swim.Host;

/// <summary>
/// Encrypts and decrypts with one key for the cluster of one name: AES-256-GCM, under a key that is derived for that. Not
/// safe for use by several threads.
/// </summary>
internal sealed class PacketCipher : IDisposable
{
    private readonly AesGcm _cipher;

    public PacketCipher(SwimKey key, string clusterName)
    {
        Key = key.Number;
        Tag = Envelope.TagOf(clusterName);
        Span<byte> derived = stackalloc byte[SwimKey.Size];
        key.Derive($"swim packets of {clusterName}", derived);
        _cipher = new AesGcm(derived, Envelope.ProofSize);
        CryptographicOperations.ZeroMemory(derived);
    }

    /// <summary>The id of the key.</summary>
    public uint Key { get; }

    /// <summary>The tag of the cluster.</summary>
    public uint Tag { get; }

    /// <summary>Writes the envelope of a content. It has <see cref="Envelope.Overhead"/> bytes more.</summary>
    public void Encrypt(byte kind, PacketNumber number, ReadOnlySpan<byte> content, Span<byte> envelope)
    {
        Envelope.WriteStart(envelope, Tag, kind, Key, number);
        _cipher.Encrypt(
            envelope.Slice(Envelope.NonceOffset, Envelope.NonceSize),
            content,
            envelope.Slice(Envelope.ContentOffset, content.Length),
            envelope.Slice(Envelope.ContentOffset + content.Length, Envelope.ProofSize),
            envelope[..Envelope.NonceOffset]
        );
    }

    /// <summary>Reads the content of an envelope; false if no member with the key wrote it, or it is damaged.</summary>
    public bool TryDecrypt(ReadOnlySpan<byte> envelope, Span<byte> content)
    {
        try
        {
            _cipher.Decrypt(
                envelope.Slice(Envelope.NonceOffset, Envelope.NonceSize),
                envelope.Slice(Envelope.ContentOffset, content.Length),
                envelope[^Envelope.ProofSize..],
                content,
                envelope[..Envelope.NonceOffset]
            );
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose() => _cipher.Dispose();
}
