namespace Swim.AspNetCore.Tests;

/// <summary>The dashboard of a member that speaks the protocol of foca, which has no events and no queries (R19.3).</summary>
public sealed class FocaTests()
    : TwoMembers(options =>
        options with
        {
            WireProtocol = WireProtocol.Foca("foca", NodeIdentityCodec.Instance, ignoresRefutedDowns: false),
        }
    )
{
    [Fact]
    public async Task The_dashboard_shows_what_its_own_member_believes()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0]);
        var about = Nodes[1].Identity.EndPoint.ToString();
        var beliefs = await server.GetAsync($"beliefs/{about}");
        var observer = Assert.Single(beliefs.GetProperty("observers").EnumerateArray());
        Assert.True(observer.GetProperty("isSelf").GetBoolean());
        var member = Assert.Single(beliefs.GetProperty("members").EnumerateArray());
        Assert.Equal(about, member.Text("endpoint"));
        Assert.Equal("alive", member.GetProperty("beliefs")[0].GetString());
    }

    [Theory]
    [InlineData("publish?name=deploy")]
    [InlineData("query?name=ping")]
    public async Task What_the_protocol_cannot_do_is_explained(string path)
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0], new() { AllowControl = true });
        (await server.PostAsync(path)).AssertError(HttpStatusCode.Conflict, "wire protocol");
    }
}
