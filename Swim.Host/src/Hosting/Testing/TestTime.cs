using System.Diagnostics.CodeAnalysis;

namespace Swim.Host;

/// <summary>Advances the fake clock of a test in steps, and lets the members finish each step.</summary>
/// <param name="members">The members that use the clock.</param>
/// <param name="advance">Moves the clock, and rings the timers that become due.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore never makes a wait handle.")]
internal sealed class TestTime(TestClusterMembers members, Action<TimeSpan> advance)
{
    // The number of idle checks that are made without sleeping, which is enough for most steps. A longer wait sleeps, to leave the processors to the members.
    private const int QuickLooks = 200;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(1);

    // The longest step of the clock. Heartbeats and the renewals of leases have intervals of a second.
    private static readonly TimeSpan LongestStep = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ShortStep = TimeSpan.FromMilliseconds(62.5);
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(2);

    // The real time that a task gets to end before the clock moves. A request may need this long for its first compilation.
    private static readonly TimeSpan TaskTimeout = TimeSpan.FromSeconds(2);

    // The real time that a task gets after the fake time has reached its limit. Only a test that is about to fail waits so long, so this allows for a busy
    // machine.
    private static readonly TimeSpan FinalTimeout = TimeSpan.FromSeconds(5);

    // A clock that gains this much within one step makes timers due faster than the members can serve them.
    private static readonly TimeSpan MaxDrift = TimeSpan.FromMinutes(10);

    // Calls that wait for different tasks take turns, because a step must not begin before the members have finished the last one.
    private readonly SemaphoreSlim _turn = new(1);
    private long _passedTicks;
    private long _slowTicks;

    public PendingWork Pending { get; } = new();

    /// <summary>
    /// The length of the next step. It is at most <c>ProbeRtt</c>, because a member takes a timer that is later than that for a sign of a slow process
    /// (R14.4).
    /// </summary>
    public TimeSpan Step =>
        members
            .Nodes.Select(node => node.Options.Config.ProbeRtt)
            .Append(Volatile.Read(ref _slowTicks) > 0 ? ShortStep : LongestStep)
            .Concat(MayProbeFail ? members.Nodes.Select(TimeUntilTimer) : [])
            .Min();

    /// <summary>
    /// Whether any member gets no answer from a peer, so that a probe may fail. Each step then ends at the next timer, because the Nack of a helper must come
    /// before the prober gives up (R14.12). At other times, such short steps would only cost real time.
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

    /// <summary>
    /// Advances the clock only while the task needs it, because needless steps would change what the test sees, as by ending the window of a rate limit.
    /// </summary>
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
            // Only a wait that is still open after the members have become idle needs the clock to move.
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

    /// <summary>Advances the clock by one step of at most the given time, and returns the length of the step.</summary>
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

    /// <summary>Returns the time until a node's next timer, rounded up, because timers count whole milliseconds.</summary>
    private static TimeSpan TimeUntilTimer(SwimNode node) =>
        TimeSpan.FromMilliseconds(
            Math.Clamp(Math.Ceiling(node.TestControls.SleepTime.TotalMilliseconds), 1, int.MaxValue)
        );

    /// <summary>Throws if the clock advances quickly by itself. A second reading tells such a clock from a clock that the test has moved meanwhile.</summary>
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

    /// <summary>
    /// Waits until the members are idle in two checks in a row. One check is not enough, because work can pass to a thread that the check has already seen.
    /// </summary>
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

        members.CatchUp();
    }
}
