namespace Swim.Host;

/// <summary>
/// A frame that is complete, except for its encryption. Its taker encrypts it after leaving the messenger's lock, because senders would otherwise
/// wait for the cipher. Frames are numbered as they are sealed, so each is sealed once, and before the next is taken.
/// </summary>
/// <param name="bytes">The length, the content, and room for the authentication tag.</param>
/// <param name="cipher">Null if the frame is plain, or is encrypted already.</param>
internal readonly struct OutgoingFrame(Memory<byte> bytes, ChannelCipher? cipher)
{
    /// <summary>Whether records arrive faster than frames are written, and still fill only a small part of each.</summary>
    public bool IsSmallBatch { get; init; }

    /// <summary>Returns the bytes to write, which are empty if there is no frame.</summary>
    public ReadOnlyMemory<byte> Seal()
    {
        cipher?.Encrypt(bytes.Span[StreamConnection.PrefixSize..]);
        return bytes;
    }
}
