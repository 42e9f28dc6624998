using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>The dashboard page of presence. Reports have only counts, and only a reader who may control the dashboard sees users.</summary>
internal sealed class PresencePage(ClusterPresence presence) : IDashboardPage
{
    private const int MaxRows = 50;

    private static readonly PageColumn[] Counts =
    [
        Count(
            "users",
            "Users in the cluster",
            "The users who are online at any instance, as this instance sees them. Every row counts the same users, so do not add them up."
        ),
        Count(
            "groups",
            "Groups in the cluster",
            "The groups that have a user at any instance. Every row counts the same groups."
        ),
        Count(
            "entries",
            "Entries here",
            "One for each user who is connected to this instance, and one for each group of such a user. MaxEntries limits them."
        ),
        Count(
            "incomplete",
            "Instances not yet synced",
            "The other instances whose users this one is still loading. It is 0, except just after a start or a network failure."
        ),
        Count(
            "untracked",
            "Missed connections",
            "The connections that presence has left out since this instance started, because they exceeded a limit."
        ),
    ];

    private static readonly PageColumn[] InstanceColumns =
    [
        new("member", "Member", PageColumnKind.Member),
        new("name", "Application") { Explanation = "The instances of one application share their users." },
        .. Counts,
    ];

    private static readonly PageColumn[] UserColumns =
    [
        new("user", "User"),
        Count(
            "connections",
            "Connections",
            "The user's connections at all instances. A user with 0 has just disconnected, and stays for LeaveDelay."
        ),
        new("data", "Data", PageColumnKind.Detail)
        {
            Explanation = "What the application has set for the user, such as a display name.",
        },
    ];

    public string Name => "presence";

    public JsonNode Report() =>
        presence.Read(parts => new JsonObject
        {
            ["name"] = presence.Driver.Topic.Name[SwimPresenceOptions.TopicPrefix.Length..],
            ["users"] = parts.Table.OnlineUsers,
            ["groups"] = parts.Table.Groups,
            ["entries"] = parts.Own.Count,
            ["incomplete"] = parts.Peers.Incomplete,
            ["untracked"] = presence.Telemetry.Untracked,
        });

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var reports = request
            .Reports.Where(report => report.Content.ValueKind == JsonValueKind.Object)
            .OrderBy(report => report.Member, PageOrder.OfMembers)
            .ToList();
        var instances = new PageTable("instances", "Instances", InstanceColumns, reports.ConvertAll(RowOf));
        var troubles =
            from report in reports
            let untracked = CountIn(report, "untracked")
            where untracked > 0
            select new PageTrouble(
                PageTone.Warning,
                $"At {report.Member}, presence has missed {untracked} of the connections, because they exceeded a limit. Its log says which."
            );

        return new(
            new PageContent(
                "Presence",
                request.MayControl ? [instances, UsersFrom(request.LookUp ?? "")] : [instances]
            )
            {
                Summary = SummaryOf(reports),
                LookUpLabel = request.MayControl ? "Beginning of a user id" : null,
                RevealLabel = "Show users",
                Troubles = [.. troubles],
            }
        );
    }

    private static PageColumn Count(string field, string title, string explanation) =>
        new(field, title, PageColumnKind.Number) { Explanation = explanation };

    /// <summary>Each application has one number of users. Its instances differ only for a moment or in a partition, so the highest is shown.</summary>
    private static string SummaryOf(List<PageReport> reports) =>
        string.Join(
            ' ',
            from report in reports
            group CountIn(report, "users") ?? 0 by NameIn(report) into application
            select $"{application.Key ?? "An application"} has {PageDocument.Counted(application.Max(), "user")} online."
        );

    private static string? NameIn(PageReport report) =>
        report.Content.TryGetProperty("name", out var name) && name.ValueKind == JsonValueKind.String
            ? name.GetString()
            : null;

    private static long? CountIn(PageReport report, string field) =>
        report.Content.TryGetProperty(field, out var value)
        && value.ValueKind == JsonValueKind.Number
        && value.TryGetInt64(out var count)
            ? count
            : null;

    private static JsonObject RowOf(PageReport report)
    {
        var row = new JsonObject { ["member"] = report.Member.ToJson(), ["name"] = NameIn(report) };
        Array.ForEach(Counts, column => row[column.Field] = CountIn(report, column.Field));
        return row;
    }

    private PageTable UsersFrom(string prefix)
    {
        var (exact, following, all) = presence.Read(parts =>
            (
                parts.Table.Find(PresenceTable.Online, prefix)?.ToUser(),
                parts.Table.List(PresenceTable.Online, prefix, MaxRows),
                parts.Table.OnlineUsers
            )
        );
        var rows = following
            .Prepend(exact)
            .OfType<SwimPresentUser>()
            .Where(user => user.UserId.StartsWith(prefix, StringComparison.Ordinal))
            .Select(user => new JsonObject
            {
                ["user"] = user.UserId,
                ["connections"] = user.Connections,
                ["data"] = user.Data,
            })
            .ToList();

        return new("users", "Users online", UserColumns, rows)
        {
            EmptyText = prefix.Length > 0 ? "No user with such an id is online." : "No user is online.",
            Omitted = prefix.Length > 0 ? 0 : all - rows.Count,
        };
    }
}
