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

    private static readonly Dictionary<string, PageTone> Tones = new()
    {
        ["flowing"] = PageTone.Good,
        ["connecting"] = PageTone.Warning,
        ["full"] = PageTone.Warning,
    };

    private static readonly TableLayout<TopicRow> Topics = new TableLayout<TopicRow>()
        .Text("name", "Name", topic => topic.Name)
        .Members("receivers", "Receivers", topic => topic.Receivers)
        .Members("publishers", "Publishers", topic => topic.Publishers)
        .Number("sentPerSecond", "Sent/s", topic => topic.SumOfKnown(one => one.SentPerSecond))
        .Number("receivedPerSecond", "Received/s", topic => topic.SumOfKnown(one => one.ReceivedPerSecond))
        .Number("sent", "Sent", topic => topic.Counts.Sum(one => one.Sent))
        .Hidden("received", topic => topic.Counts.Sum(one => one.Received))
        .Number("failed", "Failed", topic => topic.Counts.Sum(one => one.Failed))
        .Number("dropped", "Dropped", topic => topic.Counts.Sum(one => one.Dropped));

    private static readonly TableLayout<BacklogRow> Backlogs = new TableLayout<BacklogRow>()
        .Member("from", "From", one => one.Member)
        .Column(new("to", "To", PageColumnKind.Member), one => new JsonObject
        {
            ["name"] = one.Backlog.Name,
            ["endpoint"] = one.Backlog.EndPoint,
        })
        .Status(Tones, one => one.Status)
        .Number("messages", "Messages", one => one.Backlog.Messages)
        .Column(new("bytes", "Buffered", PageColumnKind.Bytes), one => one.Backlog.Bytes)
        .Text("blockedNames", "No room for", one =>
            ArrayOf(one.Backlog.BlockedNames.Select(name => (JsonNode?)name))
        );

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
            select new BacklogRow(report.Member, backlog)
        ).ToList();

        return new(
            new PageContent(
                "Messages",
                [
                    Topics.ToTable("topics", "Topics and calls", topics),
                    Backlogs.ToTable("backlogs", "Backlog per peer", backlogs, "No message is waiting."),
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

    private static List<TopicRow> TopicRows(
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
                .Select(name => new TopicRow(name, receivers[name], publishers[name], byName[name])),
        ];
    }

    private sealed record TopicRow(
        string Name,
        IEnumerable<PageMember> Receivers,
        IEnumerable<PageMember> Publishers,
        IEnumerable<TopicCount> Counts
    )
    {
        public double? SumOfKnown(Func<TopicCount, double?> rate) =>
            Counts.Select(rate).OfType<double>().ToList() is { Count: > 0 } known ? known.Sum() : null;
    }

    private sealed record BacklogRow(PageMember Member, PeerBacklog Backlog)
    {
        public string Status =>
            Backlog.IsFull ? "full"
            : Backlog.IsConnected ? "flowing"
            : "connecting";
    }
}
