using System.Text.Json.Serialization;
using Swim.Foca;

namespace Swim.Host.Tests;

/// <summary>The calls that a service makes through the interfaces of its container reach its member.</summary>
public sealed partial class ServiceCallTests : NodeTests
{
    [Fact]
    public async Task A_service_reads_watches_and_removes_a_shared_key()
    {
        await using var host = await TestHost.StartMemberAsync();
        var cluster = host.Cluster;
        await cluster.SetStateAsync("flags/dark", "on", Deadline.Token);
        await using var changes = cluster
            .WatchSharedPrefixAsync("flags/", Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);

        Assert.Equal(("flags/dark", "on"), await NextAsync());
        Assert.True(cluster.TryGetState("flags/dark", out ReadOnlyMemory<byte> value));
        Assert.Equal("on"u8.ToArray(), value.ToArray());

        await cluster.RemoveStateAsync("flags/dark", Deadline.Token);

        Assert.Equal(("flags/dark", null), await NextAsync());
        Assert.False(cluster.TryGetState("flags/dark", out value));

        async Task<(string, string?)> NextAsync()
        {
            Assert.True(await changes.MoveNextAsync().AsTask().Within("the key is reported"));
            return (changes.Current.Key, changes.Current.Text);
        }
    }

    [Fact]
    public async Task A_subscription_with_gaps_has_the_events_of_its_name_from_its_call_on()
    {
        await using var host = await TestHost.StartMemberAsync();
        var events = host.Cluster.SubscribeWithGapsAsync("tick", Deadline.Token);

        await host.Cluster.PublishAsync("other", "1", Deadline.Token);
        await host.Cluster.PublishAsync("tick", "2", Deadline.Token);

        Assert.Equal("2", (await events.FirstAsync(Deadline.Token)).Text);
    }

    [Fact]
    public async Task A_service_joins_a_member_that_an_operator_names()
    {
        var other = Cluster.Start();
        await using var host = await TestHost.StartMemberAsync();

        var results = await host
            .Services.GetRequiredService<ISwimControl>()
            .JoinAsync([SeedAddress.Parse($"{other.LocalEndPoint}")], Deadline.Generous, Deadline.Token);

        Assert.Equal([other.Identity], Assert.Single(results).Members);
    }

    [Fact]
    public async Task A_service_that_speaks_the_protocol_of_foca_says_why_it_removes_no_member()
    {
        var protocol = FocaProtocol.ForNodes(FocaFormat.Postcard);
        await using var host = await TestHost
            .Create(swim =>
                swim.Configure(options =>
                    options.ConfigureNode = node => node with { WireProtocol = protocol }
                )
            )
            .StartedAsync();

        var refusal = await Assert.ThrowsAsync<NotSupportedException>(() =>
            host.Services.GetRequiredService<ISwimControl>().RemoveMemberAsync("web-2", Deadline.Token)
        );

        Assert.Contains("foca cannot be removed", refusal.Message);
    }

    /// <summary>A test that has forgotten to start its hosts would otherwise continue as if they had met.</summary>
    [Fact]
    public Task A_test_cluster_without_a_running_host_does_not_count_as_formed() =>
        Assert.ThrowsAsync<InvalidOperationException>(() =>
            new SwimTestCluster().WaitUntilFormedAsync(Deadline.Token)
        );

    [Fact]
    public async Task A_query_with_text_gets_the_text_of_its_handler()
    {
        await using var host = await TestHost
            .Create(swim => swim.AddQueryHandler("greet", (_, query) => $"Grüße, {query.Text}"))
            .StartedAsync();

        var answer = await host
            .Cluster.QueryAsync("greet", "Zoë", Deadline.Generous, cancellationToken: Deadline.Token)
            .FirstAsync(Deadline.Token);

        Assert.Equal("Grüße, Zoë", answer.Text);
    }

    [Fact]
    public async Task A_service_that_has_left_still_gets_its_own_answer_while_it_stops()
    {
        var asker = new TaskCompletionSource<string>();
        await using var host = await TestHost
            .Create(swim =>
                swim.AddQueryHandler("load", (_, _) => "7")
                    .Services.AddSingleton(asker)
                    .AddHostedService<LateAsker>()
            )
            .StartedAsync();

        await host.EndAsync(stops: true);

        Assert.Equal("Defunct 7", await asker.Task.Within("the service asks"));
    }

    [Fact]
    public async Task A_typed_message_reaches_its_typed_handler()
    {
        var received = new TaskCompletionSource<int[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var host = await TestHost
            .Create(swim => swim.AddMessageHandler("sizes", SizesJson.Default.Int32Array, (_, sizes, _) =>
                {
                    received.SetResult(sizes);
                    return default;
                }))
            .StartedAsync();

        await host
            .Services.GetRequiredService<ISwimMessenger>()
            .SendAsync(host.Cluster.Identity, "sizes", [3, 5], SizesJson.Default.Int32Array, Deadline.Token);

        Assert.Equal("3 5", string.Join(' ', await received.Task.Within("the handler runs")));
    }

    [JsonSerializable(typeof(int[]))]
    private sealed partial class SizesJson : JsonSerializerContext;

    /// <summary>Sends a query while its host stops, after the member has left.</summary>
    private sealed class LateAsker(ISwimCluster cluster, TaskCompletionSource<string> result) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            var state = cluster.ConnectionState;
            var answer = await cluster
                .QueryAsync("load", timeout: Deadline.Generous, cancellationToken: cancellationToken)
                .FirstOrDefaultAsync(cancellationToken);
            result.SetResult($"{state} {answer?.Text}");
        }
    }
}
