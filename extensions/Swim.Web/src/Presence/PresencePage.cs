using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>The dashboard page of presence. Reports have only counts, and only a reader who may control the dashboard sees users.</summary>
internal sealed class PresencePage(ClusterPresence presence) : IDashboardPage
{
    private const int MaxRows = 50;

    private static readonly TableLayout<PageReport> Instances = new TableLayout<PageReport>()
        .Member("member", "Member", report => report.Member)
        .Text("name", "Application", report => NameIn(report))
        .Explain("The instances of one application share their users.")
        .Number("users", "Users in the cluster", report => CountIn(report, "users"))
        .Explain(
            "The users who are online at any instance, as this instance sees them. Every row counts the same users, so do not add them up."
        )
        .Number("groups", "Groups in the cluster", report => CountIn(report, "groups"))
        .Explain("The groups that have a user at any instance. Every row counts the same groups.")
        .Number("entries", "Entries here", report => CountIn(report, "entries"))
        .Explain(
            "One for each user who is connected to this instance, and one for each group of such a user. MaxEntries limits them."
        )
        .Number("incomplete", "Instances not yet synced", report => CountIn(report, "incomplete"))
        .Explain(
            "The other instances whose users this one is still loading. It is 0, except just after a start or a network failure."
        )
        .Number("untracked", "Missed connections", report => CountIn(report, "untracked"))
        .Explain(
            "The connections that presence has left out since this instance started, because they exceeded a limit."
        );

    private static readonly TableLayout<SwimPresentUser> Users = new TableLayout<SwimPresentUser>()
        .Text("user", "User", user => user.UserId)
        .Number("connections", "Connections", user => user.Connections)
        .Explain(
            "The user's connections at all instances. A user with 0 has just disconnected, and stays for LeaveDelay."
        )
        .Detail("data", "Data", user => user.Data)
        .Explain("What the application has set for the user, such as a display name.");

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
        var instances = Instances.ToTable("instances", "Instances", reports);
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

    /// <summary>
    /// Returns a sentence with the number of users of each application. The highest number is shown, because instances differ only briefly or in a
    /// partition.
    /// </summary>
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
            .ToList();
        var emptyText = prefix.Length > 0 ? "No user with such an id is online." : "No user is online.";

        return Users.ToTable("users", "Users online", rows, emptyText) with
        {
            Omitted = prefix.Length > 0 ? 0 : all - rows.Count,
        };
    }
}
