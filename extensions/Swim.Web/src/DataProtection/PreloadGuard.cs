using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;

namespace Swim.Web.DataProtection;

/// <summary>
/// The key ring provider in the container, which returns an empty ring until the first exchange is over. A hosted service of ASP.NET Core asks for
/// the default key before the member has started, which would otherwise add a key at every start. That service cannot be removed, because each later
/// AddAuthentication or AddAntiforgery adds it again. Protectors use the <see cref="SharedKeyRing"/> directly, and work at any time.
/// </summary>
internal sealed class PreloadGuard(SharedKeyRing ring, KeyRingWaits waits) : IKeyRingProvider
{
    public IKeyRing GetCurrentKeyRing() =>
        waits.FirstExchange.IsOver ? ring.GetCurrentKeyRing() : new EmptyRing();

    private sealed class EmptyRing : IKeyRing
    {
        public IAuthenticatedEncryptor? DefaultAuthenticatedEncryptor => null;

        public Guid DefaultKeyId => Guid.Empty;

        public IAuthenticatedEncryptor? GetAuthenticatedEncryptorByKeyId(Guid keyId, out bool isRevoked)
        {
            isRevoked = false;
            return null;
        }
    }
}
