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

    /// <summary>Records a run that has ended in the metrics.</summary>
    void Count(JobRunRecord run);

    /// <summary>Keeps the stack trace of a run that has failed.</summary>
    void KeepTrace(JobRunRecord run, Exception failure);

    /// <summary>Gives a hint about the job, or withdraws it if the text is null.</summary>
    void Hint(SwimHintKind kind, string? text);

    /// <summary>Logs why the job waits. Unless it is an error, the entry is dropped if the reason changes soon.</summary>
    void LogWait(string reason, bool isError);

    /// <summary>Reports that a reason for waiting no longer holds.</summary>
    void EndWait(string reason);

    /// <summary>Writes a job's last run, of this member or of another, to the shared state.</summary>
    void Share(string key, RunMark lastRun, bool isOwn);

    /// <summary>Writes a job's recent runs to the shared state.</summary>
    void Publish(string key, byte[] state);

    /// <summary>Saves the last run to the file, for the next process.</summary>
    void Save(RunMark lastRun, AppliedSchedule? schedule);
}

/// <summary>What a job knows of its started member during one step.</summary>
/// <param name="Member">The view of the member.</param>
/// <param name="Obstacle">Why the member cannot announce this job or all of its jobs to the others; null if it can.</param>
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
