using System.Text.Json.Nodes;

namespace Swim.Host;

/// <summary>
/// Describes a table of a dashboard page. Each column is declared once, together with the function that reads its value from a row.
/// Every method returns a new layout, so a layout can be shared.
/// </summary>
internal sealed class TableLayout<TRow>
{
    private readonly (string Name, Func<TRow, JsonNode?> Value)[] _fields;

    public TableLayout()
        : this([], []) { }

    private TableLayout(PageColumn[] columns, (string, Func<TRow, JsonNode?>)[] fields)
    {
        Columns = columns;
        _fields = fields;
    }

    public IReadOnlyList<PageColumn> Columns { get; }

    public TableLayout<TRow> Column(PageColumn column, Func<TRow, JsonNode?> value) =>
        new([.. Columns, column], [.. _fields, (column.Field, value)]);

    /// <summary>Adds a field that only scripts read. It has no column.</summary>
    public TableLayout<TRow> Hidden(string field, Func<TRow, JsonNode?> value) =>
        new([.. Columns], [.. _fields, (field, value)]);

    public TableLayout<TRow> Text(string field, string title, Func<TRow, JsonNode?> value) =>
        Column(new(field, title), value);

    public TableLayout<TRow> Detail(string field, string title, Func<TRow, JsonNode?> value) =>
        Column(new(field, title, PageColumnKind.Detail), value);

    public TableLayout<TRow> Number(string field, string title, Func<TRow, JsonNode?> value) =>
        Column(new(field, title, PageColumnKind.Number), value);

    public TableLayout<TRow> Seconds(string field, string title, Func<TRow, JsonNode?> value) =>
        Column(new(field, title, PageColumnKind.Seconds), value);

    public TableLayout<TRow> Time(string field, string title, Func<TRow, DateTimeOffset?> value) =>
        Column(new(field, title, PageColumnKind.Time), row => value(row));

    public TableLayout<TRow> Member(string field, string title, Func<TRow, PageMember?> value) =>
        Column(new(field, title, PageColumnKind.Member), row => value(row)?.ToJson());

    public TableLayout<TRow> Members(string field, string title, Func<TRow, IEnumerable<PageMember>> value) =>
        Column(new(field, title, PageColumnKind.Member), row => PageDocument.ArrayOf(value(row)));

    public TableLayout<TRow> Status(IReadOnlyDictionary<string, PageTone> tones, Func<TRow, string> value) =>
        Column(new("status", "Status", PageColumnKind.Status) { Tones = tones }, row => value(row));

    /// <summary>Gives the last column a sentence that says what its values mean.</summary>
    public TableLayout<TRow> Explain(string explanation) =>
        new([.. Columns.SkipLast(1), Columns[^1] with { Explanation = explanation }], _fields);

    public JsonObject ToJson(TRow row) =>
        new(_fields.Select(field => KeyValuePair.Create(field.Name, field.Value(row))));

    /// <param name="name">The JSON field under which the tool prints the rows.</param>
    /// <param name="title">The heading of the table.</param>
    /// <param name="rows">The rows, the most important first.</param>
    /// <param name="emptyText">The sentence that replaces a table without rows. Null hides such a table.</param>
    public PageTable ToTable(string name, string title, IEnumerable<TRow> rows, string? emptyText = null) =>
        new(name, title, Columns, [.. rows.Select(ToJson)]) { EmptyText = emptyText };
}
