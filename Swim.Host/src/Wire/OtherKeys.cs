namespace Swim.Host;

/// <summary>
/// The members that may not accept the key that we send with, as they have an older ring or none (R18.3). They are answered with
/// the key that they use. There are at most 1,024.
/// </summary>
internal sealed class OtherKeys(TimeProvider clock)
{
    private const int MaxMembers = 1024;

    // By then a member that joined has the keys of the cluster.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(UInt128 Address, int Port), (uint Key, long Since)> _members = [];

    public bool AreNone => _members.Count == 0;

    /// <summary>
    /// That member sent with this cipher. It may be there only to answer us: if both sides took that for the key of the other,
    /// they would keep an old one in use. So this is no news of a member that has our ring.
    /// </summary>
    public void Heard(NodeIdentity member, PacketCipher cipher, Credentials credentials)
    {
        if (_members.Count > 0 && _members.ContainsKey(AddressOf(member)))
        {
            Need(member, cipher, credentials);
        }
    }

    /// <summary>That member may accept this cipher alone.</summary>
    public void Need(NodeIdentity member, PacketCipher cipher, Credentials credentials)
    {
        if (cipher == credentials.Sending)
        {
            _members.Remove(AddressOf(member));
        }
        else if (_members.Count < MaxMembers || _members.ContainsKey(AddressOf(member)))
        {
            _members[AddressOf(member)] = (cipher.Key, clock.GetTimestamp());
        }
        else
        {
            _members.Clear();
        }
    }

    /// <summary>The cipher to answer a member with, if it is not the one that is sent with.</summary>
    public PacketCipher? Find(NodeIdentity member, Credentials credentials)
    {
        if (_members.Count == 0 || !_members.TryGetValue(AddressOf(member), out var heard))
        {
            return null;
        }

        if (
            clock.GetElapsedTime(heard.Since) < Lifetime
            && credentials.Find(credentials.Tag, heard.Key) is { } cipher
        )
        {
            return cipher;
        }

        _members.Remove(AddressOf(member));
        return null;
    }

    // A member that joins is not known by its generation yet.
    private static (UInt128 Address, int Port) AddressOf(NodeIdentity member) =>
        (member.AddressBits, member.Port);
}
