namespace Swim.Host;

/// <summary>
/// A frame that is complete, except for its encryption. The socket encrypts the frame after leaving the messenger's lock, because senders would
/// otherwise wait for the cipher. The cipher numbers frames as they are sealed, so each frame must be sealed exactly once, and before the next frame
/// is dequeued.
/// </summary>
/// <param name="bytes">The length, the content, and room for the authentication tag.</param>
/// <param name="cipher">The cipher to apply; null if the frame stays plain, or is encrypted already.</param>
internal readonly struct OutgoingFrame(Memory<byte> bytes, ChannelCipher? cipher)
{
    /// <summary>Whether records arrive faster than frames are written, and still fill only a small part of each.</summary>
    public bool IsSmallBatch { get; init; }

    /// <summary>Encrypts the frame if needed, and returns the bytes to write, which are empty if there is no frame.</summary>
    public ReadOnlyMemory<byte> Seal()
    {
        cipher?.Encrypt(bytes.Span[StreamConnection.PrefixSize..]);
        return bytes;
    }
}
