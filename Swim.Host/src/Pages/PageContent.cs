using System.Text.Json.Nodes;

namespace Swim.Host;

/// <summary>The content of a dashboard page. It is data, and never markup: the browser and the tool show all of it as text.</summary>
/// <param name="Title">The title in the navigation.</param>
/// <param name="Tables">The tables, from top to bottom.</param>
public sealed record PageContent(string Title, IReadOnlyList<PageTable> Tables)
{
    /// <summary>A sentence that the page shows below its title; null for none.</summary>
    public string? Summary { get; init; }

    /// <summary>
    /// The current problems that the page reports. The dashboard's overview shows them at the top, with a
    /// link to the page. Only the worst 50 are kept.
    /// </summary>
    public IReadOnlyList<PageTrouble> Troubles { get; init; } = [];

    /// <summary>The label of a search field, whose text arrives as <see cref="PageRequest.LookUp"/>; null for no field.</summary>
    public string? LookUpLabel { get; init; }

    /// <summary>The label of a button that reads the page again with <see cref="PageRequest.MayControl"/>; null for no button.</summary>
    public string? RevealLabel { get; init; }
}

/// <summary>A problem that a page reports.</summary>
/// <param name="Tone"><see cref="PageTone.Bad"/> for a failure, or <see cref="PageTone.Warning"/>.</param>
/// <param name="Text">A sentence that names its subject.</param>
public sealed record PageTrouble(PageTone Tone, string Text);

/// <summary>A table of a dashboard page.</summary>
/// <param name="Name">The JSON field under which the tool prints the rows of the table.</param>
/// <param name="Title">The heading of the table.</param>
/// <param name="Columns">The fields that are shown. A row may have more, for scripts.</param>
/// <param name="Rows">The rows, the most important first. The first 1,000 are kept.</param>
public sealed record PageTable(
    string Name,
    string Title,
    IReadOnlyList<PageColumn> Columns,
    IReadOnlyList<JsonObject> Rows
)
{
    /// <summary>
    /// A sentence that is shown instead of the table if it has no rows. Null hides an empty table.
    /// </summary>
    public string? EmptyText { get; init; }

    /// <summary>The number of further rows, which the page has not built.</summary>
    internal int Omitted { get; init; }
}

/// <summary>A column of a <see cref="PageTable"/>.</summary>
/// <param name="Field">The field of the rows that the column shows. A value may be null.</param>
/// <param name="Title">The heading of the column.</param>
/// <param name="Kind">The type of the values in the column.</param>
public sealed record PageColumn(string Field, string Title, PageColumnKind Kind = PageColumnKind.Text)
{
    /// <summary>The tone of each word, for the kinds <see cref="PageColumnKind.Status"/> and <see cref="PageColumnKind.Timeline"/>.</summary>
    public IReadOnlyDictionary<string, PageTone>? Tones { get; init; }

    /// <summary>A sentence that says what the values mean. The browser and the tool show it below the table.</summary>
    internal string? Explanation { get; init; }

    /// <summary>Whether its action changes nothing, so that the browser asks for no confirmation.</summary>
    internal bool OnlyReads { get; init; }
}

/// <summary>The type of the values in a column, which decides how they are shown.</summary>
public enum PageColumnKind
{
    /// <summary>The column holds a short string, or an array of them.</summary>
    Text,

    /// <summary>The column holds a long string, such as an error, which is shown below its row.</summary>
    Detail,

    /// <summary>
    /// The column holds a status word, which is coloured according to <see cref="PageColumn.Tones"/>.
    /// </summary>
    Status,

    /// <summary>
    /// The column holds a member, as <see cref="PageMember.ToJson"/> returns it, or an array of members.
    /// </summary>
    Member,

    /// <summary>The column holds a plain number.</summary>
    Number,

    /// <summary>The column holds a size in bytes.</summary>
    Bytes,

    /// <summary>The column holds a duration, as a number of seconds.</summary>
    Seconds,

    /// <summary>The column holds a <see cref="DateTimeOffset"/>, in the past or in the future.</summary>
    Time,

    /// <summary>The column holds a fraction from 0 to 1, which is shown as a bar.</summary>
    Share,

    /// <summary>
    /// The column holds a history of runs: an array of objects, oldest first, with the fields
    /// <c>startedAt</c>, <c>seconds</c> (null without an end) and <c>outcome</c>, which is a word of
    /// <see cref="PageColumn.Tones"/>.
    /// </summary>
    Timeline,

    /// <summary>
    /// The column shows a button, labelled with the column's title, that passes the row's string value to
    /// <see cref="IDashboardPage.ActAsync"/>.
    /// </summary>
    Action,
}

/// <summary>The severity of a status or a problem on a dashboard page, which determines its colour.</summary>
public enum PageTone
{
    /// <summary>The status is neither good nor bad.</summary>
    Neutral,

    /// <summary>The status shows that its subject works.</summary>
    Good,

    /// <summary>The status or problem may need attention.</summary>
    Warning,

    /// <summary>The status or problem is a failure.</summary>
    Bad,
}
