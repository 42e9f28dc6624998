using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;

namespace Swim.Web.Tests.Forwarding;

/// <summary>The server of WebApplicationFactory has no listener, and other features than Kestrel.</summary>
public sealed class OtherServerTests
{
    [Fact]
    public async Task A_test_server_runs_the_requests_with_a_key_from_its_start()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.IsolateSwim().AddSwim().AddOwnerForwarding().AddInstanceAffinity();
        await using var app = builder.Build();
        app.MapPost("/sum/{id}", (int[] numbers) => numbers.Sum()).ForwardToOwner("id");
        app.MapPost("/form", (HttpRequest request) => $"{request.Form["name"]}").ForwardToOwner(_ => "key");
        await app.StartAsync(Deadline.Token);
        using var client = app.GetTestClient();

        using var sum = await client.PostAsJsonAsync<int[]>("/sum/7", [1, 2], Deadline.Token);
        using var form = await client.PostAsync(
            "/form",
            new FormUrlEncodedContent([new("name", "tea")]),
            Deadline.Token
        );

        Assert.Equal("3", await sum.Content.ReadAsStringAsync(Deadline.Token));
        Assert.Equal("tea", await form.Content.ReadAsStringAsync(Deadline.Token));
    }
}
