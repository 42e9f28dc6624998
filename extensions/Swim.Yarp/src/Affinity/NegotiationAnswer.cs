using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>Reads the answer to a negotiation of SignalR before its client does.</summary>
internal static class NegotiationAnswer
{
    private static ReadOnlySpan<byte> TokenField => "\"connectionToken\":\""u8;

    /// <summary>Runs the delegate and returns the response body that it writes, without sending that body to the client.</summary>
    public static async Task<byte[]> CaptureAsync(HttpContext context, Func<Task> write)
    {
        var body = context.Response.Body;
        using var written = new MemoryStream();
        context.Response.Body = written;

        try
        {
            await write().ConfigureAwait(false);
        }
        finally
        {
            context.Response.Body = body;
        }

        return written.ToArray();
    }

    /// <summary>
    /// Returns the offset of the connection token, or null for an answer without a token, such as an error or the answer to an ASP.NET Core 2 client.
    /// </summary>
    public static int? StartOfToken(byte[] answer) =>
        answer.AsSpan().IndexOf(TokenField) is >= 0 and var at ? at + TokenField.Length : null;
}
