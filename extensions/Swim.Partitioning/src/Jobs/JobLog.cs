using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>The log messages of jobs. Their ids are stable.</summary>
internal static partial class JobLog
{
    [LoggerMessage(1, LogLevel.Information, "The job {Job} begins at this member, one of {Count}")]
    public static partial void Begins(ILogger logger, string job, int count);

    [LoggerMessage(2, LogLevel.Information, "The job {Job} is done after {Seconds:0.###} s")]
    public static partial void Done(ILogger logger, string job, double seconds);

    [LoggerMessage(3, LogLevel.Information, "The job {Job} was cancelled: {Reason}")]
    public static partial void Cancelled(ILogger logger, string job, string reason);

    [LoggerMessage(4, LogLevel.Error, "The job {Job} failed, and runs again after the settle time")]
    public static partial void Failed(ILogger logger, Exception exception, string job);

    [LoggerMessage(5, LogLevel.Information, "The job {Job} waits: {Reason}")]
    public static partial void Waits(ILogger logger, string job, string reason);

    [LoggerMessage(6, LogLevel.Error, "The job {Job} waits: {Reason}")]
    public static partial void IsStuck(ILogger logger, string job, string reason);

    [LoggerMessage(
        7,
        LogLevel.Information,
        "The job {Job} is next due at {Time:yyyy-MM-dd HH:mm:ss zzz}, and this member will run it"
    )]
    public static partial void Due(ILogger logger, string job, DateTimeOffset time);

    [LoggerMessage(
        8,
        LogLevel.Error,
        "The job {Job} failed, and runs again at {Time:yyyy-MM-dd HH:mm:ss zzz}"
    )]
    public static partial void RunFailed(
        ILogger logger,
        Exception exception,
        string job,
        DateTimeOffset time
    );

    [LoggerMessage(
        9,
        LogLevel.Warning,
        "The others were not told that the job {Job} ran, and may repeat it. {Reason}"
    )]
    public static partial void NotShared(ILogger logger, string job, string reason);

    [LoggerMessage(10, LogLevel.Warning, "The job {Job} runs without its LastRunFile {Path}. {Reason}")]
    public static partial void FileFailed(ILogger logger, string job, string path, string reason);

    [LoggerMessage(
        11,
        LogLevel.Warning,
        "The job {Job} still runs {Seconds} s after it was cancelled, so it may run at two members. Pass its CancellationToken on, or raise SettleTime"
    )]
    public static partial void DoesNotEnd(ILogger logger, string job, double seconds);

    [LoggerMessage(
        12,
        LogLevel.Information,
        "The job {Job} begins attempt {Attempt} for {Time:yyyy-MM-dd HH:mm:ss zzz}"
    )]
    public static partial void RunBegins(ILogger logger, string job, int attempt, DateTimeOffset time);

    [LoggerMessage(13, LogLevel.Information, "The job {Job} begins a run that was asked for")]
    public static partial void RequestedRunBegins(ILogger logger, string job);

    [LoggerMessage(14, LogLevel.Error, "The run of the job {Job} that was asked for has failed")]
    public static partial void RequestedRunFailed(ILogger logger, Exception exception, string job);

    [LoggerMessage(15, LogLevel.Warning, "The job {Job} is overdue: {Reason}")]
    public static partial void Overdue(ILogger logger, string job, string reason);

    [LoggerMessage(
        16,
        LogLevel.Warning,
        "The job {Job} has failed {Count} times in a row at this member, and another takes it over"
    )]
    public static partial void HandsOver(ILogger logger, string job, int count);

    [LoggerMessage(
        39,
        LogLevel.Warning,
        "A run of the job {Job} has got no thread within {Seconds} s, so another member takes the job over. The thread pool is starved"
    )]
    public static partial void GetsNoThread(ILogger logger, string job, double seconds);

