using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Measures how long a job or a worker has been unable to run anywhere. Most such waits end by themselves, as during a restart on a busy machine, so only a
/// long wait needs an operator.
/// </summary>
internal sealed class WaitTimer
{
    private TimeSpan? _since;

    /// <summary>Whether the present wait has lasted for <see cref="Permit.NormalWait"/>.</summary>
    public bool IsOverdue { get; private set; }

    /// <summary>When the present wait becomes overdue; null if there is no wait, or it is overdue already.</summary>
    public TimeSpan? OverdueAt => IsOverdue ? null : _since + Permit.NormalWait;

    /// <param name="isWaiting">Whether the work waits now.</param>
    /// <param name="now">The time by a clock that never jumps.</param>
    public void Update(bool isWaiting, TimeSpan now)
    {
        _since = isWaiting ? _since ?? now : null;
        IsOverdue = now - _since >= Permit.NormalWait;
    }
}
