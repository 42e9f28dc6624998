using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>Sharded code in a test cluster on a fake clock. No test here polls.</summary>
[Trait("Tier", "Slow")]
public sealed class ShardedTestClusterTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly SwimTestCluster _cluster;
    private readonly List<TestHost> _hosts = [];

    public ShardedTestClusterTests() => _cluster = new() { AdvanceClock = _clock.Advance };

    [Fact]
    public async Task The_maps_are_built_when_the_cluster_has_formed_or_time_has_passed()
    {
        await FormAsync(3);
        AssertOwners(_hosts);

        await FormAsync(1);
        AssertOwners(_hosts);

        await _cluster.CrashAsync(_hosts[3].Services, Deadline.Token);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(15), Deadline.Token);
        AssertOwners(_hosts[..3], observers: _hosts[..3]);
    }

    [Fact]
    public async Task A_draining_member_owns_keys_only_if_all_owners_drain()
    {
        await FormAsync(2);

        await DrainAsync(_hosts[0]);
        AssertOwners([_hosts[1]]);

        await DrainAsync(_hosts[1]);
        AssertOwners(_hosts);
    }

    [Fact]
    public async Task A_call_across_a_split_moves_the_clock_without_a_wait_in_real_time()
    {
        await FormAsync(2);
        _cluster.Split([_hosts[0].Services]);

        var call = _hosts[0]
            .Services.GetRequiredService<ISwimMessenger>()
            .CallAsync(_hosts[1].Cluster.Identity, "work", "", null, Deadline.Token);

        Assert.Contains(_cluster.Members.Waits.Open, wait => wait.IsBrief);
        await Assert.ThrowsAsync<SwimMessageException>(() =>
            _cluster.AdvanceUntilAsync(call, TimeSpan.FromMinutes(1), Deadline.Token)
        );
    }

    [Fact]
    public async Task A_change_of_the_map_is_logged_and_measured()
    {
        await FormAsync(2);
        using var meters = _hosts[0].Measure("swim.ownership");
        var entry = $"Owners: 2, fingerprint: {_hosts[0].Ownership().Current.Fingerprint:x16}";

        await Deadline.UntilAsync(
            () =>
                _hosts[0]
                    .Log.GetSnapshot()
                    .Any(record => record.Id.Id == 70 && record.Message.EndsWith(entry)),
            () => "the map is logged"
        );

        Assert.Equal([2], meters.Observe("swim.ownership.owners"));
        meters.AssertAsDocumented("docs/telemetry.md");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await _cluster.CrashAsync(host.Services, Deadline.Token);
            await host.AbandonAsync();
        }
    }

    private async Task FormAsync(int added)
    {
        for (var count = 0; count < added; count++)
        {
            var host = TestHost.Create(
                (IServiceCollection services) =>
                    services
                        .AddSingleton<TimeProvider>(_clock)
                        .IsolateSwim(_cluster)
                        .AddSwim()
                        .AddOwnership()
                        .AddMessageHandler("work", (_, _, _) => default)
            );
            _hosts.Add(await host.StartedAsync());
        }

        await _cluster.WaitUntilFormedAsync(Deadline.Token);
    }

    private async Task DrainAsync(TestHost host)
    {
        var draining = new Dictionary<string, string> { [MemberMetadata.DrainingTag] = "true" };
        await host.Cluster.ChangeTagsAsync(draining, [], Deadline.Token);
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
    }

    private void AssertOwners(List<TestHost> owners, List<TestHost>? observers = null) =>
        Assert.All(observers ?? _hosts, host =>
            Assert.Equal(
                owners.Select(owner => owner.Cluster.Identity).ToHashSet(),
                host.Ownership().Current.Members.ToHashSet()
            )
        );
}