    [LoggerMessage(
        17,
        LogLevel.Warning,
        "The job {Job} continues with the members that this one reaches, {Count} in all, after MaxPartitionTime. If the others still run, it runs twice"
    )]
    public static partial void ContinuesAlone(ILogger logger, string job, int count);

    [LoggerMessage(
        30,
        LogLevel.Warning,
        "The job {Job} continues without a majority, because these members were removed or are shown to have ended: {Members}"
    )]
    public static partial void ContinuesWithoutRemoved(ILogger logger, string job, string members);

    [LoggerMessage(
        32,
        LogLevel.Information,
        "The job {Job} has moved to this member. A job stays with the holder of its lease, which need not be the oldest member"
    )]
    public static partial void NotAtOldest(ILogger logger, string job);

    [LoggerMessage(
        19,
        LogLevel.Information,
        "The job {Job} begins attempt {Attempt} for {Time:yyyy-MM-dd HH:mm:ss zzz} late. This run also stands for any earlier times that were missed"
    )]
    public static partial void CatchUpBegins(ILogger logger, string job, int attempt, DateTimeOffset time);

    [LoggerMessage(
        20,
        LogLevel.Warning,
        "The job {Job} does not repeat its run for {Time:yyyy-MM-dd HH:mm:ss zzz} now, because that may have succeeded at {Member}, which does not answer. The schedule continues, and its next run replaces that one"
    )]
    public static partial void RunInDoubt(ILogger logger, string job, DateTimeOffset time, string member);

    [LoggerMessage(21, LogLevel.Information, "This member is the leader {Leader}, with the number {Number}")]
    public static partial void Leads(ILogger logger, string leader, long number);

    [LoggerMessage(22, LogLevel.Information, "This member is no longer the leader {Leader}: {Reason}")]
    public static partial void NoLongerLeads(ILogger logger, string leader, string reason);

    [LoggerMessage(
        23,
        LogLevel.Warning,
        "A leadership of {Leader} is not disposed {Seconds} s after its end, so its work may overlap with that of the next leader. Dispose it sooner, or raise SettleTime to twice the time that the work needs to stop"
    )]
    public static partial void LeadershipOutlasts(ILogger logger, string leader, double seconds);

    [LoggerMessage(
        33,
        LogLevel.Warning,
        "The job {Job} still runs, but this member stops and cannot wait any longer. Unless this process ends now, the job may run at two members. Pass its CancellationToken on, or raise HostOptions.ShutdownTimeout"
    )]
    public static partial void OutlivesMember(ILogger logger, string job);

    [LoggerMessage(
        34,
        LogLevel.Warning,
        "A service of the job {Job} has thrown an exception when it was disposed"
    )]
    public static partial void NotDisposed(ILogger logger, Exception exception, string job);

    [LoggerMessage(
        58,
        LogLevel.Information,
        "An older instance has another class of this name, so both are treated as one job. If they are different jobs, give each its own Name"
    )]
    public static partial void HasMoved(ILogger logger);

    [LoggerMessage(
        59,
        LogLevel.Information,
        "Another application has another class under this name, so each application does its own work"
    )]
    public static partial void HasNamesake(ILogger logger);

    [LoggerMessage(
        55,
        LogLevel.Warning,
        "{Count} instances in a row have crashed or were lost while they ran the job {Job}, so its next attempt may wait for up to {Seconds:0} s. Check whether the job crashes its process, for example by using too much memory. If the processes were killed from outside, the option WaitAfterCrashes = false turns the wait off"
    )]
    public static partial void KeepsCrashing(ILogger logger, int count, string job, double seconds);

    [LoggerMessage(
        60,
        LogLevel.Error,
        "The stop of this member has cancelled the run of the job {Job} for {ScheduledAt:u}, and no other member is left to repeat it. Check what the run has left undone. With the option LastRunFile, the next start would make up for it"
    )]
    public static partial void NotRepeated(ILogger logger, string job, DateTimeOffset scheduledAt);
}
