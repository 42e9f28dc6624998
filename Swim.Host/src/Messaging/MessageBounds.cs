using System.Buffers;
using System.Text;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Checks the arguments of messages.</summary>
internal static class MessageBounds
{
    public const int MaxReasonLength = 1024;

    /// <summary>The bytes that a queued message counts in addition to its payload, so that empty messages count toward limits too.</summary>
    public const int Overhead = 64;

    public static void RequireMessageName(string name, string field)
    {
        RequireOwnName(name, field);
        Require(IsWellFormed(name), field, "must not contain half of a surrogate pair");
    }

    public static void RequirePayload(int length, string field)
    {
        if (length > MessagingOptions.MaxPayloadBytes)
        {
            Require(
                false,
                field,
                $"must have at most {MessagingOptions.MaxPayloadBytes} bytes, and not {length}"
            );
        }
    }

    private static bool IsWellFormed(ReadOnlySpan<char> text)
    {
        if (!text.ContainsAnyInRange('\uD800', '\uDFFF'))
        {
            return true;
        }

        while (Rune.DecodeFromUtf16(text, out _, out var length) == OperationStatus.Done)
        {
            text = text[length..];
        }

        return text.IsEmpty;
    }
}
