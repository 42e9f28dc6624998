namespace Swim.Host;

/// <summary>
/// The cluster names and the keys that a node uses at a moment. It does not change; another one takes its place.
/// </summary>
/// <param name="names">The names of the cluster: the first is sent, all are accepted.</param>
/// <param name="keys">The keys.</param>
/// <param name="encryption">What is done where there are keys.</param>
internal sealed class Credentials(IReadOnlyList<string> names, KeyState keys, SwimEncryption encryption)
    : IDisposable
{
    private readonly uint[] _tags = [.. names.Select(Envelope.TagOf)];

    // Those that send come first.
    private readonly PacketCipher[] _ciphers =
    [
        .. names.SelectMany(name => keys.Accepted.Select(key => new PacketCipher(key, name))),
    ];

    public KeyState Keys => keys;

    /// <summary>The tag of the packets that are sent.</summary>
    public uint Tag => _tags[0];

    /// <summary>Encrypts what is sent; null if it is sent plain.</summary>
    public PacketCipher? Sending =>
        _ciphers.Length > 0 && encryption != SwimEncryption.Accepted ? _ciphers[0] : null;

    /// <summary>Whether plain packets are accepted.</summary>
    public bool AcceptsPlain => _ciphers.Length == 0 || encryption != SwimEncryption.Required;

    /// <summary>The same with other keys.</summary>
    public Credentials With(KeyState others) => new(names, others, encryption);

    /// <summary>Whether this is the tag of a name that is accepted.</summary>
    public bool Accepts(uint tag) => Array.IndexOf(_tags, tag) >= 0;

    /// <summary>The cipher of a packet with this tag and key; null if the key is unknown.</summary>
    public PacketCipher? Find(uint tag, uint key)
    {
        foreach (var cipher in _ciphers)
        {
            if (cipher.Tag == tag && cipher.Key == key)
            {
                return cipher;
            }
        }

        return null;
    }

    public void Dispose() => Array.ForEach(_ciphers, cipher => cipher.Dispose());
}
