using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>A test server listens at no address.</summary>
public sealed class TestServerTests
{
    [Fact]
    public async Task A_service_starts_under_a_test_server_and_announces_nothing()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        builder
            .Services.AddSwim(TestHost.OnLoopback)
            .Configure(options => options.DrainTime = TimeSpan.Zero)
            .AnnounceService("catalog");
        await using var app = builder.Build();
        await app.StartAsync(Deadline.Token);

        var cluster = app.Services.GetRequiredService<ISwimCluster>();
        Assert.Empty(cluster.GetMetadata(cluster.Identity).Tags);
        await app.StopAsync(Deadline.Token);
    }
}
