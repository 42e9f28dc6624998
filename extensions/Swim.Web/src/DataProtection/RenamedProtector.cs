using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;

namespace Swim.Web.DataProtection;

/// <summary>
/// Protects data under the application's current name, and also unprotects data under its other names. ASP.NET Core's default name is the content
/// root, and Swim's is the host's application name. So an application that sets no name keeps its logins and its stored data when it moves to Swim.
/// </summary>
/// <param name="current">The protector of the name in use.</param>
/// <param name="named">Makes the protector with the same purposes for another name.</param>
/// <param name="otherName">The default name that is not in use.</param>
/// <param name="replica">Knows the name under which a key was used in another folder.</param>
internal sealed class RenamedProtector(
    IDataProtector current,
    Func<string, IDataProtector> named,
    string otherName,
    KeyRingReplica replica
) : IPersistedDataProtector
{
    public IDataProtector CreateProtector(string purpose) =>
        new RenamedProtector(
            current.CreateProtector(purpose),
            name => named(name).CreateProtector(purpose),
            otherName,
            replica
        );

    public byte[] Protect(byte[] plaintext) => current.Protect(plaintext);

    public byte[] Unprotect(byte[] protectedData) =>
        DangerousUnprotect(protectedData, ignoreRevocationErrors: false, out _, out _);

    public byte[] DangerousUnprotect(
        byte[] protectedData,
        bool ignoreRevocationErrors,
        out bool requiresMigration,
        out bool wasRevoked
    )
    {
        try
        {
            return ((IPersistedDataProtector)current).DangerousUnprotect(
                protectedData,
                ignoreRevocationErrors,
                out requiresMigration,
                out wasRevoked
            );
        }
        catch (CryptographicException) when (KeyOf(protectedData) is { } key)
        {
            requiresMigration = true;

            try
            {
                return UnprotectAs(otherName, protectedData, ignoreRevocationErrors, out wasRevoked);
            }
            catch (CryptographicException) when (key.FormerName is { } name && name != otherName)
            {
                return UnprotectAs(name, protectedData, ignoreRevocationErrors, out wasRevoked);
            }
        }
    }

    /// <summary>
    /// Returns the key that a payload names; null if the key is unknown. Trying another application name would then only repeat the key's lookup.
    /// </summary>
    private KeyRingEntry? KeyOf(byte[] payload) =>
        ProtectedPayload.KeyOf(payload) is { } id ? replica.FindKey(id) : null;

    private byte[] UnprotectAs(string name, byte[] payload, bool ignoresRevocation, out bool wasRevoked) =>
        ((IPersistedDataProtector)named(name)).DangerousUnprotect(
            payload,
            ignoresRevocation,
            out _,
            out wasRevoked
        );
}
