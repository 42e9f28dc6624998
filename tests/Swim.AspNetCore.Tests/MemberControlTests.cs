namespace Swim.AspNetCore.Tests;

/// <summary>The routes behind <c>swim tags</c>, <c>swim join</c> and <c>swim remove</c>.</summary>
public sealed class MemberControlTests : TwoMembers
{
    private static readonly SwimDashboardOptions Allowed = new() { AllowControl = true };

    [Theory]
    [InlineData("tags")]
    [InlineData("join")]
    [InlineData("remove")]
    public async Task Each_needs_what_the_other_controls_need(string route)
    {
        await using var readOnly = await DashboardServer.StartAsync(Nodes[0]);
        await using var guarded = await DashboardServer.StartAsync(
            Nodes[0],
            Allowed with
            {
                ControlToken = "0123456789abcdef",
            }
        );

        (await readOnly.PostAsync(route)).AssertError(HttpStatusCode.Forbidden, "read-only");
        var bearer = ("Authorization", "Bearer 0123456789abcdef");
        (await guarded.SendAsync(HttpMethod.Post, route, null, bearer)).AssertError(
            HttpStatusCode.Forbidden,
            "X-Swim-Control"
        );
        (await guarded.PostAsync(route)).AssertError(HttpStatusCode.Forbidden, "control token");
    }

    [Theory]
    [InlineData("join?seed=127.0.0.1:7946")]
    [InlineData("remove?member=web-1")]
    public async Task A_cluster_that_is_no_member_is_refused(string route)
    {
        await using var server = await DashboardServer.StartAsync(new FakeCluster(), Allowed);

        (await server.PostAsync(route)).AssertError(HttpStatusCode.BadRequest, "needs a real member");
    }

    [Theory]
    [InlineData("tags", "", "must be JSON such as")]
    [InlineData("tags", """{"zone":"eu"}""", "must be JSON such as")]
    [InlineData("tags", """{"delete":[null]}""", "must be JSON such as")]
    [InlineData("tags", """{"set":{"zone":null}}""", "must not contain null")]
    [InlineData("tags", """{"set":{"":"eu"}}""", "from 1 to 80 characters")]
    [InlineData("join", "", "seeds must have from 1 to 64")]
    [InlineData("join?seed=a/b", "", "must be HOST:PORT")]
    [InlineData("remove", "", "must be the name or the address")]
    [InlineData("remove?member=web-9", "", "no member with the name or address 'web-9'")]
    public async Task A_bad_request_is_told_what_is_wrong(string route, string body, string words)
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0], Allowed);

        (await server.PostAsync(route, body)).AssertError(HttpStatusCode.BadRequest, words);
    }

    [Fact]
    public async Task Tags_are_set_and_deleted_in_one_request()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0], Allowed);
        await server.PostAsync("tags", """{"set":{"canary":"on"}}""");

        var reply = await server.PostAsync("tags", """{"set":{"zone":"eu"},"delete":["canary"]}""");

        Assert.Equal("""{"tags":{"zone":"eu"}}""", reply.Body);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_joins_and_after_its_crash_and_removal_is_shown_as_left_by_the_other()
    {
        Config = SwimConfig.Local();
        var survivor = Start();
        var lost = SwimNode.Start(
            new()
            {
                BindEndPoint = new(IPAddress.Loopback, 0),
                Config = Config,
                LeaveOnDispose = false,
            }
        );
        await using var server = await DashboardServer.StartAsync(survivor, Allowed);

        await using (lost)
        {
            var joined = JsonElement.Parse(
                (await server.PostAsync($"join?seed={lost.LocalEndPoint}&seconds=60")).Body
            );
            Assert.Equal(
                $"{lost.Identity}",
                joined.GetProperty("seeds")[0].GetProperty("members")[0].GetString()
            );
        }

        await Deadline.UntilAsync(() => survivor.Members.Count == 0, () => "it is down");
        using var events = await EventReader.OpenAsync(server);
        var removed = await server.PostAsync($"remove?member={lost.LocalEndPoint}");
        await events.UntilAsync("it is removed", (_, data) => data.GetRawText().Contains("member-removed"));

        Assert.Equal($"{lost.Identity}", JsonElement.Parse(removed.Body).Text("removed"));
        var row = (await server.GetAsync("members"))[1];
        Assert.Equal(("left", true), (row.Text("status"), row.GetProperty("isRemoved").GetBoolean()));
        var status = await server.GetAsync("status");
        Assert.Equal((0, 1), (status.GetProperty("down").GetInt32(), status.GetProperty("left").GetInt32()));
    }
}
