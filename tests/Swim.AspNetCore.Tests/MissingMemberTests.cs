using Microsoft.Extensions.DependencyInjection;

namespace Swim.AspNetCore.Tests;

/// <summary>An application that lacks <c>AddSwim</c> still starts, and its errors name that call.</summary>
public sealed class MissingMemberTests
{
    [Fact]
    public async Task The_dashboard_names_the_missing_call()
    {
        await using var host = new TestWebHost();
        host.App.MapSwim();
        await host.StartAsync(Deadline.Token);
        using var client = new HttpClient();

        using var response = await client.GetAsync($"{host.Url}/swim/status", Deadline.Token);

        Assert.Equal(HttpStatusCode.InternalServerError, response.StatusCode);
        Assert.Contains(host.Log.Of("Microsoft.AspNetCore.Server.Kestrel"), entry =>
            $"{entry.Exception?.Message}".Contains("builder.Services.AddSwim()")
        );
    }

    [Theory]
    [InlineData("", "builder.Services.AddSwim()")]
    [InlineData("blue", "builder.Services.AddSwim(\"blue\")")]
    public async Task The_health_check_names_the_missing_call(string cluster, string call)
    {
        await using var host = TestHost.Create(services => services.AddHealthChecks().AddSwim(cluster));
        await host.StartAsync(Deadline.Token);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.HealthAsync());

        Assert.Contains(call, error.Message);
    }
}
