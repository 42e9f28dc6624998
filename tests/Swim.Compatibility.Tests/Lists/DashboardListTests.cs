using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Swim.AspNetCore;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>The requests that a dashboard answers, and the fields of its JSON.</summary>
[Collection(nameof(SmallCluster))]
public sealed class DashboardListTests(SmallCluster cluster)
{
    private const string Refusal = "a refusal";

    // How each answer is written. Real ones show only some of the fields: no link may be at fault, for instance.
    private static readonly Dictionary<string, JsonTypeInfo> Contracts = new()
    {
        ["GET status"] = DashboardJson.Default.StatusView,
        ["GET members"] = DashboardJson.Default.IReadOnlyListMemberView,
        ["GET events"] = DashboardJson.Default.IReadOnlyListEventView,
        ["GET probes"] = DashboardJson.Default.IReadOnlyListProbeView,
        ["GET messages"] = DashboardJson.Default.IReadOnlyListMessageView,
        ["GET counters"] = DashboardJson.Default.IReadOnlyListCounterView,
        ["GET keys"] = DashboardJson.Default.KeysView,
        ["GET beliefs"] = DashboardJson.Default.BeliefsView,
        ["GET why"] = DashboardJson.Default.WhyView,
        ["GET stream, snapshot"] = DashboardJson.Default.SnapshotView,
        ["GET stream, update"] = DashboardJson.Default.UpdateView,
        ["POST publish"] = DashboardJson.Default.PublishedView,
        ["POST query"] = DashboardJson.Default.IReadOnlyListAnswerView,
        ["POST keys"] = DashboardJson.Default.KeyStepView,
        ["POST leave"] = DashboardJson.Default.LeftView,
        ["POST tags"] = DashboardJson.Default.TagsView,
        ["POST join"] = DashboardJson.Default.JoinedView,
        ["POST remove"] = DashboardJson.Default.RemovedView,
        [Refusal] = DashboardJson.Default.ErrorView,
    };

    [Fact]
    public async Task Every_route_of_the_release_is_still_there()
    {
        await using var app = WebApplication.CreateSlimBuilder().Build();
        app.MapSwim("/", _ => throw new InvalidOperationException("The application never starts."));

        ReleasedList.AssertKept(
            "routes",
            from source in ((IEndpointRouteBuilder)app).DataSources
            from endpoint in source.Endpoints.OfType<RouteEndpoint>()
            let path = endpoint.RoutePattern.RawText
            // The files of the page belong to it: they change with it.
            where !path!.Contains('.')
            from method in endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods
            select $"{method} {path}"
        );
    }

    [Fact]
    public void Every_field_of_an_answer_of_the_release_is_still_there() =>
        ReleasedList.AssertKept(
            "dashboard-json",
            Contracts.SelectMany(each => JsonContract.Of(each.Key, each.Value))
        );

    [Fact]
    public async Task The_answers_have_the_fields_that_the_lists_say()
    {
        using var client = new HttpClient { BaseAddress = new Uri(cluster.Url) };
        client.DefaultRequestHeaders.Add("X-Swim-Control", "1");
        client.DefaultRequestHeaders.Authorization = new("Bearer", SmallCluster.Token);

        var answers = await Task.WhenAll(
            GetAsync(client, "GET status", "status"),
            GetAsync(client, "GET members", "members"),
            GetAsync(client, "GET events", "events"),
            GetAsync(client, "GET probes", "probes"),
            GetAsync(client, "GET messages", "messages"),
            GetAsync(client, "GET counters", "counters"),
            GetAsync(client, "GET keys", "keys"),
            GetAsync(client, "GET beliefs", "beliefs"),
            GetAsync(client, "GET beliefs", $"beliefs/{cluster.SecondAddress}"),
            GetAsync(client, "GET why", $"why/{cluster.SecondAddress}"),
            GetAsync(client, Refusal, "why/unknown"),
            PostAsync(client, "POST publish", "publish?name=deploy"),
            PostAsync(client, "POST query", "query?name=ping&seconds=9&member=a&tag=zone=eu"),
            PostAsync(client, Refusal, "keys/use?key=none"),
            FollowAsync(client)
        );

        Offenders.AssertNone(answers.SelectMany(answer => answer));
    }

    private static async Task<IEnumerable<string>> GetAsync(HttpClient client, string source, string path)
    {
        using var response = await client.GetAsync(path, Deadline.Token).Within(path);
        return Unlike(source, await response.Content.ReadAsStringAsync(Deadline.Token));
    }

    private static async Task<IEnumerable<string>> PostAsync(HttpClient client, string source, string path)
    {
        using var response = await client.PostAsync(path, null, Deadline.Token).Within(path);
        return Unlike(source, await response.Content.ReadAsStringAsync(Deadline.Token));
    }

    /// <summary>The server-sent events: a snapshot, and then updates.</summary>
    private static async Task<IEnumerable<string>> FollowAsync(HttpClient client)
    {
        using var reader = new StreamReader(await client.GetStreamAsync("stream", Deadline.Token));
        var unlike = new List<string>();

        foreach (var name in new[] { "snapshot", "update" })
        {
            Assert.Equal($"event: {name}", await reader.ReadLineAsync(Deadline.Token).AsTask().Within(name));
            var data = await reader.ReadLineAsync(Deadline.Token).AsTask().Within(name);
            unlike.AddRange(Unlike($"GET stream, {name}", data!["data: ".Length..]));
            await reader.ReadLineAsync(Deadline.Token);
        }

        return unlike;
    }

    /// <summary>Where an answer differs from its contract: a field that has another kind, or is missing in an object.</summary>
    private static IEnumerable<string> Unlike(string source, string answer)
    {
        var fields = JsonShape.Of(source, answer, "alarms").ToHashSet();
        var paths = fields.Select(PathOf).ToHashSet();
        var contract = JsonContract.Of(source, Contracts[source]).ToList();
        var allowed = contract.SelectMany(field =>
            field[(PathOf(field).Length + 2)..].Split(" or ").Select(kind => $"{PathOf(field)}: {kind}")
        );
        var missing =
            from path in contract.Select(PathOf)
            let name = path.LastIndexOf('.')
            let parent = path[name - 1] == ' ' ? $"{source} ." : path[..name]
            where !path.EndsWith(".*") && !path.EndsWith("[]") && !path.EndsWith(" .")
            where fields.Contains($"{parent}: object") && !paths.Contains(path)
            select $"{path} is missing in {answer}";

        return [.. fields.Except(allowed).Select(field => $"{field} is not in the list"), .. missing];
    }

    private static string PathOf(string field) => field[..field.LastIndexOf(": ", StringComparison.Ordinal)];
}
