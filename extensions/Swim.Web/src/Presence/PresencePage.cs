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
        new("users", "Users online", PageColumnKind.Number),
        new("groups", "Groups", PageColumnKind.Number),
        new("entries", "Own entries", PageColumnKind.Number),
        new("incomplete", "Instances being read", PageColumnKind.Number),
        new("untracked", "Untracked connections", PageColumnKind.Number),
    ];

    private static readonly PageColumn[] UserColumns =
    [
        new("user", "User"),
        new("connections", "Connections", PageColumnKind.Number),
        new("data", "Data", PageColumnKind.Detail),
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
        var instances = new PageTable(
            "instances",
            "Instances",
            [new("member", "Member", PageColumnKind.Member), new("name", "Application"), .. Counts],
            reports.ConvertAll(RowOf)
        );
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
                LookUpLabel = request.MayControl ? "Beginning of a user id" : null,
                RevealLabel = "Show users",
                Troubles = [.. troubles],
            }
        );
    }

    private static long? CountIn(PageReport report, string field) =>
        report.Content.TryGetProperty(field, out var value)
        && value.ValueKind == JsonValueKind.Number
        && value.TryGetInt64(out var count)
            ? count
            : null;

    private static JsonObject RowOf(PageReport report)
    {
        var hasName =
            report.Content.TryGetProperty("name", out var name) && name.ValueKind == JsonValueKind.String;
        var row = new JsonObject
        {
            ["member"] = report.Member.ToJson(),
            ["name"] = hasName ? name.GetString() : null,
        };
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
