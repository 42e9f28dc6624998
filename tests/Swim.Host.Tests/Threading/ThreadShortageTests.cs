using System.Diagnostics;

namespace Swim.Host.Tests;

/// <summary>R20.15: work whose thread the system refuses is done when the shortage has passed.</summary>
[Collection(nameof(Alone))]
public sealed class ThreadShortageTests : NodeTests
{
    [Fact]
    public async Task A_refused_thread_is_tried_again_with_pauses_and_then_does_its_work_in_order()
    {
        using var system = new RefusedThreads();
        var own = new SerialQueue();
        var done = new List<int>();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.Begin(only: SharedThreads.Name);
        var watch = Stopwatch.StartNew();

        own.Post(() => done.Add(1));
        own.Post(() => done.Add(2));
        own.Post(ended.SetResult);
        await system.RefusedAsync(SharedThreads.Name, times: 5);
        Assert.InRange(watch.ElapsedMilliseconds, 200, long.MaxValue);
        system.End();

        await ended.Task.Within("the work is done");
        Assert.Equal([1, 2], done);
    }

    [Fact]
    public async Task A_queue_that_is_always_busy_lets_another_use_its_thread_during_a_shortage()
    {
        using var system = new RefusedThreads();
        var (busy, other) = (new SerialQueue(), new SerialQueue());
        var hasRun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        busy.Post(() =>
        {
            system.Begin();
            other.Post(hasRun.SetResult);
            Repeat();
        });

        await hasRun.Task.Within("the other queue has run");

        void Repeat()
        {
            if (!hasRun.Task.IsCompleted && !Deadline.Token.IsCancellationRequested)
            {
                busy.Post(Repeat);
            }
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_last_idle_thread_stays_for_a_timer_and_a_surplus_one_ends()
    {
        using var system = new RefusedThreads();
        var threads = await TwoThreadsAsync();
        var hasRung = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var timer = new SerialQueue().CreateTimer(TimeProvider.System, () => hasRung.TrySetResult());
        timer.Change(TimeSpan.FromHours(1), default);

        await Deadline.UntilAsync(() => threads.Any(thread => !thread.IsAlive), () => "a thread has ended");
        system.Begin();
        timer.Change(TimeSpan.FromSeconds(0.5), default);

        await hasRung.Task.Within("the timer rings");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_thread_rings_timers_in_their_order_ends_when_none_is_set_and_begins_again()
    {
        using var system = new RefusedThreads();
        var queue = new SerialQueue();
        var rung = System.Threading.Channels.Channel.CreateUnbounded<(int Number, Thread Thread)>();
        var timers = Enumerable
            .Range(0, 3)
            .Select(number => queue.CreateTimer(TimeProvider.System, () => Ring(number)))
            .ToList();
        queue.Post(() =>
        {
            timers[2].Change(TimeSpan.Zero, default);
            timers[1].Change(TimeSpan.FromMilliseconds(1), default);
            timers[0].Change(TimeSpan.FromMilliseconds(40), default);

            // The timer is disposed when its callback is already queued.
            var posted = new ManualResetEventSlim();
            using var later = new SerialQueue().CreateTimer(TimeProvider.System, posted.Set);
            later.Change(TimeSpan.FromMilliseconds(2), default);
            posted.Wait(Deadline.Generous);
            timers[1].Dispose();
        });

        var first = await rung.Reader.ReadAsync(Deadline.Token);
        Assert.Equal((2, 0), (first.Number, (await rung.Reader.ReadAsync(Deadline.Token)).Number));
        Assert.True(first.Thread.Join(Deadline.Generous));

        timers[2].Change(TimeSpan.Zero, default);
        Assert.Equal(2, (await rung.Reader.ReadAsync(Deadline.Token)).Number);

        void Ring(int number) => rung.Writer.TryWrite((number, Thread.CurrentThread));
    }

    [Fact]
    public async Task A_log_without_a_thread_does_not_throw_and_writes_its_entries_later()
    {
        using var system = new RefusedThreads();
        var written = new TestLog();
        var log = new QueuedLog(written) { NeverWaits = true };
        system.Begin();

        Log.SeatWon(log);
        Log.SeatWon(log);
        system.End();

        await log.FlushAsync().Within("the log is written");
        Assert.Equal(2, written.Entries(77).Count);
    }

    [Fact]
    public async Task A_call_that_begins_during_a_shortage_is_answered_after_it()
    {
        using var system = new RefusedThreads();
        var caller = Cluster.Start();
        var other = Cluster.Start(caller);
        await caller.SeesAsync(other);
        system.Begin();

        using var subscription = other.Messenger.Subscribe("ask");
        await using var calls = subscription.GetAsyncEnumerator(Deadline.Token);
        var calling = caller.Messenger.CallAsync(
            other.Identity,
            "ask",
            new byte[1],
            Deadline.Generous,
            Deadline.Token
        );
        await system.AnyRefusedAsync();
        system.End();

        Assert.True(await calls.MoveNextAsync().AsTask().Within("the call arrives"));
        calls.Current.Reply("yes");
        Assert.Equal("yes"u8.ToArray(), (await calling).ToArray());
    }

    [Fact]
    public async Task A_member_is_degraded_while_it_waits_for_a_thread()
    {
        using var system = new RefusedThreads();
        using var host = TestHost.Create(services =>
        {
            services.AddSwim(options => TestHost.Quicken(options));
            services.AddHealthChecks().AddSwim();
        });
        await host.StartAsync(Deadline.Token);
        system.Begin();

        ThreadStarter.Shared.Start("Swim example", () => { });

        var health = await host.HealthAsync();
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Matches("^the system refuses threads: .*Swim example", health.Description);
        system.End();
        await Deadline.PollAsync(
            async () => (await host.HealthAsync()).Status == HealthStatus.Healthy,
            () => "it is healthy again"
        );
    }

    [Fact]
    public void A_thread_that_the_pool_is_refused_throws_nothing_at_the_member()
    {
        Pool.Guard(exception => throw exception, new InsufficientMemoryException());

        Assert.Throws<InvalidOperationException>(() =>
            Pool.Guard(exception => throw exception, new InvalidOperationException())
        );
    }

    [Fact]
    public async Task The_callbacks_of_a_token_run_although_the_pool_was_refused_a_thread()
    {
        using var source = new CancellationTokenSource();
        var calls = 0;
        using var registration = source.Token.Register(() => calls++);

        await Pool.CancelAsync(source, isRefused: true).Within("the callbacks have run");

        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task A_token_is_cancelled_at_once_and_its_callbacks_run_when_the_pool_has_a_thread()
    {
        using var source = new CancellationTokenSource();
        var calls = 0;
        using var registration = source.Token.Register(() => calls++);
        Task cancelling;

        using (new StarvedPool())
        {
            cancelling = Pool.CancelAsync(source);
            Assert.True(source.IsCancellationRequested);
        }

        await cancelling.Within("the callbacks have run");
        Assert.Equal(1, calls);
    }

    /// <summary>Makes two queues wait for each other, so that each has a thread.</summary>
    private static async Task<Thread[]> TwoThreadsAsync()
    {
        using var both = new Barrier(2);
        return await Task.WhenAll(ThreadAsync(), ThreadAsync()).Within("both queues run");

        Task<Thread> ThreadAsync()
        {
            var thread = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
            new SerialQueue().Post(() =>
            {
                both.SignalAndWait(Deadline.Generous);
                thread.SetResult(Thread.CurrentThread);
            });
            return thread.Task;
        }
    }
}
