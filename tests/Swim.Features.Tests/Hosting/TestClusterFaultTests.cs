using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Swim.Features.Tests;

/// <summary>A test crashes its hosts, splits their network and advances their clock.</summary>
public sealed class TestClusterFaultTests : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly List<TestHost> _hosts = [];
    private readonly ConcurrentQueue<(int Host, DateTimeOffset? At)> _runs = [];
    private SwimTestCluster _cluster;

    public TestClusterFaultTests() => _cluster = new SwimTestCluster { AdvanceClock = _clock.Advance };

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_hosts.Select(host => host.EndAsync(stops: true)));

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_others_see_a_crash_as_the_end_of_a_process_and_get_no_handover()
    {
        var hosts = await FormAsync(3, swim =>
            AddJob(swim.Services.AddHealthChecks().AddSwim().Services.AddSwim(), schedule: null)
        );
        await AdvanceAsync(5);
        var holder = hosts[Assert.Single(_runs).Host];
        var (crashed, other) = (holder.Cluster.Identity, hosts.First(host => host != holder));

        await _cluster.CrashAsync(holder.Services, Deadline.Token);
        await AdvanceAsync(1);
        Assert.Single(_runs);

        // The guide gives about four seconds. The lease of a silent holder would last for 20.
        await AdvanceAsync(3);
        Assert.Equal(2, _runs.Count);
        Assert.Equal(Fate.Ended, other.Services.GetMemberContext("").StateOf(crashed).Fate);
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        Assert.True(other.Cluster.Snapshot.TryGetMember(crashed, out var record));
        Assert.False(record.IsActive || record.HasLeft);
        Assert.DoesNotContain(holder.Log.GetSnapshot(), entry => entry.Level >= LogLevel.Error);
        Assert.Equal(HealthStatus.Unhealthy, (await holder.HealthAsync()).Status);
    }

    [Fact]
    public async Task The_clock_takes_short_steps_only_while_a_free_lease_is_claimed()
    {
        List<TimeSpan> steps = [];
        _cluster = new SwimTestCluster
        {
            AdvanceClock = step =>
            {
                steps.Add(step);
                _clock.Advance(step);
            },
        };
        var hosts = await FormAsync(3, swim => AddJob(swim, schedule: null));
        await AdvanceAsync(5);
        steps.Clear();

        await _cluster.CrashAsync(hosts[Assert.Single(_runs).Host].Services, Deadline.Token);
        await AdvanceAsync(10);

        Assert.InRange(steps.Count(step => step.TotalSeconds < 0.1), 30, 80);
    }

    [Fact]
    public async Task A_crash_ends_each_member_of_a_host_on_the_real_clock_too()
    {
        _cluster = new SwimTestCluster();
        var hosts = await FormAsync(2, swim => swim.Services.AddSwim("blue"), TimeProvider.System);

        await _cluster.CrashAsync(hosts[1].Services, Deadline.Token);
        await _cluster.CrashAsync(hosts[1].Services, Deadline.Token);

        Assert.All(["", "blue"], name => Assert.Null(hosts[1].Services.GetSwimService(name).Running));
        Assert.All(hosts[0].Cluster.Snapshot.MembershipState, record => Assert.False(record.HasLeft));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Nothing_passes_a_split_and_all_passes_again_when_it_has_healed()
    {
        var hosts = await FormAsync(4, AddInbox);
        await PublishAsync(hosts[0], "before");
        _cluster.Split([hosts[0].Services, hosts[1].Services], [hosts[2].Services]);
        var late = await StartAsync(AddInbox);

        // A value of this length travels over TCP.
        await hosts[0].Cluster.SetStateAsync("long", new string('x', 20_000), Deadline.Token);
        await PublishAsync(hosts[0], "during");
        await _cluster.WaitUntilFormedAsync(Deadline.Token);

        Assert.Equal([1, 1, 0, 1, 1], _hosts.Select(host => host.Cluster.Members.Count));
        Assert.Equal(
            [true, true, false, false, false],
            _hosts.Select(host => host.Cluster.TryGetState("long", out _))
        );
        await Deadline.UntilAsync(
            () => InboxOf(hosts[1]).Contains("during"),
            () => "its own side gets the message"
        );
        Assert.DoesNotContain("during", InboxOf(hosts[2]));

        _cluster.Heal();
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        await AdvanceAsync(30);
        await PublishAsync(hosts[0], "after");

        Assert.All(_hosts, host => Assert.True(host.Cluster.TryGetState("long", out _)));
        await Deadline.UntilAsync(
            () => InboxOf(late).Contains("after"),
            () => "the other side gets the message"
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_crash_behind_a_split_is_no_known_end()
    {
        var hosts = await FormAsync(3, AddInbox);
        await PublishAsync(hosts[0], "opens the channels");
        _cluster.Split([hosts[2].Services]);
        await _cluster.CrashAsync(hosts[2].Services, Deadline.Token);
        await AdvanceAsync(5);

        var context = hosts[0].Services.GetMemberContext("");
        context.Await(AwaitedVerdict.Ended, hosts[2].Cluster.Identity);
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        context.Await(AwaitedVerdict.Ended, hosts[2].Cluster.Identity);
        await AdvanceAsync(5);

        Assert.Equal(Fate.Unknown, context.StateOf(hosts[2].Cluster.Identity).Fate);
        Assert.False(Assert.Single(context.View.Silences).Value.IsPortClosed);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task In_ten_minutes_a_slow_job_runs_ten_times_and_no_member_is_suspected()
    {
        // Without a wait for the run, the clock would pass a minute in less than this time.
        var hosts = await FormAsync(3, swim => AddJob(swim, "* * * * *", _ => Task.Delay(300)));
        var began = _clock.GetUtcNow();

        await _cluster.AdvanceAsync(10 * Minute, Deadline.Token);

        Assert.Equal(began + (10 * Minute), _clock.GetUtcNow());
        Assert.Equal(Enumerable.Range(1, 10), _runs.Select(run => run.At!.Value.Minute));
        Assert.All(hosts, host =>
            Assert.All(host.Cluster.Evidence, piece => Assert.Equal(EvidenceKind.Joined, piece.Kind))
        );
        Assert.All(hosts, host =>
            Assert.DoesNotContain(host.Log.GetSnapshot(), entry => entry.Level >= LogLevel.Warning)
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_run_that_waits_for_the_fake_clock_does_not_stop_it()
    {
        await FormAsync(1, swim => AddJob(swim, "* * * * *", stop => Task.Delay(Minute / 2, _clock, stop)));
        await _cluster.AdvanceAsync(1.75 * Minute, Deadline.Token);

        Assert.Equal(
            JobOutcome.Succeeded,
            Assert.Single(ClusterJob.RecentRunsOf(_hosts[0].Cluster, nameof(Job))).Outcome
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_host_that_stalls_at_its_start_begins_no_second_run_of_a_job()
    {
        var first = await StartAsync(swim => AddJob(swim, schedule: null));
        await AdvanceAsync(5);

        // The datagrams of the first host are lost, as if a busy machine had not run its threads yet.
        first.Services.GetSwimService("").Running!.IsCutOff = true;
        await StartAsync(
            swim => AddJob(swim, schedule: null),
            configure: options => options.AloneAfter = TimeSpan.Zero
        );
        await AdvanceAsync(5);
        first.Services.GetSwimService("").Running!.IsCutOff = false;
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        await AdvanceAsync(5);

        Assert.Single(_runs);
    }

    [Fact]
    public async Task A_clock_that_the_cluster_cannot_advance_is_named()
    {
        _cluster = new SwimTestCluster();
        await StartAsync(_ => { });
        await StartAsync(_ => { }, configure: options => options.Keys[0] = SwimKey.Create().Reveal());

        var cancelled = await Assert.ThrowsAsync<TaskCanceledException>(() =>
            _cluster.WaitUntilFormedAsync(new(canceled: true))
        );
        Assert.Equal(TestMember.ClockAdvice, cancelled.Message);
        await Deadline.UntilAsync(
            () =>
                _hosts[0]
                    .Log.GetSnapshot()
                    .Any(entry => entry.Message.Contains("AdvanceClock", StringComparison.Ordinal)),
            () => "the log names the clock"
        );
        await Assert.ThrowsAsync<InvalidOperationException>(() => AdvanceAsync(1));
    }

    [Fact]
    public async Task A_job_does_not_wait_for_a_host_that_has_another_key()
    {
        await StartAsync(_ => { }, configure: options => options.Keys[0] = SwimKey.Create().Reveal());
        await StartAsync(
            swim => AddJob(swim, schedule: null),
            configure: options => options.AloneAfter = TimeSpan.Zero
        );

        await AdvanceAsync(10);

        Assert.Single(_runs);
    }

    [Fact]
    public async Task A_job_does_not_wait_for_a_host_that_was_no_seed()
    {
        var apart = await StartAsync(_ => { });
        await Task.WhenAll(apart.Cluster.LeaveAsync(Deadline.Token), AdvanceAsync(3));
        await StartAsync(swim => AddJob(swim, schedule: null));
        await apart.Cluster.RejoinAsync(Deadline.Token);

        await AdvanceAsync(10);

        Assert.Single(_runs);
    }

    [Fact]
    public async Task A_mistake_of_the_test_is_refused_with_what_to_write()
    {
        var host = await StartAsync(_ => { }, TimeProvider.System);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => AdvanceAsync(1));
        Assert.Contains("AddSingleton<TimeProvider>", error.Message, StringComparison.Ordinal);

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("time", () => AdvanceAsync(-1));
        await Assert.ThrowsAsync<ArgumentException>("host", () =>
            new SwimTestCluster().CrashAsync(host.Services, Deadline.Token)
        );
        Assert.Throws<ArgumentException>("groups", () => _cluster.Split());
        Assert.Throws<ArgumentException>("groups", () => _cluster.Split([host.Services], [host.Services]));
    }

    private static ConcurrentQueue<string> InboxOf(TestHost host) =>
        host.Services.GetRequiredService<ConcurrentQueue<string>>();

    private static void AddInbox(ISwimBuilder swim)
    {
        var inbox = new ConcurrentQueue<string>();
        swim.Services.AddSingleton(inbox);
        swim.AddMessageHandler("news", (_, message, _) =>
        {
            inbox.Enqueue(Encoding.UTF8.GetString(message.Payload.Span));
            return default;
        });
    }

    private async Task PublishAsync(TestHost host, string text)
    {
        var publishing = host
            .Services.GetRequiredService<ISwimMessenger>()
            .PublishAsync("news", Encoding.UTF8.GetBytes(text), Deadline.Token);
        await AdvanceAsync(1);
        await publishing.AsTask().Within("it is published");
    }

    private Task AdvanceAsync(double seconds) =>
        _cluster.AdvanceAsync(TimeSpan.FromSeconds(seconds), Deadline.Token);

    /// <summary>Without a schedule, a run lasts until it is cancelled.</summary>
    private void AddJob(ISwimBuilder swim, string? schedule, Func<CancellationToken, Task>? work = null)
    {
        var host = _hosts.Count;
        swim.Services.AddSingleton<Func<JobRun, CancellationToken, Task>>(
            (run, stop) =>
            {
                _runs.Enqueue((host, run.ScheduledAt));
                return work?.Invoke(stop) ?? Task.Delay(Timeout.Infinite, stop);
            }
        );
        swim.AddClusterJob<Job>(job => job.Schedule = schedule);
    }

    private async Task<TestHost[]> FormAsync(int count, Action<ISwimBuilder> add, TimeProvider? clock = null)
    {
        while (_hosts.Count < count)
        {
            await StartAsync(add, clock);
        }

        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        return [.. _hosts];
    }

    private async Task<TestHost> StartAsync(
        Action<ISwimBuilder> add,
        TimeProvider? clock = null,
        Action<SwimOptions>? configure = null
    )
    {
        var host = TestHost.Create(services =>
            add(services.AddSingleton(clock ?? _clock).IsolateSwim(_cluster, configure).AddSwim())
        );
        _hosts.Add(host);
        await host.StartAsync(Deadline.Token).Within("the host starts");
        return host;
    }

    private sealed class Job(JobRun run, Func<JobRun, CancellationToken, Task> work) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) => work(run, cancellationToken);
    }
}
