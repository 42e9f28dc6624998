using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.16: applies a backoff to work that crashes its process. A process cannot report its own crash, so the holder opens a <see cref="CrashRecord"/> before
/// the work, and closes the record afterwards. A successor that finds the record open counts a crash.
/// </summary>
/// <param name="effects">The effects of the extension under whose lock the guard is used.</param>
/// <param name="warn">Gets the count and the wait, from the second crash on.</param>
internal sealed class CrashGuard(
    IExtensionEffects effects,
    Lease lease,
    bool isScheduled,
    Action<int, TimeSpan> warn
)
{
    private const long LongRun = TimeSpan.TicksPerMinute;

    // How long a holder that is a quorum by itself waits for another voter to get a copy of the open record.
    private const long CopyTimeout = TimeSpan.TicksPerSecond;

    // The limit of the crash count, because the count comes from other members and must not overflow.
    private const int MaxCount = 1_000_000;

    private readonly CrashWaits _waits = new(lease.Settings, isScheduled);
    private readonly DelayedAttempts _attempts = DelayedAttempts.Of(effects.Member);
    private long? _number;
    private int _count;
    private Stage _stage;
    private AwakeTime _since;
    private AwakeTime _retryAt;

    private enum Stage
    {
        Closed,

        /// <summary>The open record is on its way to the voters.</summary>
        Opening,
        Working,

        /// <summary>The work continues with a closed record, because other work is the likelier cause of a crash.</summary>
        Exempt,
    }

    public LeaseId LeaseId => lease.Settings.Id;

    public bool IsOpening => _stage == Stage.Opening;

    private AwakeTime Now => effects.AwakeNow;

    /// <summary>Takes the record over as the holder with this number. Returns how long the work must still wait, or null.</summary>
    public TimeSpan? WaitAs(long number)
    {
        OnHolding(number);
        return Until(_retryAt);
    }

    /// <summary>Opens the record, and returns whether the work may begin. After false, the caller asks again when the lease changes.</summary>
    public bool TryOpen(long number)
    {
        OnHolding(number);

        if (_stage == Stage.Closed)
        {
            if (_count >= CrashWaits.FirstDelayedCount)
            {
                _attempts.Announce(_count);
            }

            (_since, _retryAt) = (Now, Now);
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
    public void Close(bool hasSucceeded = false)
    {
        if (_stage != Stage.Closed)
        {
            _count = hasSucceeded ? 0 : _count;
            Enter(Stage.Closed);
        }
    }

    /// <summary>Resets the count after a long run. Returns how long until the next step, or null.</summary>
    public TimeSpan? Step()
    {
        if (_stage == Stage.Closed || _count == 0)
        {
            return null;
        }

        if (IsOpening)
        {
            return Until(_since + CopyTimeout);
        }

        if (Now - _since >= LongRun)
        {
            _count = 0;
            Enter(Stage.Working);
            return null;
        }

        // Work that has only just begun may itself be about to crash, so it cannot become exempt yet.
        var untilSettled = Until(_since + Math.Min(_waits.Unit.Ticks, LongRun));

        if (untilSettled is null && _stage == Stage.Working)
        {
            _attempts.Add(this);
        }

        return untilSettled ?? Until(_since + LongRun);
    }

    /// <summary>
    /// Exempts this work from the next crash if other work with at least as many crashes is about to begin here. Any thread may call the method.
    /// </summary>
    public void OnDelayedAttempt(int crashes) =>
        effects.Post(() =>
        {
            if (_stage == Stage.Working && _count > 0 && _count <= crashes)
            {
                Enter(Stage.Exempt);
            }
        });

    private void OnHolding(long number)
    {
        if (number == _number)
        {
            return;
        }

        Close();
        var progress = lease.Progress;
        var found = progress?.Crashes ?? CrashRecord.None;
        var hasCrashed = found.IsOpen && progress!.Number < number;
        _number = number;
        _count = Math.Clamp(found.Count, 0, MaxCount) + (hasCrashed ? 1 : 0);

        // The remaining wait is limited to the whole wait, because RetryAt comes from another member's clock.
        var whole = _waits.After(_count);
        var left = hasCrashed ? whole - lease.ExpiryWait : found.RetryAt - effects.Now.TimeOfDay;
        var wait = TimeSpan.FromTicks(Math.Clamp(left?.Ticks ?? 0, 0, whole.Ticks));
        _retryAt = Now + wait.Ticks;

        if (hasCrashed && _count >= CrashWaits.FirstDelayedCount)
        {
            lease.Report(number, new CrashRecord(_count, IsOpen: false, effects.Now.TimeOfDay + wait));
            warn(_count, wait);
        }
    }

    private void Enter(Stage stage)
    {
        _stage = stage;
        _attempts.Remove(this);
        lease.Report(_number!.Value, new CrashRecord(_count, stage is Stage.Opening or Stage.Working));
    }

    private TimeSpan? Until(AwakeTime time) => Now < time ? TimeSpan.FromTicks(time - Now) : null;
}
