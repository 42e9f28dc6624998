using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Partitioning.Tests.Support;

/// <summary>A service that is a member, on a free port of this machine.</summary>
internal static class TestService
{
    /// <summary>A member without a service.</summary>
    public static SwimNode StartNode(params SwimNode[] seeds) =>
        SwimNode.Start(
            new()
            {
                BindEndPoint = new(System.Net.IPAddress.Loopback, 0),
                Config = Nodes.Patient,
                Seeds = [.. seeds.Select(seed => SeedAddress.Parse($"{seed.LocalEndPoint}"))],
            }
        );

    /// <summary>Starts the service. Tags are written as <c>role=cache</c>, with spaces between them.</summary>
    public static Task<TestHost> StartAsync(
        Action<IHostApplicationBuilder> configure,
        string tags = "",
        params TestHost[] seeds
    )
    {
        var host = new TestHost();
        host.Builder.Configuration["Swim:Tags"] = tags.Replace(' ', ',');
        host.Builder.Services.Configure<SwimOptions>(options =>
            TestHost.Quicken(options, [.. seeds.Select(seed => seed.Cluster)])
        );
        configure(host.Builder);
        return host.StartedAsync();
    }

    public static IOwnership Ownership(this TestHost host) => host.Services.GetRequiredService<IOwnership>();
}
