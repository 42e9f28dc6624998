namespace Swim.Host;

/// <summary>The signature of an incarnation.</summary>
/// <param name="Incarnation">The incarnation that the member has reached.</param>
/// <param name="Bytes">The signature; null if the incarnation arrived without a valid signature before the member's public key was known.</param>
internal readonly record struct Signature(NodeIdentity Identity, ushort Incarnation, byte[]? Bytes);

/// <summary>
/// The signatures that arrived before the public keys of their members, and so are not checked yet (R18.5). They are passed on with
/// their records, because a member that has the key would otherwise count those records as forged.
/// </summary>
internal sealed class EarlySignatures
{
    /// <summary>The most signatures that are kept. A limit is needed because a packet can name identities that never become members.</summary>
    internal const int Capacity = 4096;

    private readonly Dictionary<NodeIdentity, Signature> _signatures = [];

    /// <summary>The signature of the highest incarnation that was heard of a member; the default value if there is none.</summary>
    public Signature Of(NodeIdentity member) => _signatures.GetValueOrDefault(member);

    /// <summary>Keeps a signature, unless one of that incarnation or of a higher one is kept.</summary>
    public void Add(NodeIdentity member, ushort incarnation, ReadOnlySpan<byte> bytes)
    {
        if (incarnation <= Of(member).Incarnation)
        {
            return;
        }

        // Starting anew loses little, because a member's own packets bring its signature again.
        if (_signatures.Count == Capacity)
        {
            _signatures.Clear();
        }

        _signatures[member] = new Signature(member, incarnation, bytes.ToArray());
    }

    /// <summary>Removes the signature of a member and returns it; the default value if there is none.</summary>
    public Signature Remove(NodeIdentity member) =>
        _signatures.Remove(member, out var signature) ? signature : default;
}
