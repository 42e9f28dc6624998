using System.Text;

namespace Swim.AspNetCore.Tests;

/// <summary>Names and tags in the JSON, and events and queries through the dashboard.</summary>
public sealed class SharingTests : IAsyncDisposable
{
    private readonly SwimNode _node = SwimNode.Start(
        new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Config = SwimConfig.Local(),
            Name = "web-1",
            Tags = new Dictionary<string, string> { ["zone"] = "eu" },
        }
    );

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_json_has_the_name_and_the_tags_and_follows_changes()
    {
        await using var server = await DashboardServer.StartAsync(_node);
        var member = (await server.GetAsync("members"))[0];
        Assert.Equal("web-1", member.Text("name"));
        Assert.Equal("eu", member.GetProperty("tags").Text("zone"));

        using var events = await EventReader.OpenAsync(server);
        await _node.UpdateTagsAsync(new Dictionary<string, string> { ["zone"] = "us" }, Deadline.Token);
        await events.UntilAsync("the tag changed", (_, data) =>
            data.GetProperty("members")
                .EnumerateArray()
                .Any(row => row.GetProperty("tags").Text("zone") == "us")
        );
    }

    [Fact]
    public async Task The_dashboard_publishes_and_asks_if_its_host_allows_control()
    {
        await using var server = await DashboardServer.StartAsync(_node, new() { AllowControl = true });
        await using var events = _node
            .SubscribeAsync(cancellationToken: Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);

        var published = await server.PostAsync("publish?name=deploy", "v2");
        Assert.Equal(HttpStatusCode.OK, published.StatusCode);
        Assert.True(await events.MoveNextAsync().AsTask().Within("the event arrives"));
        Assert.Equal("v2", Encoding.UTF8.GetString(events.Current.Payload.Span));

        var asked = await server.PostAsync("query?name=ping&tag=zone%3Deu", "");
        var answer = Assert.Single(JsonElement.Parse(asked.Body).EnumerateArray());
        Assert.Equal("web-1", answer.Text("name"));
    }

    [Theory]
    [InlineData("publish?name=", 0, "name must have from 1 to 80 characters")]
    [InlineData("publish?name=deploy", 1_000_000, "payload must have at most 65536 bytes\"")]
    [InlineData("query?name=ping&seconds=61", 0, "seconds must be more than 0 and at most 60")]
    [InlineData("query?name=ping&tag=zone", 0, "is not KEY=VALUE")]
    public async Task What_cannot_be_used_is_explained(string path, int length, string reason)
    {
        await using var server = await DashboardServer.StartAsync(_node, new() { AllowControl = true });
        var refused = await server.PostAsync(path, new string('x', length));
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains(reason, refused.Body);
    }

    [Fact]
    public async Task A_read_only_dashboard_does_neither()
    {
        await using var server = await DashboardServer.StartAsync(_node);

        foreach (var path in new[] { "publish?name=deploy", "query?name=ping" })
        {
            var refused = await server.PostAsync(path, "");
            Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        }
    }
}
