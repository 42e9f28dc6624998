namespace Swim.Host;

/// <summary>
/// The timeouts for the steps of a member's stop, as fractions or multiples of <see cref="SwimNodeOptions.LeaveTimeout"/>. <c>MemberStop</c> has the order of
/// the steps. In a handover, the stopping member gives its data to a successor, which is a member that stays.
/// </summary>
internal readonly record struct StopTimes(TimeSpan LeaveTimeout)
{
    /// <summary>The time for an extension to finish its work, unless the extension has its own timeout.</summary>
    public TimeSpan Extension => LeaveTimeout;

    /// <summary>The time for a busy loop to announce the leave.</summary>
    public TimeSpan Announcement => LeaveTimeout;

    /// <summary>How long a handover may go without progress. Its total time is limited only by the host's shutdown timeout.</summary>
    public TimeSpan Handover => 0.9 * LeaveTimeout;

    /// <summary>
    /// How long a handover may go without progress before the member sends its newest items to silent members, without waiting for an answer.
    /// </summary>
    public TimeSpan LastOffer => Handover - Stall;

    /// <summary>The time for a successor to confirm something, before the member looks for another successor.</summary>
    public TimeSpan Stall => LeaveTimeout / 4;

    /// <summary>The time for deleting the member's row from each table of seeds.</summary>
    public TimeSpan SeedRow => LeaveTimeout;

    /// <summary>The time for all steps of a node's disposal together, except for a handover that makes progress.</summary>
    public TimeSpan Disposal => LeaveTimeout;

    /// <summary>The time for closing the log and the files, if a handover has used up the time of the disposal.</summary>
    public TimeSpan Closing => LeaveTimeout - Handover;

    /// <summary>The time for the extensions within a disposal. The other half is for the farewell on the message channels.</summary>
    public TimeSpan LastWork => LeaveTimeout / 2;

    /// <summary>The time for the running calls and the waiting messages that delay the farewell.</summary>
    public TimeSpan PendingCalls => 0.75 * LeaveTimeout;

    /// <summary>How long a stop waits for a registered handler that has no unread messages, or that reads none while the host has no shutdown timeout.</summary>
    public TimeSpan Handlers => LeaveTimeout;

    /// <summary>The time for writing the queued log entries.</summary>
    public TimeSpan Log => LeaveTimeout;

    /// <summary>The time for the extensions of a process that exits without stopping its host.</summary>
    public TimeSpan Exit => 2 * LeaveTimeout;

    /// <summary>The time for such an exit if the thread pool is starved, so that the timer of <see cref="Exit"/> does not fire.</summary>
    public TimeSpan StarvedExit => 3 * LeaveTimeout;

    /// <summary>The time to wait for silent members while no data is at stake, and for the end of a join that has begun.</summary>
    public TimeSpan AnswerTimeout(TimeSpan probeRtt) => probeRtt < Stall ? probeRtt : Stall;
}
