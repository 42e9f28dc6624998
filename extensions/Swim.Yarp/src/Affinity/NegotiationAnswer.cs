using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>Reads the answer to a negotiation of SignalR before its client does.</summary>
internal static class NegotiationAnswer
{
    private static ReadOnlySpan<byte> TokenField => "\"connectionToken\":\""u8;

    /// <summary>Returns the body that some work writes, which the client does not get.</summary>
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

    /// <summary>Returns null for an error, and for the answer to a client of ASP.NET Core 2, which have no token.</summary>
    public static int? StartOfToken(byte[] answer) =>
        answer.AsSpan().IndexOf(TokenField) is >= 0 and var at ? at + TokenField.Length : null;
}
