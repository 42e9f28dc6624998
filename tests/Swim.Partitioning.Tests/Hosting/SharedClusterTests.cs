using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>A service with ownership shares its cluster with other services.</summary>
[Trait("Tier", "Slow")]
public sealed class SharedClusterTests
{
    [Theory]
    [InlineData("")]
    [InlineData("instance-of=shop")]
    public async Task A_member_owns_keys_only_while_it_has_an_ownership(string tags)
    {
        using var first = await TestService.StartAsync(builder =>
        {
            builder.Configuration["Swim:InstanceOf"] = tags == "" ? null : "shop";
            AddOwnership(builder);
        });
        using var other = await TestService.StartAsync(builder => builder.Services.AddSwim(), tags, first);
        await Acquaintance.WaitAsync([first.Cluster, other.Cluster]);

        await using (ClusterOwnership.Start(other.Cluster))
        {
            await first.Ownership().UntilAsync("both own keys", map => map.Members.Count == 2);
        }

        await first.Ownership().UntilAsync("the other owns none", map => map.Members.Count == 1);
        Assert.Single(first.Cluster.Members);
        Assert.Equal("", HintOf(first));
    }

    [Fact]
    public async Task The_first_metadata_of_a_service_has_its_ownership()
    {
        using var first = await TestService.StartAsync(AddOwnership);
        await using var events = first.Cluster.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);
        await events.MoveNextAsync();

        using var second = await TestService.StartAsync(AddOwnership, "", first);

        while (!events.Current.Snapshot.HasMetadataOf(second.Cluster.Identity))
        {
            await events.MoveNextAsync();
        }

        Assert.True(events.Current.Snapshot.GetMetadata(second.Cluster.Identity).Traits!.HasOwnership);
    }

    [Fact]
    public async Task A_filter_gives_keys_to_the_members_that_it_names()
    {
        using var gateway = await TestService.StartAsync(builder =>
            builder
                .Services.AddSwim()
                .AddOwnership(options =>
                    options.Filter = new() { Tags = new Dictionary<string, string> { ["role"] = "store" } }
                )
        );
        using var store = await TestService.StartAsync(
            builder => builder.Services.AddSwim(),
            "role=store",
            gateway
        );

        await gateway
            .Ownership()
            .UntilAsync("the store owns the keys", map =>
                map.Members.SequenceEqual([store.Cluster.Identity])
            );
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData("shop", 3)]
    public async Task Another_program_shares_the_keys_only_with_the_same_InstanceOf(
        string? service,
        int owners
    )
    {
        using var first = await TestService.StartAsync(builder => Add(builder, "Shop"));
        using var mail = await TestService.StartAsync(builder => Add(builder, "Mail"), "", first);
        await Acquaintance.WaitAsync([first.Cluster, mail.Cluster]);

        using var second = await TestService.StartAsync(builder => Add(builder, "Shop"), "", first);

        var map = await first
            .Ownership()
            .UntilAsync("the second owns keys", map => map.Members.Contains(second.Cluster.Identity));
        Assert.Equal(owners, map.Members.Count);

        void Add(IHostApplicationBuilder builder, string application)
        {
            builder.Environment.ApplicationName = application;
            builder.Configuration["Swim:InstanceOf"] = service;
            AddOwnership(builder);
        }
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
