using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>An answer that Swim itself gives to a request that it could not forward.</summary>
internal sealed record OwnAnswer(int Status, string? Text, string? RetryAfter = null)
{
    public static OwnAnswer BadTarget { get; } = new(StatusCodes.Status400BadRequest, null);

    public static OwnAnswer Failed { get; } =
        new(
            StatusCodes.Status502BadGateway,
            "The instance that owns this resource did not answer. It may have run the request.\n"
        );

    public static OwnAnswer Unavailable { get; } =
        new(
            StatusCodes.Status503ServiceUnavailable,
            "No instance accepts requests for this resource now. The request has not run.\n",
            RetryAfter: "1"
        );

    public async Task WriteAsync(HttpContext context)
    {
        await CorsPreflight.AddHeadersAsync(context).ConfigureAwait(false);
        context.Response.StatusCode = Status;
        context.Response.Headers.RetryAfter = RetryAfter;

        if (Text is not null)
        {
            context.Response.ContentType = "text/plain";
            await context.Response.WriteAsync(Text).ConfigureAwait(false);
        }
    }
}
