using System.Net;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Decides where keys may travel: over encrypted channels, or within this machine.</summary>
/// <param name="HasKeys">Whether the member has keys of the cluster.</param>
/// <param name="Encryption">How the member uses the cluster's keys.</param>
/// <param name="HasMessages">Whether the member's wire protocol carries messages.</param>
/// <param name="Bound">The address at which the member listens.</param>
/// <param name="Advertised">The address at which others reach it, which may be that of a proxy.</param>
internal sealed record TransportRule(
    bool HasKeys,
    SwimEncryption Encryption,
    bool HasMessages,
    IPAddress Bound,
    IPAddress Advertised
)
{
    /// <summary>Why this member must not start; null if it may.</summary>
    public string? Refusal =>
        !HasMessages
            ? "PersistKeysToSwim sends the Data Protection keys as messages, which the packets of foca do not carry. Use Swim's own WireProtocol."
        : IsEncrypted || (IPAddress.IsLoopback(Bound) && IPAddress.IsLoopback(Advertised)) ? null
        : HasKeys
            ? "PersistKeysToSwim would send the Data Protection keys unencrypted, because Encryption is Accepted. Set it to Preferred or Required first."
        : "PersistKeysToSwim would send the Data Protection keys unencrypted, because the cluster has no keys and this member is not confined to loopback. Set Swim:KeysFile or Swim:Keys ('swim keygen' makes a key).";

    // With Preferred a member accepts plain datagrams, but no plain channel (R20.2). With Accepted, any stranger can open one.
    private bool IsEncrypted => HasKeys && Encryption != SwimEncryption.Accepted;

    /// <summary>Whether keys may go to, and come from, an instance at this address.</summary>
    public bool Allows(IPAddress peer) => Refusal is null && (IsEncrypted || IPAddress.IsLoopback(peer));
}
