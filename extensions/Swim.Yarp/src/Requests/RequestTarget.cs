using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Yarp;

/// <summary>Writes the path and the query of a request so that the next server decodes the same path from them.</summary>
internal static class RequestTarget
{
    /// <summary>Returns the encoded path and query, or null if no encoding decodes to the same path.</summary>
    public static string? Of(HttpContext context)
    {
        var request = context.Request;
        var raw = context.Features.Get<IHttpRequestFeature>()?.RawTarget;

        if (raw is ['/', ..] && !raw.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return raw;
        }

        // The server has decoded the path, so a percent sign in it is a character of its own. The next server would remove dot segments.
        var path = request.PathBase.Add(request.Path).Value is { Length: > 0 } whole ? whole : "/";
        var segments = path.Split('/');
        return segments.Any(segment => segment is "." or "..")
            ? null
            : string.Join('/', segments.Select(Uri.EscapeDataString))
                + EscapeInvisible(request.QueryString.Value ?? "");
    }

    private static string EscapeInvisible(string query)
    {
        var text = new StringBuilder();

        foreach (var letter in query.EnumerateRunes())
        {
            text.Append(letter.Value is >= '!' and <= '~' ? $"{letter}" : Uri.EscapeDataString($"{letter}"));
        }

        return text.ToString();
    }
}
