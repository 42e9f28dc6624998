namespace Swim.Partitioning;

/// <summary>
/// Keeps a member from beginning a job when all other members have fallen silent at once. In a network blackout the roll call (R14.7) leaves every member alone
/// within seconds, and each would consider itself the oldest. The wait is limited, because a real last survivor sees the same.
/// </summary>
internal sealed class BlackoutGuard
{
    /// <summary>How long a member waits before it acts as the last survivor.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromMinutes(2);

    // The shorter wait after refused connections, which most likely mean that the processes have ended, although a rejecting firewall looks the same.
    private static readonly TimeSpan WaitAfterRefusal = TimeSpan.FromSeconds(30);

    private TimeSpan? _aloneSince;

    /// <summary>Whether no job may begin at this member.</summary>
    public bool Blocks { get; private set; }

    /// <summary>Updates <see cref="Blocks"/>. Returns true if the guard was blocking and another member has just come back.</summary>
    /// <param name="isAlone">Whether the member sees no other, and only silence says that an older one is gone.</param>
    /// <param name="areOthersGone">Whether machines of the others have refused connections.</param>
    /// <param name="elapsed">The time by a clock that never jumps.</param>
    public bool Update(bool isAlone, bool areOthersGone, TimeSpan elapsed)
    {
        var hasCompanyAgain = Blocks && !isAlone;
        _aloneSince = isAlone ? _aloneSince ?? elapsed : null;
        Blocks = elapsed - _aloneSince < (areOthersGone ? WaitAfterRefusal : Wait);
        return hasCompanyAgain;
    }
}
