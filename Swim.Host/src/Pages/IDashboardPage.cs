using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Host;

/// <summary>
/// A page that a feature adds to the dashboard and to the <c>swim</c> tool. Every member shows it, because a member that lacks the page
/// asks one that has it. Its methods are called only while a page is being viewed, and possibly at the same time.
/// </summary>
public interface IDashboardPage
{
    /// <summary>The name of the page in URLs and commands: 1 to 40 lower case letters, digits and hyphens.</summary>
    string Name { get; }

    /// <summary>
    /// Returns the local member's data for the page, such as its counters, in at most 256 KiB. The method
    /// must not block.
    /// </summary>
    /// <returns>This member's entry in <see cref="PageRequest.Reports"/>; null if the page needs no reports.</returns>
    JsonNode? Report() => null;

    /// <summary>
    /// Builds the content of the page from the members' reports. The method must complete within two seconds.
    /// </summary>
    /// <param name="request">
    /// The local view of the cluster, the reports of all members, and the user's input.
    /// </param>
    /// <param name="cancellationToken">Is cancelled when the content is no longer needed.</param>
    /// <returns>The content; null hides the page, for a feature that is not in use.</returns>
    ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Performs the action of a button on the page. The request comes from a user who may control a
    /// dashboard, which may be that of another member.
    /// </summary>
    /// <param name="action">The field of a column of the kind <see cref="PageColumnKind.Action"/>.</param>
    /// <param name="argument">The value of that field in the chosen row. Check it, because a reader can send any text.</param>
    /// <param name="cancellationToken">Is cancelled when the reader stops waiting.</param>
    /// <exception cref="ArgumentException">The action or its argument is unknown. The reader sees the message.</exception>
    /// <exception cref="InvalidOperationException">The action is not possible now. The reader sees the message.</exception>
    Task<PageActionResult> ActAsync(string action, string argument, CancellationToken cancellationToken) =>
        throw new ArgumentException($"The page {Name} has no actions.");
}

/// <summary>The input from which an <see cref="IDashboardPage"/> builds its content.</summary>
/// <param name="Snapshot">What this member knows of the cluster.</param>
/// <param name="Now">The time at this member.</param>
/// <param name="Reports">The reports of this member and of up to 128 others that have the page. They may be a second old.</param>
public sealed record PageRequest(
    SwimSnapshot<NodeIdentity> Snapshot,
    DateTimeOffset Now,
    IReadOnlyList<PageReport> Reports
)
{
    /// <summary>
    /// The text that the user entered in the page's search field, of at most 1,024 characters; null if there
    /// is none.
    /// </summary>
    public string? LookUp { get; init; }

    /// <summary>
    /// Whether the reader has proved the right to control this member's dashboard, and so may see protected values. It is never true for
    /// a request from another member.
    /// </summary>
    public bool MayControl { get; init; }

    /// <inheritdoc cref="PageQuery.IsBrief"/>
    internal bool IsBrief { get; init; }
}

/// <summary>
/// The data that one member's <see cref="IDashboardPage.Report"/> returned for a dashboard page.
/// </summary>
/// <param name="Member">The member that made the report.</param>
/// <param name="Content">The JSON of the report, which may come from another version of the page.</param>
public sealed record PageReport(PageMember Member, JsonElement Content)
{
    /// <summary>Deserializes the report. Returns null if it is not JSON of that type.</summary>
    /// <param name="type">The contract from a <c>JsonSerializerContext</c>.</param>
    /// <typeparam name="T">The type of the report.</typeparam>
    public T? Read<T>(JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return Content.Deserialize(type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A member as a dashboard page shows it: its address and its name.</summary>
/// <param name="EndPoint">The address of the member.</param>
/// <param name="Name">The name of the member, or null if it has none.</param>
public sealed record PageMember(
    [property: JsonConverter(typeof(SwimValueJsonConverterFactory))] IPEndPoint EndPoint,
    string? Name
)
{
    /// <summary>
    /// Creates the page's representation of a member, with the name that the snapshot has for it.
    /// </summary>
    /// <param name="snapshot">What this member knows.</param>
    /// <param name="member">The member to name.</param>
    public static PageMember Of(SwimSnapshot<NodeIdentity> snapshot, NodeIdentity member) =>
        new(member.EndPoint, snapshot.GetMetadata(member).Name);

    /// <summary>
    /// Returns the member as a JSON value for a column of the kind <see cref="PageColumnKind.Member"/>.
    /// </summary>
    public JsonObject ToJson() => new() { ["name"] = Name, ["endpoint"] = EndPoint.ToString() };

    /// <summary>Returns the name of the member, or else its address.</summary>
    public override string ToString() => Name ?? EndPoint.ToString();
}

/// <summary>
/// The result of a button's action on a dashboard page, as <see cref="IDashboardPage.ActAsync"/> returns it:
/// whether the action succeeded, and a message for the user.
/// </summary>
/// <param name="Succeeded">Whether the action has achieved its purpose. If not, the tool exits with 1.</param>
/// <param name="Text">A sentence for the reader.</param>
/// <param name="Data">Further fields for scripts; null for none.</param>
public sealed record PageActionResult(bool Succeeded, string Text, JsonObject? Data = null)
{
    /// <summary>Lines of plain text, such as a stack trace, that the browser and the tool show unchanged below the message.</summary>
    internal IReadOnlyList<string> Lines { get; init; } = [];
}
