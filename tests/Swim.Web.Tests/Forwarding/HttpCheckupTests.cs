using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Swim.AspNetCore;
using Swim.Web.Tests.Forwarding.Support;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>The doctor tries the HTTP ports to which instances forward requests.</summary>
[Trait("Tier", "Slow")]
public sealed class HttpCheckupTests
{
    private const string Token = "a-token-of-sixteen-letters";

    [Theory]
    [InlineData("open")]
    [InlineData("closed")]
    [InlineData("behind a sidecar")]
    public async Task The_doctor_names_an_HTTP_port_only_if_other_instances_cannot_reach_it(string port)
    {
        using var closed = new ClosedPort();
        await using var sidecar = await StartSidecarAsync();
        var address = port switch
        {
            "closed" => closed.Url,
            "behind a sidecar" => sidecar.Urls.Single(),
            _ => null,
        };
        await using var shards = new Shards
        {
            Map = (app, _) => app.MapSwim("/swim", new SwimDashboardOptions { ControlToken = Token }),
        };
        var first = await shards.StartAsync();
        var second = await shards.StartAsync(add: swim =>
            swim.AddOwnerForwarding(options => options.Address = address)
        );
        await shards.ShareAsync();
        shards.Client.DefaultRequestHeaders.Authorization = new("Bearer", Token);

        // The instance that is asked is not the instance that fails to connect.
        var view = await shards.Client.GetFromJsonAsync<JsonElement>(
            $"{second.Url}/swim/doctor",
            Deadline.Token
        );

        var texts = view.GetProperty("problems")
            .EnumerateArray()
            .Where(problem => problem.GetProperty("id").ValueEquals("http-blocked"))
            .Select(problem => problem.GetProperty("text").GetString()!)
            .ToList();
        Assert.Equal(address is null ? 0 : 1, texts.Count);
        Assert.All(texts, text =>
            Assert.Matches($"^{first.Name}.* cannot connect to {second.Name}.* at {address},", text)
        );
        Assert.Equal(4, view.GetProperty("linksTried").GetInt32());
    }

    /// <summary>Starts a proxy that answers as a sidecar does whose application cannot be reached.</summary>
    private static async Task<WebApplication> StartSidecarAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(context =>
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return Task.CompletedTask;
        });
        await app.StartAsync(Deadline.Token);
        return app;
    }
}
