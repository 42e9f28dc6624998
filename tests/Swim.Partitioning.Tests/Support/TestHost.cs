using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Support;

/// <summary>A service that is a member, on a free port of this machine.</summary>
internal static class TestHost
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

    /// <summary>Starts it; tags are written as <c>role=cache</c>, with blanks between them.</summary>
    public static async Task<IHost> StartAsync(
        Action<HostApplicationBuilder> configure,
        string tags = "",
        params IHost[] seeds
    )
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection([
            new("Swim:Bind", "127.0.0.1:0"),
            new("Swim:Tags", tags.Replace(' ', ',')),
            new("Swim:Seeds", string.Join(',', seeds.Select(seed => seed.Cluster().LocalEndPoint))),
        ]);
        builder.Services.Configure<SwimOptions>(options =>
            options.ConfigureNode = node => node with { Config = Nodes.Patient }
        );
        configure(builder);
        var host = builder.Build();
        await host.StartAsync(Deadline.Token).Within("the host starts");
        return host;
    }

    public static ISwimCluster Cluster(this IHost host) => host.Services.GetRequiredService<ISwimCluster>();

    public static IOwnership Ownership(this IHost host) => host.Services.GetRequiredService<IOwnership>();
}
