using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swim.Web.Tests.Forwarding.Support;

/// <summary>A self-signed certificate for the host <c>shop.example</c>.</summary>
internal static class ShopCertificate
{
    public static X509Certificate2 Create(string subject = "shop.example")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={subject}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("shop.example");
        request.CertificateExtensions.Add(names.Build());
        using var made = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );

        // Windows serves TLS only with a key that has been imported.
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pfx), null);
    }
}
