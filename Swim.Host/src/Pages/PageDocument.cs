using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Host;

/// <summary>
/// Writes pages as the JSON that the browser and the tool read. A member that relays a page does not parse it into
/// <see cref="PageContent"/>, so the fields and kinds of a later release pass through.
/// </summary>
internal static class PageDocument
{
    public const int MaxRows = 1000;
    public const int MaxTroubles = 50;

    /// <summary>The page of a feature that no member uses.</summary>
    public static JsonObject Unused(string name) =>
        Of(name, new PageContent(TitleOf(name), []), isUsed: false);

    /// <summary>
    /// Returns the substitute for a page that cannot be read. The substitute reports a trouble, because the page's real troubles may be hidden.
    /// </summary>
    public static JsonObject Failed(string name, string reason) =>
        Of(
            name,
            new PageContent(TitleOf(name), [])
            {
                Troubles = [new(PageTone.Warning, $"The page {name} cannot be read. {reason}")],
            }
        );

    /// <summary>Adds the trouble to a page that all members with its feature are down.</summary>
    public static JsonObject Absent(JsonObject page, List<PageMember> down, PageMember reader)
    {
        var members = down is [var only]
            ? $"{only} is"
            : $"{down[0]} and {Counted(down.Count - 1, "other")} are";
        var text = $"All members that use this feature are absent: {members} down.";
        page["isUsed"] = true;
        page["readAt"] ??= reader.ToJson();
        page["troubles"]!.AsArray().Insert(0, Of(new PageTrouble(PageTone.Bad, text)));
        return page;
    }

    public static JsonObject Of(string name, PageContent content, bool isUsed = true)
    {
        var troubles = content.Troubles.OrderByDescending(trouble => trouble.Tone).Take(MaxTroubles);

        return new()
        {
            ["name"] = name,
            ["title"] = content.Title,
            ["isUsed"] = isUsed,
            ["summary"] = content.Summary,
            ["lookUpLabel"] = content.LookUpLabel,
            ["revealLabel"] = content.RevealLabel,
            ["troubles"] = ArrayOf(troubles.Select(Of)),
            ["tables"] = ArrayOf(content.Tables.Select(Of)),
            ["readAt"] = null,
            ["unanswered"] = new JsonArray(),
            ["notAsked"] = 0,
        };
    }

    public static JsonObject Of(PageActionResult result) =>
        new()
        {
            ["succeeded"] = result.Succeeded,
            ["text"] = result.Text,
            ["data"] = Copy(result.Data),
            ["lines"] = ArrayOf(result.Lines.Select(line => JsonValue.Create(line))),
        };

    /// <summary>The entry of a page in the list of all pages.</summary>
    public static JsonObject EntryOf(string name, JsonObject page) =>
        new()
        {
            ["name"] = name,
            ["title"] = page["title"]?.DeepClone(),
            ["troubles"] = page["troubles"]?.DeepClone(),
        };

    /// <summary>Serializes a page. While it is longer than the limit, its longest tables lose their last rows.</summary>
    public static byte[] ToBytes(JsonObject page, int maxBytes)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(page, PageJson.Default.JsonObject);

        for (var maxRows = MaxRows / 2; bytes.Length > maxBytes && maxRows > 0; maxRows /= 2)
        {
            foreach (var table in page["tables"]!.AsArray())
            {
                Shorten(table!, maxRows);
            }

            bytes = JsonSerializer.SerializeToUtf8Bytes(page, PageJson.Default.JsonObject);
        }

        return bytes;
    }

    public static bool IsUsed(JsonObject page) => page["isUsed"]?.GetValueKind() == JsonValueKind.True;

    public static JsonArray ArrayOf(IEnumerable<JsonNode?> items) => new([.. items]);

    public static JsonArray ArrayOf(IEnumerable<PageMember> members) =>
        ArrayOf(members.Select(member => member.ToJson()));

    /// <summary>The word for a value of an enum in JSON, such as <c>timed-out</c>.</summary>
    public static string WordOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <summary>A count with its noun, such as <c>3 jobs</c>.</summary>
    public static string Counted(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static void Shorten(JsonNode table, int maxRows)
    {
        var rows = table["rows"]!.AsArray();
        var excess = Math.Max(0, rows.Count - maxRows);
        rows.RemoveRange(rows.Count - excess, excess);
        table["omitted"] = (int)table["omitted"]! + excess;
    }

    /// <summary>Copies a page's data. JSON has no infinity and no NaN, which an average over nothing can give, so those become null.</summary>
    private static JsonNode? Copy(JsonNode? node) =>
        node switch
        {
            JsonObject fields when !RepeatsName(fields) => new JsonObject(
                fields.Select(one => KeyValuePair.Create(one.Key, Copy(one.Value)))
            ),
            JsonArray items => ArrayOf(items.Select(Copy)),
            JsonValue value when value.TryGetValue(out object? content) && !IsFinite(content) => null,
            _ => node?.DeepClone(),
        };

    /// <summary>Whether a parsed object repeats a name. Such an object can be cloned and written, but throws when its fields are read.</summary>
    private static bool RepeatsName(JsonObject fields)
    {
        try
        {
            _ = fields.Count;
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    }

    private static bool IsFinite(object content) =>
        content switch
        {
            double number => double.IsFinite(number),
            float single => float.IsFinite(single),
            _ => true,
        };

    private static string TitleOf(string name) => char.ToUpperInvariant(name[0]) + name[1..];

    private static JsonObject Of(PageTrouble trouble) =>
        new() { ["tone"] = WordOf(trouble.Tone), ["text"] = trouble.Text };

    // The rows are copied, because a page may return the same ones again and a node can have only one parent.
    private static JsonObject Of(PageTable table) =>
        new()
        {
            ["name"] = table.Name,
            ["title"] = table.Title,
            ["emptyText"] = table.EmptyText,
            ["columns"] = ArrayOf(table.Columns.Select(Of)),
            ["rows"] = ArrayOf(table.Rows.Take(MaxRows).Select(Copy)),
            ["omitted"] = table.Omitted + Math.Max(0, table.Rows.Count - MaxRows),
        };

    private static JsonObject Of(PageColumn column)
    {
        var tones = new JsonObject();

        foreach (var (word, tone) in column.Tones ?? new Dictionary<string, PageTone>())
        {
            tones[word] = WordOf(tone);
        }

        return new()
        {
            ["field"] = column.Field,
            ["title"] = column.Title,
            ["kind"] = WordOf(column.Kind),
            ["explanation"] = column.Explanation,
            ["tones"] = tones,
            ["onlyReads"] = column.OnlyReads,
        };
    }
}
