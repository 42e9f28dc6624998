using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Peers;

/// <summary>A member of Swim with the default settings and a key.</summary>
internal static class SwimMember
{
    public static async Task RunAsync(
        HostApplicationBuilder builder,
        int port,
        int seedPort,
        string key,
        Action<int, int> print
    )
    {
        builder.Services.AddSwim(options =>
        {
            options.Bind = $"127.0.0.1:{port}";
            options.Seeds.Add($"127.0.0.1:{seedPort}");
            options.Keys.Add(key);
        });
        using var host = builder.Build();
        await host.StartAsync();

        await foreach (var change in host.Services.GetRequiredService<ISwimCluster>().WatchAsync())
        {
            var others = change.Snapshot.Members;
            print(1 + others.Count, 1 + others.Count(other => other.Status == MemberStatus.Alive));
        }
    }
}
