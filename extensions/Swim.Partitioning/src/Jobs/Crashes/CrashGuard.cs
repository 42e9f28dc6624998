using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.16: applies a backoff to work that crashes its process. A process cannot report its own crash, so the holder opens a <see cref="CrashRecord"/> before
/// the work, and closes the record afterwards. A successor that finds the record open counts a crash.
/// </summary>
/// <param name="effects">The effects of the extension under whose lock the guard is used.</param>
/// <param name="warn">Gets the count and the longest wait, from the second crash on.</param>
internal sealed class CrashGuard(
    IExtensionEffects effects,
    Lease lease,
    CrashWaits waits,
    Action<int, TimeSpan> warn
)
{
    // Kubernetes forgets the crashes of a container after ten minutes. The margin includes work that crashes at a timeout of ten minutes.
    private const long LongRun = 630 * TimeSpan.TicksPerSecond;

    // How long a holder that is a quorum by itself waits for another voter to get a copy of the open record.
    private const long CopyTimeout = TimeSpan.TicksPerSecond;

    private readonly DelayedAttempts _attempts = DelayedAttempts.Of(effects.Member);
    private long? _number;
    private CrashStreak _streak = CrashStreak.None;
    private Stage _stage;
    private AwakeTime _since;
    private bool _isExempt;

    // The time from which the wait after the last crash counts; null once the next attempt has begun.
    private AwakeTime? _crashedAt;

    // How long the attempt before the last crash has run.
    private TimeSpan _ranFor;

    private enum Stage
    {
        Closed,

        /// <summary>The open record is on its way to the voters.</summary>
        Opening,
        Working,
    }

    public LeaseId LeaseId => lease.Settings.Id;

    public bool IsOpening => _stage == Stage.Opening;

    private AwakeTime Now => effects.AwakeNow;

    /// <summary>Takes the record over as the holder with this number. If that counts a crash, the holder makes a report, which replaces its predecessor's.</summary>
    public void OnHolding(long number)
    {
        if (number != _number)
        {
            Close();
            _number = number;
            ReadRecord(number);
        }

        UncountReturned();
    }

    /// <summary>Returns how long the work must still wait, or null. The caller asks again when the lease changes, because a new instance can end the wait.</summary>
    public TimeSpan? RemainingWait()
    {
        var wait =
            !_streak.IsReplacedAmong(lease.Supporters) ? waits.Longest(_streak.Count)
            : _isExempt ? TimeSpan.Zero
            : waits.Shortest(_streak.Count, _ranFor);
        return Until(_crashedAt + wait.Ticks);
    }

    /// <summary>Opens the record, and returns whether the work may begin. After false, the caller asks again when the lease changes.</summary>
    public bool TryOpen()
    {
        if (_stage == Stage.Closed)
        {
            if (waits.Shortest(_streak.Count) > TimeSpan.Zero && !_isExempt)
            {
                _attempts.Announce(_streak.Count);
            }

            (_since, _crashedAt, _isExempt) = (Now, null, false);
            Enter(Stage.Opening);
        }

        if (IsOpening && lease.IsReported && (!lease.AwaitsCopy || Now - _since >= CopyTimeout))
        {
            (_stage, _since) = (Stage.Working, Now);
        }

        return !IsOpening;
    }

    /// <summary>
    /// Closes the record, because the work has ended or is being cancelled. Must be called before the lease's release, which carries the record.
    /// </summary>
    /// <param name="hasFinished">
    /// Whether a run has reached its end, with any outcome, which resets the count. A run without its external lock has not, because the holder that has crashed
    /// may still own that lock.
    /// </param>
    public void Close(bool hasFinished = false)
    {
        if (_stage != Stage.Closed)
        {
            (_streak, _isExempt) = (hasFinished ? CrashStreak.None : _streak, false);
            Enter(Stage.Closed);
        }
    }

    /// <summary>Lowers the count if a lost holder has returned, and resets it after a long run. Returns how long until the next step, or null.</summary>
    public TimeSpan? Step()
    {
        UncountReturned();

        if (_stage == Stage.Closed || _streak.Count == 0)
        {
            return null;
        }

        if (IsOpening)
        {
            return Until(_since + CopyTimeout);
        }

        AwakeTime? resetAt = waits.IsScheduled ? null : _since + LongRun;

        if (Now >= resetAt)
        {
            (_streak, _isExempt) = (CrashStreak.None, false);
            Enter(Stage.Working);
            return null;
        }

        // Work that has only just begun may itself be about to crash, so it cannot become exempt yet.
        var untilSettled = Until(_since + Math.Min(waits.Unit.Ticks, LongRun));

        if (untilSettled is null && waits.Shortest(_streak.Count + 1) > TimeSpan.Zero)
        {
            _attempts.Add(this);
        }

        return untilSettled ?? Until(resetAt);
    }

    /// <summary>
    /// Exempts this work from the wait after the next crash if other work with at least as many crashes is about to begin here. Any thread may call the method.
    /// </summary>
    public void OnDelayedAttempt(int crashes) =>
        effects.Post(() =>
        {
            if (_stage == Stage.Working && !_isExempt && _streak.Count > 0 && _streak.Count <= crashes)
            {
                _isExempt = true;
                Report();
            }
        });

    private void ReadRecord(long number)
    {
        var progress = lease.Progress;
        var found = progress?.Crashes ?? CrashRecord.None;
        var hasCrashed = found.IsOpen && progress!.Number < number;
        (_streak, _isExempt, _crashedAt, _ranFor) = (CrashStreak.None, found.IsExempt, null, default);

        if (hasCrashed)
        {
            var lost = waits.IsScheduled ? progress!.Run?.Member : lease.LostHolder;
            _streak = CrashStreak.Of(found, CountSurvivors(progress!.Number)).WithCrashOf(lost);
            _crashedAt = Now + -lease.ExpiryWait.Ticks;

            // The time is never negative, although OpenedAt comes from another member's clock.
            var ranFor = effects.Now.TimeOfDay - lease.ExpiryWait - found.OpenedAt;
            _ranFor = ranFor > TimeSpan.Zero ? ranFor.Value : default;
            Report();

            if (_streak.Count >= CrashWaits.FirstDelayedCount && !_isExempt)
            {
                warn(_streak.Count, UntilLatestRetry() ?? TimeSpan.Zero);
            }
        }
        else if (found.Count > 0)
        {
            _streak = CrashStreak.Of(found, CountSurvivors(progress!.Number));

            // The remaining wait is limited to the whole wait, because RetryAt comes from another member's clock.
            var whole = waits.Longest(_streak.Count).Ticks;
            var left = (found.RetryAt - effects.Now.TimeOfDay)?.Ticks ?? 0;
            _crashedAt = Now + (Math.Clamp(left, 0, whole) - whole);
        }
    }

    /// <summary>
    /// Counts the instances that have survived a holder. Those that have started recently and during its tenure are left out, because a deployment may start
    /// the replacements first. A lease number is the time of its claim in milliseconds, and a generation is a start time in microseconds.
    /// </summary>
    private int CountSurvivors(long lastNumber)
    {
        var longAgo = effects.Now.TimeOfDay.AddTicks(-LongRun).ToUnixTimeMilliseconds();
        var latestStart = Math.Max(lastNumber, longAgo);
        return lease.Staying.Count(one =>
            one != lease.LostHolder && (long)(one.Generation / 1000) <= latestStart
        );
    }

    /// <summary>A holder that answers again was only cut off or paused, so it has not crashed.</summary>
    private void UncountReturned()
    {
        if (
            _streak.Count > 0
            && lease.Status.Number == _number
            && _streak.WithoutCrashesOf(lease.Supporters) is var corrected
            && corrected != _streak
        )
        {
            _streak = corrected;
            Report();
        }
    }

    private void Enter(Stage stage)
    {
        _stage = stage;
        _attempts.Remove(this);
        Report();
    }

    private void Report() =>
        lease.Report(
            _number!.Value,
            _streak.ToRecord(isOpen: _stage != Stage.Closed) with
            {
                RetryAt = effects.Now.TimeOfDay + UntilLatestRetry(),
                IsExempt = _isExempt,
                OpenedAt =
                    _stage != Stage.Closed && _streak.Count > 0
                        ? effects.Now.TimeOfDay.AddTicks(_since - Now)
                        : null,
            }
        );

    private TimeSpan? UntilLatestRetry() => Until(_crashedAt + waits.Longest(_streak.Count).Ticks);

    private TimeSpan? Until(AwakeTime? time) =>
        time is { } end && Now < end ? TimeSpan.FromTicks(end - Now) : null;
}
