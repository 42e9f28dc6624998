using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>A schedule, and since when it applies. Earlier scheduled times do not count as missed.</summary>
/// <param name="Text">The schedule with its time zone.</param>
/// <param name="Since">When it replaced another, or when a run was last cancelled on request; null if neither is known.</param>
internal sealed record AppliedSchedule(string Text, DateTimeOffset? Since)
{
    /// <summary>Reads the line of a last-run file: <c>schedule TIME TEXT</c>, with a dash for no time.</summary>
    public static AppliedSchedule? Parse(string? line) =>
        line?.Trim().Split(' ', 3) is ["schedule", var since, var text]
            ? new AppliedSchedule(text, RunMark.Parse($"since {since}")?.Time)
            : null;

    public override string ToString() =>
        $"schedule {(Since is { } time ? $"{time.UtcDateTime:O}" : "-")} {Text}";
}

/// <summary>The schedule and the recent runs of a job, which all members share in a state.</summary>
/// <param name="Schedule">The schedule of the member that has written it.</param>
/// <param name="Runs">The recent runs, the latest last.</param>
internal sealed record JobState(AppliedSchedule? Schedule, JobRunRecord[] Runs)
{
    public static string KeyOf(string job) => JobStates.KeyOf("run", job);

    public static ReadOnlyMemory<byte> BytesIn(SwimSnapshot<NodeIdentity> snapshot, string job) =>
        JobStates.Read(snapshot, "run", job);

    /// <summary>The states of all jobs and leaders that have their own key.</summary>
    public static IEnumerable<SharedItem<NodeIdentity>> AllIn(SwimSnapshot<NodeIdentity> snapshot)
    {
        var prefix = JobStates.PrefixOf("run");
        return snapshot.AllStates.Where(state => state.Key.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Returns null for a state that is missing or unreadable.</summary>
    public static JobState? Read(ReadOnlySpan<byte> bytes) =>
        LeaseJson.Read(bytes, JobJson.Default.JobState) is { } state && !state.Runs.Contains(null)
            ? state
            : null;
}

/// <summary>
/// The recent runs of a job at all members. Each member merges its own runs into the shared state, so a write that replaces another loses no run for long.
/// </summary>
internal sealed class RunHistory(IJobEffects effects)
{
    public const int MaxRuns = 10;

    // The least time between two writes of the state, because each write reaches all members and a job may run every second.
    private static readonly TimeSpan WriteInterval = TimeSpan.FromSeconds(2);

    private ReadOnlyMemory<byte> _seen;
    private List<JobRunRecord> _runs = [];
    private TimeSpan _writeAt;
    private bool _hasNews;

    /// <summary>The schedule in the state, or the one that this member has set.</summary>
    public AppliedSchedule? Schedule { get; private set; }

    /// <summary>The recent runs at all members, the latest last.</summary>
    public IReadOnlyList<JobRunRecord> Runs => _runs;

    public void Read(SwimSnapshot<NodeIdentity> snapshot, string keyName)
    {
        var bytes = JobState.BytesIn(snapshot, keyName);

        if (bytes.Span.SequenceEqual(_seen.Span))
        {
            return;
        }

        _seen = bytes;
        var state = JobState.Read(bytes.Span);
        Schedule = _hasNews ? Schedule : state?.Schedule ?? Schedule;
        Merge(state?.Runs ?? []);

        // Write again if a run of this member is missing, because a successor's write may have replaced this member's write.
        _hasNews |= _runs.Exists(run => run.Member == snapshot.Identity && state?.Runs.Contains(run) != true);
    }

    public void Set(AppliedSchedule schedule)
    {
        _hasNews |= schedule != Schedule;
        Schedule = schedule;
    }

    /// <summary>Adds a run of this member that has begun or ended.</summary>
    public void Add(JobRunRecord own)
    {
        // Whoever has requested a run gets its outcome now, so the state must not go on calling it running. Only a run whose start was written
        // skips the wait, which allows at most two writes in an interval.
        if (own is { Run.IsRequested: true, Outcome: not JobOutcome.Running } && !_hasNews)
        {
            _writeAt = TimeSpan.Zero;
        }

        Merge([own]);
        _hasNews = true;
    }

    /// <summary>Writes the state if it has changed. Returns the time until the write is allowed, if the write must wait.</summary>
    public TimeSpan? Write(string keyName, TimeSpan elapsed, bool isLast)
    {
        if (_hasNews && (isLast || elapsed >= _writeAt))
        {
            _hasNews = false;
            _writeAt = elapsed + WriteInterval;
            var state = new JobState(Schedule, [.. _runs]);
            effects.Publish(
                JobState.KeyOf(keyName),
                JsonSerializer.SerializeToUtf8Bytes(state, JobJson.Default.JobState)
            );
        }

        return _hasNews ? _writeAt - elapsed : null;
    }

    private void Merge(JobRunRecord[] runs)
    {
        _runs =
        [
            .. _runs
                .Concat(runs)
                .GroupBy(run => (run.Member, run.StartedAt))
                .Select(same => same.MaxBy(run => run.Duration is not null)!)
                .OrderBy(run => (run.Run.HolderNumber, run.StartedAt))
                .TakeLast(MaxRuns),
        ];

        // An unfinished run gets the outcome Unknown once a later run has begun.
        for (var index = 0; index < _runs.Count - 1; index++)
        {
            var run = _runs[index];
            _runs[index] =
                run.Outcome == JobOutcome.Running ? run with { Outcome = JobOutcome.Unknown } : run;
        }
    }
}

/// <summary>Asks a member about a job.</summary>
/// <param name="Name">The name of the job.</param>
/// <param name="Kind">If the caller has the job too, its <see cref="JobIdentity.Kind"/>.</param>
/// <param name="Runs">Whether the member is to run it, and not only to say whether it could.</param>
/// <param name="Cancels">Whether the member is to cancel its run.</param>
internal sealed record RunNowRequest(string Name, string? Kind, bool Runs, bool Cancels = false);

/// <summary>The answer to a <see cref="RunNowRequest"/>, from a member that has the job.</summary>
/// <param name="Refusal">Why it cannot run the job; null if it can.</param>
/// <param name="Run">The run, if it was asked for one or has cancelled one.</param>
internal sealed record RunNowReply(string? Refusal, JobRunRecord? Run);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(IdentityConverter)]
)]
[JsonSerializable(typeof(JobState))]
[JsonSerializable(typeof(PackedJobs))]
[JsonSerializable(typeof(FailureTrace[]))]
[JsonSerializable(typeof(RunNowRequest))]
[JsonSerializable(typeof(RunNowReply))]
internal sealed partial class JobJson : JsonSerializerContext;
