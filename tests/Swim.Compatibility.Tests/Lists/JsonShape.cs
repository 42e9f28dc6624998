using System.Text;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>The fields of JSON that was printed or sent, by their paths as <c>jq</c> writes them, with their kinds.</summary>
internal static class JsonShape
{
    // The names in these objects are data. Their paths end with .*
    private static readonly string[] Tables = ["tags", "packetsRefused", "packets_refused"];

    /// <summary>The fields of all values in a text.</summary>
    /// <param name="source">What printed it; begins each line.</param>
    /// <param name="text">One value, or several after each other.</param>
    /// <param name="tables">More objects whose names are data.</param>
    public static IEnumerable<string> Of(string source, string text, params string[] tables) =>
        ValuesIn(text)
            .SelectMany(value => Fields("", value, [.. Tables, .. tables]))
            .Distinct()
            .Select(field => $"{source} {field}");

    /// <summary>The values in a text with one or more of them.</summary>
    public static IReadOnlyList<JsonElement> ValuesIn(string text)
    {
        var values = new List<JsonElement>();
        var reader = new Utf8JsonReader(
            Encoding.UTF8.GetBytes(text),
            new JsonReaderOptions { AllowMultipleValues = true }
        );

        while (reader.Read())
        {
            values.Add(JsonElement.ParseValue(ref reader));
        }

        return values;
    }

    private static IEnumerable<string> Fields(string path, JsonElement value, string[] tables)
    {
        var own = path.Length == 0 ? "." : path;
        yield return $"{own}: {KindOf(value)}";

        IEnumerable<(string Path, JsonElement Value)> inner = value.ValueKind switch
        {
            JsonValueKind.Array => value.EnumerateArray().Select(element => ($"{own}[]", element)),
            JsonValueKind.Object => value
                .EnumerateObject()
                .Select(field => (IsTable(path, tables) ? $"{path}.*" : $"{path}.{field.Name}", field.Value)),
            _ => [],
        };

        foreach (var field in inner.SelectMany(each => Fields(each.Path, each.Value, tables)))
        {
            yield return field;
        }
    }

    private static bool IsTable(string path, string[] tables) =>
        tables.Contains(path[(path.LastIndexOf('.') + 1)..]);

    private static string KindOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.True or JsonValueKind.False => "boolean",
            var kind => kind.ToString().ToLowerInvariant(),
        };
}
