using System.Text.RegularExpressions;
using System.Threading.RateLimiting;

namespace Swim.Features.Tests;

/// <summary>The fake clock of a test cluster waits for its hosts, runs until a task has ended, and names what keeps a test from ending.</summary>
public sealed class TestClockTests : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly List<TestHost> _hosts = [];
    private readonly SwimTestCluster _cluster;

    public TestClockTests() => _cluster = new SwimTestCluster { AdvanceClock = _clock.Advance };

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        _clock.AutoAdvanceAmount = TimeSpan.Zero;
        await CrashAllAsync();
        await Task.WhenAll(_hosts.Select(host => host.EndAsync(stops: true)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_request_after_a_fault_gets_the_time_that_it_needs_and_none_before(bool isCrash)
    {
        var hosts = await FormAsync(3, swim => swim.AddClusterRateLimits());
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);
        var began = _clock.GetUtcNow();
        Assert.True(
            await _cluster.AdvanceUntilAsync(AcquireAsync(hosts[0], "before"), Minute, Deadline.Token)
        );
        Assert.Equal(began, _clock.GetUtcNow());

        await (isCrash ? _cluster.CrashAsync(hosts[2].Services, Deadline.Token) : SplitAsync(hosts[2]));

        Assert.True(
            await _cluster.AdvanceUntilAsync(AcquireAsync(hosts[0], "after"), Minute, Deadline.Token)
        );
        Assert.InRange(_clock.GetUtcNow() - began, TimeSpan.Zero, TimeSpan.FromSeconds(5));
    }

    [Fact]
    public async Task A_wait_for_leadership_ends_after_a_crash_and_the_limit_names_one_that_cannot()
    {
        var hosts = await FormAsync(2, swim => swim.AddClusterLeader("leader"));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);
        var (leader, other) = LeaderOf(hosts[0]).IsLeader ? (hosts[0], hosts[1]) : (hosts[1], hosts[0]);
        var leading = LeaderOf(other).WaitForLeadershipAsync(Deadline.Token);
        var (began, limit) = (_clock.GetUtcNow(), TimeSpan.FromSeconds(2.2));

        var error = await Assert.ThrowsAsync<TimeoutException>(() =>
            _cluster.AdvanceUntilAsync(leading, limit, Deadline.Token)
        );

        Assert.Equal(began + limit, _clock.GetUtcNow());
        Assert.Matches(
            $"'leading' has not ended after 00:00:02.2.*a wait for leadership at .*{other.Cluster.LocalEndPoint}",
            error.Message
        );
        await _cluster.CrashAsync(leader.Services, Deadline.Token);
        using var leadership = await _cluster.AdvanceUntilAsync(leading, Minute, Deadline.Token);
        Assert.True(LeaderOf(other).IsLeader);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R22_17_The_survivor_of_two_leads_after_a_lost_machine_but_not_after_a_split()
    {
        var hosts = await FormAsync(2, swim => swim.AddClusterLeader("leader"));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(20), Deadline.Token);
        var (leader, other) = LeaderOf(hosts[0]).IsLeader ? (hosts[0], hosts[1]) : (hosts[1], hosts[0]);
        var leading = LeaderOf(other).WaitForLeadershipAsync(Deadline.Token);

        await SplitAsync(leader);
        await _cluster.AdvanceAsync(2.5 * Minute, Deadline.Token);
        Assert.False(leading.IsCompleted);

        await _cluster.CrashAsync(leader.Services, Deadline.Token);
        using var leadership = await _cluster.AdvanceUntilAsync(leading, Minute, Deadline.Token);
        Assert.True(LeaderOf(other).IsLeader);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_wait_of_the_application_gets_its_time_too_and_its_exception_is_passed_on()
    {
        await FormAsync(1);

        await Assert.ThrowsAsync<FormatException>(() =>
            _cluster.AdvanceUntilAsync(FailAsync(), 10 * Minute, Deadline.Token)
        );

        async Task FailAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(5), _clock, Deadline.Token);
            throw new FormatException();
        }
    }

    [Fact]
    public async Task The_clock_stands_still_while_a_task_may_end_by_itself()
    {
        await FormAsync(1);
        await _cluster.AdvanceAsync(TimeSpan.Zero, Deadline.Token);
        var (began, work) = (_clock.GetUtcNow(), new TaskCompletionSource());

        var waiting = _cluster.AdvanceUntilAsync(work.Task, Minute, Deadline.Token);
        work.SetResult();
        await waiting;

        Assert.Equal(began, _clock.GetUtcNow());
    }

    [Fact]
    public async Task With_a_real_clock_the_task_is_only_awaited()
    {
        var result = new TaskCompletionSource<int>();
        var waiting = new SwimTestCluster().AdvanceUntilAsync(result.Task, TimeSpan.Zero, Deadline.Token);

        result.SetResult(7);

        Assert.Equal(7, await waiting);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("limit", () =>
            _cluster.AdvanceUntilAsync(result.Task, -Minute, Deadline.Token)
        );
    }

    [Theory]
    [InlineData("a request for a rate limit", "^[^.]*stands still")]
    [InlineData("the direct message price", "^[^.]*stands still")]
    [InlineData("the direct message slow", "^(?!.*stands still).*just slow")]
    [InlineData("a query", "^(?!.*stands still).*just slow")]
    public async Task A_long_wait_is_named_in_a_warning_that_blames_the_clock_only_if_no_code_of_the_application_is_awaited(
        string what,
        string cause
    )
    {
        var hosts = await FormAsync(2, swim =>
            swim.AddClusterRateLimits()
                .AddMessageHandler("price", (_, _, _) => default)
                .AddMessageHandler("slow", (_, _, stop) => new(Task.Delay(Timeout.Infinite, stop)))
        );
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);
        await SplitAsync(hosts[1]);
        _cluster.Members.Waits.TimeLimit = TimeSpan.FromMilliseconds(30);
        var messenger = hosts[0].Services.GetRequiredService<ISwimMessenger>();

        _ = what switch
        {
            "a query" => hosts[0]
                .Cluster.QueryAsync("ping", cancellationToken: Deadline.Token)
                .ToListAsync(Deadline.Token)
                .AsTask(),
            "a request for a rate limit" => AcquireAsync(hosts[0], "user"),
            "the direct message slow" => messenger.CallAsync(
                hosts[0].Cluster.Identity,
                "slow",
                default,
                null,
                Deadline.Token
            ),
            _ => (Task)messenger.CallAsync(hosts[1].Cluster.Identity, "price", default, null, Deadline.Token),
        };

        await WarningAsync(hosts[0], $"(?={cause})^.*{what} has not ended.*AdvanceUntilAsync");
    }

    [Fact]
    public async Task A_step_waits_for_what_is_in_flight_until_that_counts_as_lost()
    {
        var hosts = await FormAsync(1);
        var traffic = _cluster.Members.Traffic;
        traffic.LossTime = TimeSpan.FromMilliseconds(200);
        var watch = Stopwatch.StartNew();

        traffic.CountDatagrams(hosts[0].Cluster.LocalEndPoint, 1);
        await _cluster.AdvanceAsync(TimeSpan.Zero, Deadline.Token);

        Assert.True(watch.Elapsed >= traffic.LossTime);
        traffic.LossTime = TimeSpan.MaxValue;
        Assert.True(traffic.HasArrived());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_clock_waits_longer_for_the_work_of_a_member_than_for_that_of_the_application()
    {
        var (own, application) = (new PendingWork(), new PendingWork());
        var end = new TaskCompletionSource();
        new SerialQueue(own).Post(() => end.Task.Wait(Deadline.Longest));
        application.Begin(end);

        await Deadline.UntilAsync(() => application.IsDone, () => "the application has had its time");

        Assert.False(own.IsDone);
        end.SetResult();
    }

    /// <summary>
    /// The test waits without a limit for traffic in flight, because a mistake in counting that traffic would otherwise only cost two seconds each
    /// time.
    /// </summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task All_that_is_counted_arrives_through_a_split_a_stop_and_a_crash()
    {
        _cluster.Members.Traffic.LossTime = TimeSpan.MaxValue;
        var hosts = await FormAsync(4, swim => swim.AddClusterRateLimits().AddClusterLeader("leader"));
        Func<Task>[] faults =
        [
            () => SplitAsync(hosts[3]),
            () => Task.Run(_cluster.Heal),
            () => _cluster.AdvanceUntilAsync(hosts[3].EndAsync(stops: true), 10 * Minute, Deadline.Token),
            () => _cluster.CrashAsync(hosts[2].Services, Deadline.Token),
        ];

        foreach (var (number, fault) in faults.Index())
        {
            var requests = AcquireAsync(hosts[0], $"{number}-");
            await _cluster.AdvanceUntilAsync(requests, Minute, Deadline.Token).Within("the requests end");
            await fault().Within("the fault is made");
            await _cluster.WaitUntilFormedAsync(Deadline.Token).Within("the hosts agree");
        }

        Assert.Single(hosts[0].Cluster.Members);
    }

    [Fact]
    public async Task R14_13_A_crashed_host_is_down_a_tenth_of_a_second_later()
    {
        var hosts = await FormAsync(3);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);

        await _cluster.CrashAsync(hosts[2].Services, Deadline.Token);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(0.1), Deadline.Token);

        Assert.All(hosts[..2], host => Assert.Single(host.Cluster.Members));
    }

    /// <summary>The test plays several crashes, because timers that ring in one step may also happen to run in the right order.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task With_FastCrashDetection_the_first_failed_probe_ends_a_crashed_host()
    {
        for (var round = 0; round < 12; round++)
        {
            var hosts = await FormAsync(3);
            await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);

            // The split hides the crash from the watcher, so a probe must find it.
            _cluster.Split([hosts[2].Services]);
            await _cluster.CrashAsync(hosts[2].Services, Deadline.Token);
            await _cluster.AdvanceAsync(TimeSpan.FromSeconds(0.05), Deadline.Token);
            _cluster.Heal();
            await _cluster.WaitUntilFormedAsync(Deadline.Token);

            var evidence = hosts[..2].SelectMany(host => host.Cluster.Evidence).ToLookup(piece => piece.Kind);
            Assert.Equal(
                evidence[EvidenceKind.ProbeFailed].Min(piece => piece.Time),
                evidence[EvidenceKind.OwnClosedPortReport].Min(piece => piece.Time)
            );
            await CrashAllAsync();
        }
    }

    [Fact]
    public async Task A_clock_that_advances_by_itself_is_refused_only_if_no_step_ends()
    {
        _clock.AutoAdvanceAmount = TimeSpan.FromMicroseconds(100);
        await FormAsync(2, swim => swim.AddClusterLeader("leader"));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);

        _clock.AutoAdvanceAmount = TimeSpan.FromSeconds(1);

        // A clock that advances by itself could block the thread that advances it, so the call runs on another thread.
        var advancing = Task.Run(() => _cluster.AdvanceAsync(60 * Minute, Deadline.Token), Deadline.Token);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => advancing.Within("it ends"));

        Assert.Contains("AutoAdvanceAmount", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_split_that_separates_no_host_is_named_in_a_warning()
    {
        var hosts = await FormAsync(2);

        _cluster.Split([hosts[0].Services], [hosts[1].Services]);
        _cluster.Split(hosts.Select(host => host.Services));

        await WarningAsync(hosts[0], "all running test hosts into one group");
        await CrashAllAsync();
        Assert.Single(hosts[0].Log.GetSnapshot(), entry =>
            entry.Message.StartsWith("Split", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Calls_that_wait_at_the_same_time_share_the_steps_of_the_clock()
    {
        var hosts = await FormAsync(3, swim => swim.AddClusterLeader("leader"));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);
        var limit = TimeSpan.FromSeconds(10);
        var calls = hosts
            .Select(LeaderOf)
            .Where(one => !one.IsLeader)
            .Select(one =>
                _cluster.AdvanceUntilAsync(one.WaitForLeadershipAsync(Deadline.Token), limit, Deadline.Token)
            )
            .ToList();

        await Assert.ThrowsAsync<TimeoutException>(() => Task.WhenAll(calls));

        Assert.Equal(2, calls.Count);
        Assert.All(hosts, host =>
            Assert.DoesNotContain(host.Log.GetSnapshot(), entry =>
                entry.Message.Contains("runs late", StringComparison.Ordinal)
            )
        );
    }

    /// <summary>A host warns only once, so a warning of the standby would displace that of the request.</summary>
    [Fact]
    public async Task A_host_that_stands_by_for_leadership_causes_no_warning()
    {
        var hosts = await FormAsync(2, swim => swim.AddClusterRateLimits().AddClusterLeader("leader"));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Deadline.Token);
        var standby = hosts.Single(host => !LeaderOf(host).IsLeader);
        await SplitAsync(standby);
        _cluster.Members.Waits.TimeLimit = TimeSpan.FromMilliseconds(1);
        _ = LeaderOf(standby).WaitForLeadershipAsync(Deadline.Token);
        _cluster.Members.Waits.TimeLimit = TimeSpan.FromMilliseconds(30);

        _ = AcquireAsync(standby, "user");

        await WarningAsync(standby, "stands still, and a request for a rate limit has not ended");
    }

    [Fact]
    public async Task A_crashed_host_cannot_start_again()
    {
        var hosts = await FormAsync(1);
        await CrashAllAsync();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            hosts[0].StartAsync(Deadline.Token).Within("the start fails")
        );

        Assert.Contains("create a new host", error.Message, StringComparison.Ordinal);
    }

    private static IClusterLeader LeaderOf(TestHost host) =>
        host.Services.GetRequiredKeyedService<IClusterLeader>("leader");

    /// <summary>It asks for many keys, so that each host owns some.</summary>
    private static async Task<bool> AcquireAsync(TestHost host, string prefix)
    {
        var options = new FixedWindowRateLimiterOptions { PermitLimit = 5, Window = Minute };
        var leases = await Task.WhenAll(
            Enumerable
                .Range(0, 60)
                .Select(number =>
                    host.Services.GetSwimRateLimit("bids")
                        .CreateFixedWindowLimiter($"{prefix}{number}", options)
                        .AcquireAsync(1, Deadline.Token)
                        .AsTask()
                )
        );
        return leases.All(lease => lease.IsAcquired);
    }

    private static Task WarningAsync(TestHost host, string pattern) =>
        Deadline.UntilAsync(
            () => host.Log.GetSnapshot().Any(entry => Regex.IsMatch(entry.Message, pattern)),
            () => $"the log has: {pattern}"
        );

    private Task SplitAsync(TestHost host)
    {
        _cluster.Split([host.Services]);
        return _cluster.AdvanceAsync(TimeSpan.Zero, Deadline.Token);
    }

    private Task CrashAllAsync() =>
        Task.WhenAll(_cluster.Members.Running.Select(member => member.CrashAsync(Deadline.Token)));

    private async Task<TestHost[]> FormAsync(int count, Action<ISwimBuilder>? add = null)
    {
        for (var number = 0; number < count; number++)
        {
            var host = TestHost.Create(services =>
            {
                var swim = services.AddSingleton<TimeProvider>(_clock).IsolateSwim(_cluster).AddSwim();
                add?.Invoke(swim);
            });
            _hosts.Add(await host.StartedAsync());
        }

        await _cluster.WaitUntilFormedAsync(Deadline.Token).Within("they form a cluster");
        return [.. _hosts[^count..]];
    }
}
