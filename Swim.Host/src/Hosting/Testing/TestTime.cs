using System.Diagnostics.CodeAnalysis;

namespace Swim.Host;

/// <summary>Advances the fake clock of a test in steps, and lets the members finish each step.</summary>
/// <param name="members">The members that use the clock.</param>
/// <param name="advance">Moves the clock, and rings the timers that become due.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore never makes a wait handle.")]
internal sealed class TestTime(TestClusterMembers members, Action<TimeSpan> advance)
{
    // Most steps end within so many looks. A longer wait sleeps, so that it leaves the processors to the members.
    private const int QuickLooks = 200;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(1);

    // Heartbeats and the renewals of leases have periods of a second.
    private static readonly TimeSpan LongestStep = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ShortStep = TimeSpan.FromMilliseconds(62.5);
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(2);

    // A request may need this much real time for its first compilation, and a fake minute would pass meanwhile.
    private static readonly TimeSpan TaskTimeout = TimeSpan.FromSeconds(2);

    // Only a test that is about to fail waits this long, so it can allow for a very busy machine.
    private static readonly TimeSpan FinalTimeout = TimeSpan.FromSeconds(5);

    // A clock that gains this much within one step makes timers due faster than the members can serve them.
    private static readonly TimeSpan MaxDrift = TimeSpan.FromMinutes(10);

    // Calls that wait for different tasks take turns, because a step must not begin before the members have finished the last one.
    private readonly SemaphoreSlim _turn = new(1);
    private long _passedTicks;
    private long _slowTicks;

    public PendingWork Pending { get; } = new();

    /// <summary>A member takes a timer that is later than its <c>ProbeRtt</c> for a sign that its process runs late (R14.4).</summary>
    public TimeSpan Step =>
        members
            .Nodes.Select(node => node.Options.Config.ProbeRtt)
            .Append(Volatile.Read(ref _slowTicks) > 0 ? ShortStep : LongestStep)
            .Concat(MayProbeFail ? members.Nodes.Select(TimeUntilTimer) : [])
            .Min();

    /// <summary>
    /// A failing probe needs the timers of several members in their order, because the Nack of a helper must come before the prober gives up
    /// (R14.12). So each step then ends at the next timer. Otherwise that would only cost real time.
    /// </summary>
    private bool MayProbeFail =>
        members.Nodes.Any(node =>
            node.Members.Any(other => node.TestControls.GetsNoAnswerFrom(other.Identity.EndPoint))
        );

    private bool IsIdle =>
        members.Traffic.HasArrived() && Pending.IsDone && members.Nodes.All(node => node.TestControls.IsIdle);

    /// <inheritdoc cref="ITestHost.SlowClock"/>
    public void Slow() => Volatile.Write(ref _slowTicks, SlowTime.Ticks);

    /// <exception cref="InvalidOperationException">A member has another clock, or the clock advances too fast by itself.</exception>
    public Task PassAsync(TimeSpan time, CancellationToken cancellationToken) =>
        members.Waits.WhileAdvancingAsync(() => StepAsync(time, cancellationToken));

    /// <summary>Lets time pass until the task has ended or the limit is reached.</summary>
    /// <inheritdoc cref="PassAsync"/>
    public Task PassUntilAsync(Task task, TimeSpan limit, CancellationToken cancellationToken) =>
        members.Waits.WhileAdvancingAsync(() => StepUntilAsync(task, limit, cancellationToken));

    private async Task StepAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        await SettleAsync(cancellationToken).ConfigureAwait(false);

