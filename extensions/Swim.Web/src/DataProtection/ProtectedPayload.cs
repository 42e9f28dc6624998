using System.Buffers;
using System.Buffers.Text;

namespace Swim.Web.DataProtection;

/// <summary>Reads which key has protected a payload. ASP.NET Core documents the format: four fixed bytes, and then the id of the key.</summary>
internal static class ProtectedPayload
{
    private const int KeyIdStart = 4;
    private const int KeyIdEnd = KeyIdStart + 16;

    // The fixed bytes in Base64, and the characters that reach to the end of the id.
    private const string Start = "CfDJ8";
    private const int Characters = 28;

    /// <summary>Returns the id of the key; null if the payload is too short.</summary>
    public static Guid? KeyOf(ReadOnlySpan<byte> payload) =>
        payload.Length < KeyIdEnd ? null : new Guid(payload[KeyIdStart..KeyIdEnd]);

    /// <summary>Returns the key of the next payload in the value of a header, and moves past its start; null if there is no further payload.</summary>
    public static Guid? FindNextKey(ref ReadOnlySpan<char> header)
    {
        Span<byte> bytes = stackalloc byte[Characters];

        while (header.IndexOf(Start) is >= 0 and var at)
        {
            var text = header[at..];
            header = text[Start.Length..];

            // A session's cookie has percent-encoded Base64, in which a character takes up to three.
            text = text[..Math.Min(text.Length, 3 * Characters)];
            text = text.Contains('%')
                ? Uri.UnescapeDataString(text).Replace('+', '-').Replace('/', '_')
                : text;

            if (
                text.Length >= Characters
                && Base64Url.DecodeFromChars(text[..Characters], bytes, out _, out var length)
                    == OperationStatus.Done
                && KeyOf(bytes[..length]) is { } id
            )
            {
                return id;
            }
        }

        return null;
    }
}
