using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Host;

/// <summary>A page that this member has. The class gathers the peers' reports for the page, and answers the peers that ask for the page.</summary>
internal sealed class ServedPage : IMessageHandler
{
    /// <summary>The most other members that are asked for their reports, because each costs a connection.</summary>
    public const int MaxAsked = 128;

    public const int MaxReportBytes = 256 << 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly ISwimCluster _cluster;
    private readonly PageCalls _calls;
    private readonly TimeProvider _clock;
    private readonly RecentResult<Gathered> _reports;

    public ServedPage(IDashboardPage page, ISwimCluster cluster, PageCalls calls, TimeProvider clock)
    {
        Page = page;
        Name = page.Name;
        _cluster = cluster;
        _calls = calls;
        _clock = clock;
        _reports = new RecentResult<Gathered>(GatherAsync);
    }

    public IDashboardPage Page { get; }

    public string Name { get; }

    /// <inheritdoc cref="IMemberContext.IsInsider"/>
    public Predicate<IReadOnlyDictionary<string, string>>? IsInsider { get; init; }

    /// <summary>Reads the page. If its code throws or hangs, the result says so, and the other pages still work.</summary>
    public async Task<JsonObject> ReadAsync(PageQuery query, bool mayControl, CancellationToken stop)
    {
        try
        {
            var gathered = await _reports.GetAsync(stop).ConfigureAwait(false);
            var snapshot = _cluster.Snapshot;
            var request = new PageRequest(snapshot, _clock.GetUtcNow(), gathered.Reports)
            {
                LookUp = query.LookUp,
                IsBrief = query.IsBrief,
                MayControl = mayControl,
            };

            if (await BuildAsync(request, stop).ConfigureAwait(false) is not { } content)
            {
                return PageDocument.Unused(Name);
            }

            var document = PageDocument.Of(Name, content);
            document["readAt"] = PageMember.Of(snapshot, snapshot.Identity).ToJson();
            document["unanswered"] = PageDocument.ArrayOf(gathered.Unanswered);
            document["notAsked"] = gathered.NotAsked;
            return document;
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            return PageDocument.Failed(Name, $"{exception.GetType().Name}: {exception.Message}");
        }
    }

    public async Task<IReadOnlyList<PageReport>> ReportsAsync(CancellationToken stop) =>
        (await _reports.GetAsync(stop).ConfigureAwait(false)).Reports;

    public async Task<JsonObject> ActAsync(string action, string argument, CancellationToken stop) =>
        PageDocument.Of(await Page.ActAsync(action, argument, stop).ConfigureAwait(false));

    public async ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
    {
        if (message.Kind != SwimMessageKind.Call)
        {
            return;
        }

        var isOutsider = IsInsider?.Invoke(_cluster.Snapshot.GetMetadata(message.Sender).Tags) == false;

        switch (message.ReadJson(PageJson.Default.PageCall))
        {
            case { Verb: PageCall.Report } when isOutsider:
                message.Reply("null");
                break;
            case { Verb: PageCall.Read } when isOutsider:
                message.Reply(PageDocument.Unused(Name), PageJson.Default.JsonObject);
                break;
            case { Verb: PageCall.Act } when isOutsider:
                var refusal =
                    $"The page {Name} is private to another service. Use the dashboard of that service.";
                message.Reply(new JsonObject { ["refused"] = refusal }, PageJson.Default.JsonObject);
                break;
            case { Verb: PageCall.Report }:
                message.Reply(OwnReport() ?? "null");
                break;
            case { Verb: PageCall.Read, Text: var lookUp, Brief: var isBrief }:
                var page = await ReadAsync(new(lookUp, isBrief), mayControl: false, cancellationToken)
                    .ConfigureAwait(false);
                message.Reply(PageDocument.ToBytes(page, MessagingOptions.MaxPayloadBytes));
                break;
            case { Verb: PageCall.Act, Action: { } action, Text: { } argument }:
                var result = await TryActAsync(action, argument, cancellationToken).ConfigureAwait(false);
                message.Reply(result, PageJson.Default.JsonObject);
                break;
            default:
                message.Fail($"The page {Name} does not know this call.");
                break;
        }
    }

    /// <summary>Carries out an action, and returns a refusal as part of the reply, so that the reader gets the same error at any member.</summary>
    private async Task<JsonObject> TryActAsync(string action, string argument, CancellationToken stop)
    {
        try
        {
            return await ActAsync(action, argument, stop).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException)
        {
            return new() { [exception is ArgumentException ? "invalid" : "refused"] = exception.Message };
        }
    }

    private async Task<PageContent?> BuildAsync(PageRequest request, CancellationToken stop)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(stop);

        try
        {
            return await Page.ReadAsync(request, abandoned.Token)
                .AsTask()
                .WaitAsync(Timeout, stop)
                .ConfigureAwait(false);
        }
        finally
        {
            await Pool.CancelAsync(abandoned).ConfigureAwait(false);
        }
    }

    private string? OwnReport()
    {
        var report = Page.Report()?.ToJsonString();

        // The JSON writer escapes all characters outside ASCII, so the length of the text equals its size in bytes.
        return report is { Length: > MaxReportBytes }
            ? throw new InvalidOperationException(
                $"The report of the page {Name} has {report.Length} bytes. Keep it below {MaxReportBytes}."
            )
            : report;
    }

    private async Task<Gathered> GatherAsync()
    {
        if (OwnReport() is not { } own)
        {
            return new Gathered([], [], NotAsked: 0);
        }

        var snapshot = _cluster.Snapshot;
        var others = _calls.MembersWith(Name);
        var answers = await Task.WhenAll(others.Take(MaxAsked).Select(TryAskAsync)).ConfigureAwait(false);
        List<PageReport> reports = [new(PageMember.Of(snapshot, snapshot.Identity), JsonElement.Parse(own))];
        List<PageMember> unanswered = [];

        foreach (var (other, answer) in others.Zip(answers))
        {
            if (answer is not { } content)
            {
                unanswered.Add(PageMember.Of(snapshot, other));
            }
            else if (content.ValueKind != JsonValueKind.Null)
            {
                reports.Add(new PageReport(PageMember.Of(snapshot, other), content));
            }
        }

        return new Gathered(reports, unanswered, others.Count - answers.Length);
    }

    private async Task<JsonElement?> TryAskAsync(NodeIdentity member)
    {
        try
        {
            return await _calls
                .CallAsync(member, Name, new PageCall(PageCall.Report), Timeout, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private sealed record Gathered(List<PageReport> Reports, List<PageMember> Unanswered, int NotAsked);
}
