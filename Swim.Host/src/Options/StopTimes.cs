namespace Swim.Host;

/// <summary>Names each wait of a stop as a share of <see cref="SwimNodeOptions.LeaveTimeout"/>. <c>MemberStop</c> has their order.</summary>
internal readonly record struct StopTimes(TimeSpan LeaveTimeout)
{
    /// <summary>For an extension to finish its work, unless it has its own limit.</summary>
    public TimeSpan Extension => LeaveTimeout;

    /// <summary>For the round that serves members of earlier releases, which delays the leave. Only a transfer that advances takes longer.</summary>
    public TimeSpan RoundBeforeLeave => LeaveTimeout / 2;

    /// <summary>For a busy loop to announce the leave, once it has been told to hurry.</summary>
    public TimeSpan Announcement => LeaveTimeout / 2;

    /// <summary>For a handover to make any progress. Its whole time has no limit but the host's.</summary>
    public TimeSpan Handover => 0.9 * LeaveTimeout;

    /// <summary>For that progress, before the member sends its newest items to silent members without waiting for an answer.</summary>
    public TimeSpan LastOffer => Handover - Stall;

    /// <summary>For a successor to confirm something, before the member looks for another.</summary>
    public TimeSpan Stall => LeaveTimeout / 4;

    /// <summary>For the row in each table of seeds to be removed.</summary>
    public TimeSpan SeedRow => LeaveTimeout;

    /// <summary>For all steps of a node's disposal together, except for a handover that advances.</summary>
    public TimeSpan Disposal => LeaveTimeout;

    /// <summary>For the log and the files, after a handover has taken the rest of a disposal.</summary>
    public TimeSpan Closing => LeaveTimeout - Handover;

    /// <summary>For the extensions within a disposal. The other half is for the farewell.</summary>
    public TimeSpan LastWork => LeaveTimeout / 2;

    /// <summary>For the calls and the waiting messages that hold up the farewell.</summary>
    public TimeSpan PendingCalls => 0.75 * LeaveTimeout;

    /// <summary>For the registered handlers to read the messages that have arrived.</summary>
    public TimeSpan Handlers => LeaveTimeout;

    /// <summary>For the log to be written.</summary>
    public TimeSpan Log => LeaveTimeout;

    /// <summary>For the extensions of a process that exits without stopping its host.</summary>
    public TimeSpan Exit => 2 * LeaveTimeout;

    /// <summary>For that exit if the thread pool is starved, so that the timer of <see cref="Exit"/> does not ring.</summary>
    public TimeSpan StarvedExit => 3 * LeaveTimeout;

    /// <summary>For silent members while no data is at stake, and for the end of a join that has begun.</summary>
    public TimeSpan AnswerTimeout(TimeSpan probeRtt) => probeRtt < Stall ? probeRtt : Stall;
}
