using System.Runtime.CompilerServices;
using System.Text;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>R28.8: the limits that the application's arguments and the frames of other instances share.</summary>
internal static class PresenceLimits
{
    public const int MaxNameBytes = 256;
    public const int MaxDataBytes = 1024;
    public const int MaxGroups = 1000;
    public const int MaxListed = 1000;
    public const int MaxSlots = 4_000_000;

    /// <summary>The most items in one frame. Even with the longest texts, that many fit into the smallest buffer of a channel.</summary>
    public const int FrameItems = 128;

    /// <summary>The most entries that one tick publishes, removes or expires, and that answer one request, so that the lock is never held for long.</summary>
    public const int TickItems = 1024;

    public static readonly TimeSpan MaxLeaveDelay = TimeSpan.FromMinutes(10);

    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    public static void RequireName(string name, [CallerArgumentExpression(nameof(name))] string field = "")
    {
        ArgumentNullException.ThrowIfNull(name, field);
        var bytes = BytesOf(name, field);
        Bounds.Require(
            bytes is >= 1 and <= MaxNameBytes,
            field,
            "must be 1 to 256 bytes long in UTF-8",
            bytes
        );
    }

    public static void RequireData(string? data)
    {
        var bytes = BytesOf(data ?? "", nameof(data));
        Bounds.Require(
            bytes <= MaxDataBytes,
            nameof(data),
            "must be at most 1,024 bytes long in UTF-8",
            bytes
        );
    }

    /// <summary>Checks a group of the public API, and returns its name in the table.</summary>
    public static string GroupOrOnline(string? group)
    {
        if (group is null)
        {
            return PresenceTable.Online;
        }

        RequireName(group);
        return group;
    }

    public static void RequireRoomForGroup(int groups)
    {
        if (groups >= MaxGroups)
        {
            throw new InvalidOperationException(
                "A connection can be in at most 1,000 groups of presence. Leave one first."
            );
        }
    }

    /// <summary>
    /// Returns a text's length in UTF-8. Half of a surrogate pair is refused, because the text would reach the other instances changed, and so name
    /// another user.
    /// </summary>
    private static int BytesOf(string text, string field)
    {
        try
        {
            return Strict.GetByteCount(text);
        }
        catch (EncoderFallbackException exception)
        {
            throw new ArgumentException(
                $"{field} must not contain half of a surrogate pair.",
                field,
                exception
            );
        }
    }
}
