namespace Swim.Host;

/// <summary>What a <see cref="PacketGuard"/> answers by itself to the envelope that it opened last, if anything.</summary>
internal sealed class GuardAnswer
{
    private byte[] _envelope = new byte[Envelope.Overhead + Hello.MaxSize];
    private NodeIdentity _destination;
    private int _length;

    /// <summary>Answers with the key of what is answered, which the other surely has.</summary>
    public void Encrypt(
        NodeIdentity destination,
        byte kind,
        ReadOnlySpan<byte> content,
        PacketNumber number,
        PacketCipher cipher
    )
    {
        _destination = destination;
        _length = Envelope.Overhead + content.Length;

        if (_envelope.Length < _length)
        {
            _envelope = new byte[_length];
        }

        cipher.Encrypt(kind, number, content, _envelope.AsSpan(0, _length));
    }

    public void SayHello(Hello hello, NodeIdentity destination, PacketNumber number, PacketCipher cipher)
    {
        Span<byte> content = stackalloc byte[Hello.MaxSize];
        var length = hello.Write(content);
        Encrypt(destination, Envelope.HelloKind, content[..length], number, cipher);
    }

    public void Tell(PacketNotice notice, NodeIdentity destination, uint tag)
    {
        notice.Write(tag, _envelope);
        _destination = destination;
        _length = PacketNotice.Size;
    }

    public bool TryTake(out NodeIdentity destination, out ReadOnlySpan<byte> envelope)
    {
        destination = _destination;
        envelope = _envelope.AsSpan(0, _length);
        _length = 0;
        return !envelope.IsEmpty;
    }
}
