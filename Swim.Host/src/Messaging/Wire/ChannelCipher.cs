using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swim.Host;

/// <summary>
/// Encrypts the frames of one connection with AES-256-GCM (R20.2). Each direction has its own key, derived from a key of the cluster and both
/// greetings, and uses its count of frames as the nonce. So decryption fails if a frame is replayed, dropped or moved to another connection.
/// </summary>
internal sealed class ChannelCipher : IDisposable
{
    // The most bytes that one key encrypts, which is far below what AES-GCM allows. The connection is then replaced, which loses no message.
    private const long MaxBytes = 64L << 30;

    // Frames are encrypted outside the messenger's lock, so another thread may close the connection meanwhile.
    private readonly Lock _sendingLock = new();
    private readonly AesGcm _sending;
    private readonly AesGcm _receiving;
    private ulong _framesSent;
    private ulong _framesReceived;
    private long _bytesSent;
    private bool _isDisposed;

    public ChannelCipher(SwimKey key, ChannelGreeting own, ChannelGreeting other)
    {
        _sending = Create(key, own, other);
        _receiving = Create(key, other, own);
    }

    public bool IsWornOut => _bytesSent >= MaxBytes;

    /// <summary>Encrypts a frame in place. Its last <see cref="Envelope.ProofSize"/> bytes are room for the authentication tag.</summary>
    public void Encrypt(Span<byte> frame)
    {
        using var scope = _sendingLock.EnterScope();
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        Span<byte> nonce = stackalloc byte[Envelope.NonceSize];
        BinaryPrimitives.WriteUInt64BigEndian(nonce[sizeof(uint)..], _framesSent++);
        var content = frame[..^Envelope.ProofSize];
        _sending.Encrypt(nonce, content, content, frame[^Envelope.ProofSize..]);
        _bytesSent += frame.Length;
    }

    /// <summary>Decrypts the next frame in place. Returns false if the frame is not the next frame that the other end sent.</summary>
    public bool TryDecrypt(Span<byte> frame)
    {
        if (frame.Length < Envelope.ProofSize)
        {
            return false;
        }

        Span<byte> nonce = stackalloc byte[Envelope.NonceSize];
        BinaryPrimitives.WriteUInt64BigEndian(nonce[sizeof(uint)..], _framesReceived++);
        var content = frame[..^Envelope.ProofSize];

        try
        {
            _receiving.Decrypt(nonce, content, frame[^Envelope.ProofSize..], content);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        using var scope = _sendingLock.EnterScope();
        _isDisposed = true;
        _sending.Dispose();
        _receiving.Dispose();
    }

    private static AesGcm Create(SwimKey key, ChannelGreeting sender, ChannelGreeting receiver)
    {
        var greetings = Convert.ToHexStringLower([.. sender.ToBytes(), .. receiver.ToBytes()]);
        Span<byte> derived = stackalloc byte[SwimKey.Size];
        key.Derive($"swim channel {greetings}", derived);
        var cipher = new AesGcm(derived, Envelope.ProofSize);
        CryptographicOperations.ZeroMemory(derived);
        return cipher;
    }
}
