namespace Swim.Host;

/// <summary>Advances the fake clock of a test in steps, and lets the members finish each step.</summary>
/// <param name="members">The members that use the clock.</param>
/// <param name="advance">Moves the clock, and rings the timers that become due.</param>
internal sealed class TestTime(TestClusterMembers members, Action<TimeSpan> advance)
{
    // Most steps end within so many looks. A longer wait sleeps, so that it leaves the processors to the members.
    private const int QuickLooks = 200;

    // Heartbeats and the renewals of leases have periods of a second.
    private static readonly TimeSpan LongestStep = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ShortStep = TimeSpan.FromMilliseconds(62.5);
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(2);

    private long _slowTicks;

    public PendingWork Pending { get; } = new();

    /// <summary>A member takes a timer that is later than its <c>ProbeRtt</c> for a sign that its process runs late (R14.4).</summary>
    public TimeSpan Step =>
        members
            .Nodes.Select(node => node.Options.Config.ProbeRtt)
            .Append(Volatile.Read(ref _slowTicks) > 0 ? ShortStep : LongestStep)
            .Min();

    private bool IsIdle => Pending.IsDone && members.Nodes.All(node => node.TestControls!.IsIdle);

    /// <inheritdoc cref="ITestHost.SlowClock"/>
    public void Slow() => Volatile.Write(ref _slowTicks, SlowTime.Ticks);

    /// <exception cref="InvalidOperationException">A member has another clock.</exception>
    public async Task PassAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        await SettleAsync(cancellationToken).ConfigureAwait(false);

        for (var rest = time; rest > TimeSpan.Zero; )
        {
            var step = TimeSpan.FromTicks(Math.Min(rest.Ticks, Step.Ticks));
            Advance(step);
            rest -= step;
            await SettleAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private void Advance(TimeSpan step)
    {
        var clocks = members.Nodes.Select(node => node.Options.TimeProvider).Distinct().ToList();
        var before = clocks.ConvertAll(clock => clock.GetTimestamp());
        Interlocked.Add(ref _slowTicks, -step.Ticks);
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
    }

    /// <summary>It needs two idle looks in a row, because work can pass to a thread that one look has already seen.</summary>
    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        for (var (looks, idleLooks) = (0, 0); idleLooks < 2; looks++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            idleLooks = IsIdle ? idleLooks + 1 : 0;

            if (idleLooks == 0 && looks >= QuickLooks)
            {
                await Task.Delay(1, cancellationToken).ConfigureAwait(false);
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
