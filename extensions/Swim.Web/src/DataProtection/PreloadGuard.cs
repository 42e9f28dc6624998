using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;

namespace Swim.Web.DataProtection;

/// <summary>
/// The key ring provider in the container. A hosted service of ASP.NET Core asks it for the default key before the member has started,
/// which would add a key at every start. That service cannot be removed, because each later AddAuthentication or AddAntiforgery adds it
/// again. So it gets an empty ring. Protectors use the <see cref="SharedKeyRing"/> directly, and work at any time.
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
