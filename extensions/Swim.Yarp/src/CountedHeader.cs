using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Carries <see cref="CountedLimits"/> beside a hop: <c>Swim-Counted: KEY... SIGNATURE</c>. It has its own signature, because an instance of an
/// earlier release would pass on such a header of a client.
/// </summary>
internal static class CountedHeader
{
    public const string Name = "Swim-Counted";

    private const int MaxKeys = 32;

    public static void Write(HttpRequestMessage request, HttpContext context, Hop hop, HopSigner signer)
    {
        if (context.Features.Get<CountedLimits>() is { Here.Count: > 0 } counted)
        {
            request.Headers.Remove(Name);
            request.Headers.TryAddWithoutValidation(
                Name,
                TextOf([.. counted.Here.Take(MaxKeys)], hop, signer)
            );
        }
    }

    /// <summary>Makes the header a feature of the request if the sender of the hop has signed it.</summary>
    public static void Read(HttpContext context, Hop hop, HopSigner signer)
    {
        if (!context.Request.Headers.Remove(Name, out var values))
        {
            return;
        }

        var text = $"{values}";
        var keys = Array.ConvertAll(
            text.Split(' ', MaxKeys + 1)[..^1],
            word =>
                ulong.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var key) ? key : 0
        );

        if (
            CryptographicOperations.FixedTimeEquals(
                Encoding.UTF8.GetBytes(text),
                Encoding.UTF8.GetBytes(TextOf(keys, hop, signer))
            )
        )
        {
            context.Features.Set(new CountedLimits { Elsewhere = keys });
        }
    }

    private static string TextOf(ulong[] keys, Hop hop, HopSigner signer)
    {
        var words = string.Join(' ', keys);
        return $"{words} {signer.Sign($"{Name} {words} {hop.Signature}")}";
    }
}
