using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace Swim.Peers;

/// <summary>A silo of Orleans with the default settings and no gateway for clients. Its table of members is in Redis.</summary>
internal static class OrleansMember
{
    public static async Task RunAsync(
        HostApplicationBuilder builder,
        int port,
        int redis,
        Action<int, int> print
    )
    {
        builder.UseOrleans(silo =>
            silo.ConfigureEndpoints(IPAddress.Loopback, port, gatewayPort: 0)
                .UseRedisClustering(options =>
                    options.ConfigurationOptions = ConfigurationOptions.Parse($"127.0.0.1:{redis}")
                )
        );
        using var host = builder.Build();
        await host.StartAsync();

        await foreach (
            var view in host.Services.GetRequiredService<IClusterMembershipService>().MembershipUpdates
        )
        {
            var active = view.Members.Values.Count(member => member.Status == SiloStatus.Active);
            print(active, active);
        }
    }
}
