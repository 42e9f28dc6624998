using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Swim.AspNetCore;

/// <summary>Tells the tool at which path a service has its dashboard. What protects the dashboard protects this too.</summary>
internal static class Signpost
{
    private const string Path = ".well-known/swim";

    private static int _mapped;

    public static void Map(
        IEndpointRouteBuilder endpoints,
        string pattern,
        Func<RequestDelegate, RequestDelegate> guard
    )
    {
        if (pattern.Trim('/') is not { Length: > 0 } path || path.Contains('{'))
        {
            return;
        }

        var answer = Results.Text($"{{\"path\":\"{JsonEncodedText.Encode(path)}/\"}}", "application/json");

        // Of several dashboards the first answers.
        endpoints.MapGet(Path, guard(SendAsync)).WithOrder(Interlocked.Increment(ref _mapped));

        Task SendAsync(HttpContext context)
        {
            context.Response.Headers.CacheControl = "no-store";
            return answer.ExecuteAsync(context);
        }
    }
}
