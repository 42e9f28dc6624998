namespace Swim.AspNetCore.Tests;

/// <summary>Requests as proxies and other clients send them.</summary>
public sealed class ProxyTests
{
    private const string Token = "0123456789abcdef";

    [Theory]
    [InlineData("10.0.0.5:8080", "same-origin", "Bearer " + Token, 200)]
    [InlineData("shop.example:443", "", "Bearer " + Token, 200)]
    [InlineData("shop.example", "", "bearer  " + Token, 200)]
    [InlineData("shop.example:8443", "", "Bearer " + Token, 403)]
    [InlineData("shop.example", "same-site", "Bearer " + Token, 403)]
    [InlineData("shop.example", "", "Bearer 0123456789ABCDEF", 403, true)]
    [InlineData("shop.example", "", "Basic " + Token, 403, true)]
    [InlineData("shop.example", "", "Bearer", 403, true)]
    public async Task Only_the_own_page_with_the_token_has_control(
        string host,
        string site,
        string authorization,
        int status,
        bool asksForToken = false
    )
    {
        await using var node = SwimNode.Start(
            new SwimNodeOptions { BindEndPoint = new(IPAddress.Loopback, 0) }
        );

        // The token as a mounted secret has it.
        await using var server = await DashboardServer.StartAsync(
            node,
            new() { AllowControl = true, ControlToken = Token + "\n" }
        );
        var response = await server.LeaveAsync(
            ("X-Swim-Control", "1"),
            ("Origin", "https://shop.example"),
            ("Host", host),
            ("Sec-Fetch-Site", site),
            ("Authorization", authorization)
        );

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(
            asksForToken ? "Bearer" : null,
            response.Response.Headers.WwwAuthenticate.SingleOrDefault()?.Scheme
        );
    }

    [Theory]
    [InlineData("If-None-Match", "W/TAG", 304)]
    [InlineData("If-None-Match", "\"other\", TAG", 304)]
    [InlineData("If-None-Match", "*", 304)]
    [InlineData("If-None-Match", "\"other\"", 200)]
    [InlineData("If-None-Match", "no tag", 200)]
    [InlineData("Host", "shop.dev.localhost:5000", 200)]
    [InlineData("Host", "LOCALHOST.", 200)]
    [InlineData("Host", "notlocalhost", 403)]
    public async Task A_header_is_understood_in_all_its_forms(string name, string value, int status)
    {
        await using var server = await DashboardServer.StartAsync(
            Scene.ClusterOf(1),
            new() { RequireLoopbackHost = true }
        );
        using var first = await server.Client.GetAsync("app.js", Deadline.Token);
        var response = await server.SendAsync(
            HttpMethod.Get,
            "app.js",
            null,
            (name, value.Replace("TAG", first.Headers.ETag!.Tag))
        );
        Assert.Equal(status, (int)response.StatusCode);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("", 200)]
    [InlineData("127.0.0.1:9", 503)]
    public async Task The_sample_is_ready_only_once_it_is_admitted(string seeds, int status)
    {
        await using var sample = new SampleProcess(
            "PeerList",
            "--environment=Development",
            "--Urls=http://127.0.0.1:0",
            "--Swim:Bind=127.0.0.1:0",
            $"--Swim:Seeds={seeds}"
        );
        using var client = new HttpClient { BaseAddress = await sample.ListensAsync() };
        await sample.LineAsync("Application started");
        using var response = await client.GetAsync("/ready", Deadline.Token);
        Assert.Equal(status, (int)response.StatusCode);
    }
}
