using Microsoft.Extensions.Hosting;

namespace Swim.Host.Tests;

/// <summary>R17.13: on a member that waits for admission, the application's calls wait too. The member's only seed is silent.</summary>
public sealed class WaitingCallTests : NodeTests
{
    [Fact]
    public async Task R17_13_Calls_fail_after_two_minutes_with_what_the_member_waits_for()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var node = SwimNode.Start(Waiting with { TimeProvider = clock });
        await Deadline.UntilAsync(
            () => Advance() && node.Context.View.Permit.Obstacle is not null,
            () => "the member knows what it waits for"
        );
        var start = clock.GetTimestamp();
        var calls = CallAll(node, Deadline.Token);

        await Deadline.UntilAsync(
            () => Advance() && calls.Any(call => call.IsCompleted),
            () => "a call ends"
        );
        Assert.True(clock.GetElapsedTime(start) >= TimeSpan.FromMinutes(2));
        await Deadline.UntilAsync(() => Advance() && calls.All(call => call.IsCompleted), () => "all end");

        Assert.All(await RefusalsAsync(calls), refusal => Assert.Contains($"{Peer.EndPoint}", refusal));
        Assert.Null(node.GetStateText("flag"));

        bool Advance()
        {
            clock.Advance(TimeSpan.FromSeconds(5));
            return true;
        }
    }

    [Fact]
    public async Task R17_13_Calls_go_ahead_in_their_order_at_the_admission_unless_they_were_cancelled()
    {
        await using var running = SwimNode.Start(TestCluster.Options);
        var seeds = new LateSeeds(Peer.Seed);
        await using var node = SwimNode.Start(TestCluster.Options with { SeedProviders = [seeds] });
        var events = running.SubscribeAsync(cancellationToken: Deadline.Token);
        using var cancellation = new CancellationTokenSource();
        var cancelled = CallAll(node, cancellation.Token);
        Task[] calls =
        [
            node.SetStateAsync("kept", "first", Deadline.Token),
            node.SetStateAsync("kept", "second", Deadline.Token),
            node.PublishAsync("kept", "", Deadline.Token),
        ];
        var query = node.CollectAnswersAsync(
            "ping",
            timeout: Deadline.Generous,
            cancellationToken: Deadline.Token
        );
        await AskItselfAsync(node);

        cancellation.Cancel();

        foreach (var call in cancelled)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call.Within("it is cancelled"));
        }

        Assert.DoesNotContain([.. calls, query], call => call.IsCompleted);
        seeds.Set(SeedAddress.Parse($"{running.LocalEndPoint}"));
        await Task.WhenAll(calls).Within("the calls end");
        Assert.Equal(2, (await query.Within("the query ends")).Answers.Count);
        Assert.Equal("kept", (await events.FirstAsync(Deadline.Token)).Name);
        await Deadline.UntilAsync(() => running.GetStateText("kept") == "second", () => "the write arrives");
        Assert.Null(node.GetStateText("flag"));
    }

    [Fact]
    public async Task R17_13_Calls_fail_when_the_member_leaves_and_afterwards()
    {
        await using var node = SwimNode.Start(Waiting);
        var calls = CallAll(node, Deadline.Token);

        await node.LeaveAsync(Deadline.Token);

        await RefusalsAsync([.. calls, .. CallAll(node, Deadline.Token)]);
    }

    [Fact]
    public async Task R17_13_Calls_are_cancelled_as_soon_as_the_application_begins_to_stop()
    {
        await using var host = await TestHost
            .Create((ISwimBuilder swim) => swim.Configure(options => options.Seeds.Add($"{Peer.EndPoint}")))
            .StartedAsync();
        var calls = CallAll(host.Cluster, Deadline.Token);

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        foreach (var call in calls)
        {
            var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
            Assert.Contains("never admitted", error.Message);
        }
    }

    private SwimNodeOptions Waiting => TestCluster.Options with { Seeds = [Peer.Seed] };

    private static Task[] CallAll(ISwimCluster cluster, CancellationToken token) =>
        [
            cluster.PublishAsync("deploy", "2.0", token),
            cluster.RemoveStateAsync("flag", token),
            cluster.SetStateAsync("flag", "on", token),
            cluster.SetStateAsync("flag", "on", TimeSpan.FromHours(1), token),
            cluster.QueryAsync("ping", cancellationToken: token).ToListAsync(token).AsTask(),
        ];

    /// <summary>Swim's own query passes the calls that wait, and so shows that the member has got them.</summary>
    private static async Task AskItselfAsync(SwimNode node) =>
        Assert.Single(
            await node.AskBeliefsAsync([node.Identity], Deadline.Generous, Deadline.Token)
                .ToListAsync(Deadline.Token)
        );

    private static Task<string[]> RefusalsAsync(Task[] calls) =>
        Task.WhenAll(
            calls.Select(async call =>
            {
                var refusal = await Assert.ThrowsAsync<SwimException>(() => call.Within("the call fails"));
                Assert.Equal(SwimError.NotConnected, refusal.Error);
                return refusal.Message;
            })
        );

    private sealed class LateSeeds(SeedAddress first) : ISeedProvider
    {
        private volatile SeedAddress _seed = first;

        public event EventHandler? SeedsChanged;

        public void Set(SeedAddress seed)
        {
            _seed = seed;
            SeedsChanged?.Invoke(this, EventArgs.Empty);
        }

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            new([_seed]);
    }
}
