using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using static Swim.Host.PageDocument;

namespace Swim.Host;

/// <summary>What one member reports of its messages. It has names and counts, and never a payload.</summary>
internal sealed record MessagesReport(TopicCount[] Topics, PeerBacklog[] Backlogs);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(MessagesReport))]
internal sealed partial class MessagesJson : JsonSerializerContext;

/// <summary>The page of direct messages: who receives and publishes each name, the rates, and what waits for each peer.</summary>
internal sealed class MessagesPage(NodeMessenger? messenger) : IDashboardPage
{
    public const string PageName = "messages";

    private const int MaxBacklogs = 32;

    private static readonly PageColumn[] TopicColumns =
    [
        new("name", "Name"),
        new("receivers", "Receivers", PageColumnKind.Member),
        new("publishers", "Publishers", PageColumnKind.Member),
        new("sentPerSecond", "Sent/s", PageColumnKind.Number),
        new("receivedPerSecond", "Received/s", PageColumnKind.Number),
        new("sent", "Sent", PageColumnKind.Number),
        new("failed", "Failed", PageColumnKind.Number),
        new("dropped", "Dropped", PageColumnKind.Number),
    ];

    private static readonly PageColumn[] BacklogColumns =
    [
        new("from", "From", PageColumnKind.Member),
        new("to", "To", PageColumnKind.Member),
        new("status", "Status", PageColumnKind.Status)
        {
            Tones = new Dictionary<string, PageTone>
            {
                ["flowing"] = PageTone.Good,
                ["connecting"] = PageTone.Warning,
                ["full"] = PageTone.Warning,
            },
        },
        new("messages", "Messages", PageColumnKind.Number),
        new("bytes", "Buffered", PageColumnKind.Bytes),
        new("blockedNames", "No room for"),
    ];

    public string Name => PageName;

    public JsonNode? Report()
    {
        var backlogs = messenger?.ReadBacklogs() ?? [];
        var worst = backlogs.OrderByDescending(one => (one.IsFull, one.Bytes)).Take(MaxBacklogs);
        var report = new MessagesReport(messenger?.Telemetry.Counts.Read() ?? [], [.. worst]);
        return JsonSerializer.SerializeToNode(report, MessagesJson.Default.MessagesReport);
    }

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var reports = (
            from report in request.Reports
            let content = report.Read(MessagesJson.Default.MessagesReport)
            where content is not null
            select (report.Member, Content: content)
        ).ToList();
        var topics = TopicRows(request.Snapshot, reports.SelectMany(report => report.Content.Topics));

        if (topics.Count == 0)
        {
            return default;
        }

        var backlogs = (
            from report in reports
            from backlog in report.Content.Backlogs
            orderby backlog.IsFull descending, backlog.Bytes descending
            select (report.Member, Backlog: backlog)
        ).ToList();

        return new(
            new PageContent(
                "Messages",
                [
                    new("topics", "Topics and calls", TopicColumns, topics),
                    new("backlogs", "Backlog per peer", BacklogColumns, backlogs.ConvertAll(BacklogRow))
                    {
                        EmptyText = "No message is waiting.",
                    },
                ]
            )
            {
                Summary =
                    $"The figures are the sums of {Counted(reports.Count, "member")}, each since its start.",
                Troubles =
                [
                    .. backlogs
                        .Where(one => one.Backlog.IsFull)
                        .GroupBy(one => one.Backlog.Name ?? one.Backlog.EndPoint)
                        .Select(peer => new PageTrouble(
                            PageTone.Warning,
                            $"{peer.Key} does not keep up with the messages of {(peer.Count() == 1 ? peer.First().Member.ToString() : $"{peer.Count()} members")}, so they wait or are dropped."
                        )),
                ],
            }
        );
    }

    private static List<JsonObject> TopicRows(
        SwimSnapshot<NodeIdentity> snapshot,
        IEnumerable<TopicCount> counts
    )
    {
        var offers = snapshot
            .Members.Select(member => member.Identity)
            .Append(snapshot.Identity)
            .Select(member => (Member: PageMember.Of(snapshot, member), snapshot.GetMetadata(member).Offer))
            .OrderBy(one => one.Member, PageOrder.OfMembers)
            .ToList();
        var receivers = offers
            .SelectMany(one => one.Offer.Subscriptions.Keys, (one, name) => (one.Member, Name: name))
            .ToLookup(one => one.Name, one => one.Member);
        var publishers = offers
            .SelectMany(one => one.Offer.Publications, (one, name) => (one.Member, Name: name))
            .ToLookup(one => one.Name, one => one.Member);
        var byName = counts.ToLookup(count => count.Name);

        return
        [
            .. receivers
                .Concat(publishers)
                .Select(group => group.Key)
                .Union(byName.Select(group => group.Key))
                .Where(name => !name.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
                .Select(name => new JsonObject
                {
                    ["name"] = name,
                    ["receivers"] = ArrayOf(receivers[name]),
                    ["publishers"] = ArrayOf(publishers[name]),
                    ["sentPerSecond"] = SumOfKnown(byName[name].Select(count => count.SentPerSecond)),
                    ["receivedPerSecond"] = SumOfKnown(byName[name].Select(count => count.ReceivedPerSecond)),
                    ["sent"] = byName[name].Sum(count => count.Sent),
                    ["received"] = byName[name].Sum(count => count.Received),
                    ["failed"] = byName[name].Sum(count => count.Failed),
                    ["dropped"] = byName[name].Sum(count => count.Dropped),
                }),
        ];
    }

    private static double? SumOfKnown(IEnumerable<double?> rates) =>
        rates.OfType<double>().ToList() is { Count: > 0 } known ? known.Sum() : null;

    private static JsonObject BacklogRow((PageMember Member, PeerBacklog Backlog) one) =>
        new()
        {
            ["from"] = one.Member.ToJson(),
            ["to"] = new JsonObject { ["name"] = one.Backlog.Name, ["endpoint"] = one.Backlog.EndPoint },
            ["status"] =
                one.Backlog.IsFull ? "full"
                : one.Backlog.IsConnected ? "flowing"
                : "connecting",
            ["messages"] = one.Backlog.Messages,
            ["bytes"] = one.Backlog.Bytes,
            ["blockedNames"] = ArrayOf(one.Backlog.BlockedNames.Select(name => (JsonNode?)name)),
        };
}
