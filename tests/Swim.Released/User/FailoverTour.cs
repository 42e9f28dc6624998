using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Swim.Host;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Uses the faults and the clock of a test cluster, and the JSON of members.</summary>
internal static class FailoverTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        var clock = new FakeTimeProvider();
        var cluster = new SwimTestCluster { AdvanceClock = clock.Advance };
        using var first = await StartAsync(cluster, clock, stop);
        using var second = await StartAsync(cluster, clock, stop);
        using var third = await StartAsync(cluster, clock, stop);
        var member = first.Services.GetRequiredService<ISwimCluster>();
        await SayPeersAsync("a formed cluster");

        var json = JsonSerializer.Serialize(member.Members[0].Identity);
        Say(
            "an identity from its JSON",
            JsonSerializer.Deserialize<NodeIdentity>(json) == member.Members[0].Identity
        );
        Say("a seed as JSON", JsonSerializer.Serialize(new SeedAddress("web-2", 7946)));

        cluster.Split([third.Services]);
        await SayPeersAsync("a split cluster");
        cluster.Heal();
        await SayPeersAsync("a healed cluster");
        await cluster.CrashAsync(second.Services, stop);
        await SayPeersAsync("a cluster with a crashed host");

        var before = clock.GetUtcNow();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(5), stop);
        Say("the clock has advanced by", clock.GetUtcNow() - before);

        async Task SayPeersAsync(string when)
        {
            await cluster.WaitUntilFormedAsync(stop);
            Say($"the peers of the first host in {when}", member.Members.Count);
        }
    }

    private static async Task<IHost> StartAsync(
        SwimTestCluster cluster,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwim(options => options.FastCrashDetection = true);
        builder.Services.AddSingleton(clock).IsolateSwim(cluster);
        var host = builder.Build();
        await host.StartAsync(stop);
        return host;
    }
}
