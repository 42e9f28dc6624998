using System.Net.Http.Json;
using System.Text.Json;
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
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_doctor_names_an_HTTP_port_only_if_other_instances_cannot_connect_to_it(
        bool isClosed
    )
    {
        using var closed = new ClosedPort();
        await using var shards = new Shards
        {
            Map = (app, _) => app.MapSwim("/swim", new SwimDashboardOptions { ControlToken = Token }),
        };
        var first = await shards.StartAsync();
        var second = await shards.StartAsync(add: swim =>
            swim.AddOwnerForwarding(options => options.Address = isClosed ? closed.Url : null)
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
        Assert.Equal(isClosed ? 1 : 0, texts.Count);
        Assert.All(texts, text =>
            Assert.Matches($"^{first.Name}.* cannot connect to {second.Name}.* at {closed.Url},", text)
        );
        Assert.Equal(4, view.GetProperty("linksTried").GetInt32());
    }
}
