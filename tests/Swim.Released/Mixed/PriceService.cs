using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Caching;
using Swim.Host;

namespace Swim.Released.Mixed;

/// <summary>
/// A service that caches prices. It is driven by lines, like <see cref="DrivenMember"/>. Its arguments are <c>MaxStaleTime</c> and the
/// addresses of its seeds.
/// </summary>
internal static class PriceService
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([
            "Swim:Bind=127.0.0.1:0",
            "Swim:Preset=Local",
            "Swim:AcknowledgedChecks=no-key,no-seeds",
            $"Swim:Seeds={arguments[1]}",
        ]);
        builder
            .Services.AddSwim()
            .AddClusterCache(options =>
                options.MaxStaleTime = TimeSpan.Parse(arguments[0], CultureInfo.InvariantCulture)
            );

        using var host = builder.Build();
        await host.StartAsync();
        var cluster = host.Services.GetRequiredService<ISwimCluster>();
        var cache = host.Services.GetRequiredService<HybridCache>();
        await cluster.WaitWhileJoiningAsync();
        Print(new { reply = cluster.LocalEndPoint.ToString() });

        while (await Console.In.ReadLineAsync() is { } line and not "leave")
        {
            Print(new { reply = await AnswerAsync(cache, line.Split(' ')) });
        }

        await host.StopAsync();
        Print(new { reply = (string?)null });
        return 0;
    }

    public static async Task<string?> AnswerAsync(HybridCache cache, string[] words)
    {
        switch (words)
        {
            case ["read", var key, var source]:
                return await cache.GetOrCreateAsync(key, _ => ValueTask.FromResult(source), tags: [key]);
            case ["remove", var key]:
                await cache.RemoveAsync(key);
                return null;
            case ["remove-tag", var tag]:
                await cache.RemoveByTagAsync(tag);
                return null;
            default:
                throw new InvalidOperationException($"'{string.Join(' ', words)}' is no command.");
        }
    }

    private static void Print(object line) => Console.WriteLine(JsonSerializer.Serialize(line));
}
