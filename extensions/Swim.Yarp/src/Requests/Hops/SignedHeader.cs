using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>
/// R29.4: a header that travels beside a <see cref="Hop"/>: <c>NAME: TEXT SIGNATURE</c>.
/// The header's own signature covers the hop's signature, so it fits no other request.
/// </summary>
internal sealed class SignedHeader(string name)
{
    /// <summary>Writes the header in place of any that the client has sent.</summary>
    public void Write(HttpRequestMessage request, string text, Hop hop, HopSigner signer)
    {
        request.Headers.Remove(name);
        request.Headers.TryAddWithoutValidation(name, $"{text} {SignatureOf(text, hop, signer)}");
    }

    /// <summary>Removes the header from a request. Returns its text if the sender of the hop has signed it, and otherwise null.</summary>
    public string? Extract(HttpRequest request, Hop hop, HopSigner signer)
    {
        if (!request.Headers.Remove(name, out var values))
        {
            return null;
        }

        var header = $"{values}";
        var end = header.LastIndexOf(' ');

        if (end < 0)
        {
            return null;
        }

        var text = header[..end];
        var isSigned = CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(header[(end + 1)..]),
            Encoding.UTF8.GetBytes(SignatureOf(text, hop, signer))
        );
        return isSigned ? text : null;
    }

    private string SignatureOf(string text, Hop hop, HopSigner signer) =>
        signer.Sign($"{name} {text} {hop.Signature}");
}
