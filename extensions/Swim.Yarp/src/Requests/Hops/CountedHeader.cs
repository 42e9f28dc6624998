using System.Globalization;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Carries beside a hop the <see cref="RequestFlags"/>, which name work that the forwarding instance has done and the owner must not repeat: <c>Swim-Counted:
/// KEY... SIGNATURE</c>.
/// </summary>
internal static class CountedHeader
{
    public const string Name = "Swim-Counted";

    private const int MaxKeys = 32;

    private static readonly SignedHeader Header = new(Name);

    public static void Write(HttpRequestMessage request, HttpContext context, Hop hop, HopSigner signer)
    {
        if (context.Features.Get<RequestFlags>() is { Here.Count: > 0 } counted)
        {
            Header.Write(request, string.Join(' ', counted.Here.Take(MaxKeys)), hop, signer);
        }
    }

    /// <summary>Makes the header a feature of the request if the sender of the hop has signed it.</summary>
    public static void Read(HttpContext context, Hop hop, HopSigner signer)
    {
        if (Header.Extract(context.Request, hop, signer) is not { } text)
        {
            return;
        }

        var keys = Array.ConvertAll(text.Split(' ', MaxKeys), word =>
            ulong.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var key) ? key : 0
        );
        context.Features.Set(new RequestFlags { Elsewhere = keys });
    }
}
