using System.Text.Json;
using System.Text.Unicode;

namespace Swim.Host;

/// <summary>Validates the replies that other members send for pages of the dashboard, so that a bad reply for one page cannot fail the other pages.</summary>
internal static class PageReplies
{
    // The deepest nesting of a reply. Readers and writers of JSON stop at 64 levels, and a reply is embedded in further levels.
    private const int MaxDepth = 56;

    /// <summary>Parses a reply. Each escaped string is decoded at once, because .NET would otherwise throw only when the string is used.</summary>
    /// <exception cref="JsonException">The reply is not JSON, or is JSON that cannot be passed on.</exception>
    /// <exception cref="InvalidOperationException">A string has half of a surrogate pair.</exception>
    public static JsonElement Parse(ReadOnlySpan<byte> reply)
    {
        if (!Utf8.IsValid(reply))
        {
            throw new JsonException("The reply is not UTF-8.");
        }

        var reader = new Utf8JsonReader(reply, new JsonReaderOptions { MaxDepth = MaxDepth });

        while (reader.Read())
        {
            if (reader.ValueIsEscaped)
            {
                reader.GetString();
            }
        }

        return JsonElement.Parse(reply, new() { AllowDuplicateProperties = false });
    }

    /// <summary>Whether a reply has what the navigation and the overview read of every page.</summary>
    public static bool IsPage(JsonElement reply) =>
        Has(reply, "title", JsonValueKind.String)
        && Has(reply, "tables", JsonValueKind.Array)
        && Has(reply, "troubles", JsonValueKind.Array)
        && reply.GetProperty("troubles") is var troubles
        && troubles.GetArrayLength() <= PageDocument.MaxTroubles
        && troubles
            .EnumerateArray()
            .All(one => Has(one, "tone", JsonValueKind.String) && Has(one, "text", JsonValueKind.String));

    private static bool Has(JsonElement element, string field, JsonValueKind kind) =>
        element.ValueKind == JsonValueKind.Object
        && element.TryGetProperty(field, out var value)
        && value.ValueKind == kind;
}
