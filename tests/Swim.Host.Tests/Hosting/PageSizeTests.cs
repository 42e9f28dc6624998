using System.Text.Json.Nodes;

namespace Swim.Host.Tests;

/// <summary>A page that another member asks for must be valid JSON, and fit into one reply.</summary>
public sealed class PageSizeTests
{
    [Fact]
    public void A_page_that_is_too_long_loses_the_last_rows_of_its_longest_table_and_counts_them()
    {
        var page = new JsonObject
        {
            ["tables"] = new JsonArray(Table(1000, omitted: 5), Table(3, omitted: 0)),
        };

        var bytes = PageDocument.ToBytes(page, maxBytes: 1500);

        Assert.InRange(bytes.Length, 1, 1500);
        var expected = new JsonArray(Table(250, omitted: 755), Table(3, omitted: 0));
        Assert.Equal(expected.ToJsonString(), JsonNode.Parse(bytes)!["tables"]!.ToJsonString());
    }

    [Fact]
    public void A_number_that_is_not_finite_is_an_empty_cell()
    {
        JsonObject row = new()
        {
            ["mean"] = double.NaN,
            ["parts"] = new JsonArray(float.PositiveInfinity, 1.5, JsonNode.Parse("1e60")),
        };

        var page = PageDocument.Of("load", new PageContent("Load", [new("all", "All", [], [row])]));

        Assert.Equal(
            """[{"mean":null,"parts":[null,1.5,1e60]}]""",
            page["tables"]![0]!["rows"]!.ToJsonString()
        );
    }

    [Fact]
    public void A_cell_of_parsed_JSON_may_repeat_a_name()
    {
        const string Row = """{"n":{"a":1,"a":2}}""";
        var row = JsonNode.Parse(Row)!.AsObject();

        var page = PageDocument.Of("load", new PageContent("Load", [new("all", "All", [], [row])]));

        Assert.Equal($"[{Row}]", page["tables"]![0]!["rows"]!.ToJsonString());
    }

    private static JsonObject Table(int rows, int omitted) =>
        new()
        {
            ["rows"] = PageDocument.ArrayOf(Enumerable.Range(0, rows).Select(row => JsonValue.Create(row))),
            ["omitted"] = omitted,
        };
}