        for (var rest = time; rest > TimeSpan.Zero; )
        {
            rest -= Advance(rest);
            await SettleAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Needless steps would change what the test sees, for example by ending the window of a rate limit.</summary>
    private async Task StepUntilAsync(Task task, TimeSpan limit, CancellationToken cancellationToken)
    {
        var waitingSince = TimeProvider.System.GetTimestamp();
        var passedBefore = Volatile.Read(ref _passedTicks);

        for (var isOver = false; !task.IsCompleted && !isOver; )
        {
            await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);

            try
            {
                isOver = !await TryContinueAsync().ConfigureAwait(false);
            }
            finally
            {
                _turn.Release();
            }
        }

        async Task<bool> TryContinueAsync()
        {
            // Only a wait that outlasts the work of the members needs time.
            var waits = members.Waits.Open.FindAll(wait => wait.IsBrief || wait.Task == task);
            await SettleAsync(cancellationToken).ConfigureAwait(false);
            var needsTime = waits.Exists(wait => !wait.Task.IsCompleted);
            var rest = limit - TimeSpan.FromTicks(Volatile.Read(ref _passedTicks) - passedBefore);
            var timeout = rest > TimeSpan.Zero ? TaskTimeout : FinalTimeout;

            if (
                task.IsCompleted || (!needsTime && TimeProvider.System.GetElapsedTime(waitingSince) < timeout)
            )
            {
                await task.WaitAsync(LookPeriod, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return true;
            }

            if (rest <= TimeSpan.Zero)
            {
                return false;
            }

            var step = Advance(rest);

            if (step == rest || needsTime)
            {
                waitingSince = TimeProvider.System.GetTimestamp();
            }

            return true;
        }
    }

    /// <summary>Takes one step of at most that time, and returns its length.</summary>
    private TimeSpan Advance(TimeSpan most)
    {
        var step = TimeSpan.FromTicks(Math.Min(most.Ticks, Step.Ticks));
        var clocks = members.Nodes.Select(node => node.Options.TimeProvider).Distinct().ToList();
        var before = clocks.ConvertAll(clock => clock.GetTimestamp());
        Interlocked.Add(ref _slowTicks, -step.Ticks);
        Interlocked.Add(ref _passedTicks, step.Ticks);
        advance(step);

        if (
            clocks
                .Where((clock, at) => clock == TimeProvider.System || clock.GetTimestamp() == before[at])
                .Any()
        )
        {
            throw new InvalidOperationException(
                "A host of this test cluster does not use the clock that the cluster advances. Register that clock in each host: services.AddSingleton<TimeProvider>(clock)."
            );
        }

        return step;
    }

    /// <summary>A timer counts whole milliseconds.</summary>
    private static TimeSpan TimeUntilTimer(SwimNode node) =>
        TimeSpan.FromMilliseconds(
            Math.Clamp(Math.Ceiling(node.TestControls.SleepTime.TotalMilliseconds), 1, int.MaxValue)
        );

    /// <summary>A second reading tells such a clock from one that the test has moved meanwhile.</summary>
    private static void ThrowIfRunaway(TimeProvider clock, DateTimeOffset began)
    {
        var now = clock.GetUtcNow();

        if (now - began > MaxDrift && clock.GetUtcNow() > now)
        {
            throw new InvalidOperationException(
                "The TimeProvider of the test hosts advances at each reading, and so fast that their members never finish a step. Leave AutoAdvanceAmount of the FakeTimeProvider at zero, and let time pass with AdvanceAsync."
            );
        }
    }

    /// <summary>It needs two idle looks in a row, because work can pass to a thread that one look has already seen.</summary>
    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset? began = null;

        for (var (looks, idleLooks) = (1, 0); idleLooks < 2; looks++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            idleLooks = IsIdle ? idleLooks + 1 : 0;

            // The clock is read rarely, because each reading may move it.
            if (looks % QuickLooks == 0 && members.Nodes.FirstOrDefault()?.Options.TimeProvider is { } clock)
            {
                ThrowIfRunaway(clock, began ??= clock.GetUtcNow());
            }

            if (idleLooks == 0 && looks >= QuickLooks)
            {
                await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
            }
            else if (idleLooks == 0)
            {
                // The members' work may be queued behind this one, in the thread pool or at this processor.
                Thread.Yield();
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }
        }
    }
}
