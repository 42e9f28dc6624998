using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>A service with ownership shares its cluster with other services.</summary>
[Trait("Tier", "Slow")]
public sealed class SharedClusterTests
{
    [Fact]
    public async Task A_member_without_ownership_that_owns_keys_is_a_hint_until_it_goes()
    {
        using var first = await TestService.StartAsync(AddOwnership);
        using var second = await TestService.StartAsync(AddOwnership, "", first);
        using var other = await TestService.StartAsync(
            builder => builder.Services.AddSwim(),
            "role=mail",
            first
        );
        var expected = $"handle them: {other.Cluster.LocalEndPoint} has no ownership. Set Swim:InstanceOf";

        await Deadline.UntilAsync(
            () => HintOf(first).Contains(expected),
            () => $"only the other is named: {HintOf(first)}"
        );

        await other.StopAsync(Deadline.Token);
        await Deadline.UntilAsync(() => HintOf(first) == "", () => $"the hint ends: {HintOf(first)}");
    }

    [Fact]
    public async Task Another_service_with_an_ownership_of_its_own_is_a_hint()
    {
        using var shop = await TestService.StartAsync(AddOwnership, "service.shop=http://*:80");
        using var mail = await TestService.StartAsync(AddOwnership, "service.mail=http://*:81", shop);

        await Deadline.UntilAsync(
            () => HintOf(shop).Contains("is another service"),
            () => "the hint is given"
        );
    }

    [Fact]
    public async Task InstanceOf_limits_the_owners_and_the_count_of_the_health_check()
    {
        using var first = await TestService.StartAsync(builder => AddInstance(builder, "shop"));
        using var mail = await TestService.StartAsync(builder => AddInstance(builder, "mail"), "", first);
        await Acquaintance.WaitAsync([first.Cluster, mail.Cluster]);
        Assert.Equal(HealthStatus.Degraded, await HealthOf(first));

        using var second = await TestService.StartAsync(builder => AddInstance(builder, "shop"), "", first);

        var map = await first
            .Ownership()
            .UntilAsync("the second owns keys", map => map.Members.Contains(second.Cluster.Identity));
        Assert.Equal(2, map.Members.Count);
        Assert.Equal(HealthStatus.Healthy, await HealthOf(first));
    }

    private static void AddOwnership(IHostApplicationBuilder builder) =>
        builder.Services.AddSwim().AddOwnership();

    private static void AddInstance(IHostApplicationBuilder builder, string service)
    {
        builder.Configuration["Swim:InstanceOf"] = service;
        builder.Configuration["Swim:MinimumMembers"] = "2";
        builder.Services.AddHealthChecks().AddSwim();
        AddOwnership(builder);
    }

    private static async Task<HealthStatus> HealthOf(TestHost host) =>
        (
            await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Deadline.Token)
        ).Status;

    private static string HintOf(TestHost host) =>
        string.Concat(host.Cluster.Hints.Where(hint => hint.Kind == SwimHintKind.ForeignOwner));
}
