using Swim.Host;

namespace Swim.Partitioning;

/// <summary>All the effects that the logic of a job needs.</summary>
internal interface IJobEffects
{
    /// <summary>Whether the record of a run, which all members read, must not have the message of its exception.</summary>
    bool HidesErrors { get; }

    /// <summary>Counts the crashes during the runs; null if the job has no lease.</summary>
    CrashGuard? Crashes { get; }

    /// <summary>Begins a run, whose end comes back in <see cref="JobTurns.Ended"/>.</summary>
    void Begin(JobRun run);

    void Cancel();

    /// <summary>A run has ended.</summary>
    void Count(JobRunRecord run);

    /// <summary>Keeps the stack trace of a run that has failed.</summary>
    void KeepTrace(JobRunRecord run, Exception failure);

    /// <summary>Gives a hint about the job, or withdraws it if the text is null.</summary>
    void Hint(SwimHintKind kind, string? text);

    /// <summary>Logs why the job waits. Without a warning, that is left out if the reason soon changes.</summary>
    void LogWait(string reason, bool isWarning);

    /// <summary>That reason no longer holds.</summary>
    void EndWait(string reason);

    /// <summary>Tells all members of a run, of this member or of another. It replaces no value of the application.</summary>
    void Share(string key, RunMark lastRun, bool isOwn);

    /// <summary>Sets a key, unless it has a value that must not be replaced. A run may have set the key since this step has looked at it.</summary>
    void Publish(string key, byte[] state, Func<ReadOnlyMemory<byte>, bool> mayReplace);

    /// <summary>Keeps a run for the next process.</summary>
    void Save(RunMark lastRun, AppliedSchedule? schedule);
}

/// <summary>What a job knows of its member, which has started, at one moment.</summary>
/// <param name="Member">The view of the member.</param>
/// <param name="Obstacle">Why it cannot tell the others all of its jobs, or this one; null if it can.</param>
/// <param name="Elapsed">The time by a clock that never jumps.</param>
/// <param name="Now">The time of day.</param>
internal readonly record struct JobView(
    MemberView Member,
    string? Obstacle,
    TimeSpan Elapsed,
    DateTimeOffset Now
)
{
    /// <summary>For how long nothing has happened to the job.</summary>
    public TimeSpan Calm { get; init; }

    public SwimSnapshot<NodeIdentity> Snapshot => Member.Snapshot!;
}
