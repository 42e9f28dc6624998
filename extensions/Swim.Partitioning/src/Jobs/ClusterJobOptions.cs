using System.ComponentModel;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;
using Swim.Core.Leases;
using Swim.Host;
using static Swim.Host.Bounds;

namespace Swim.Partitioning;

/// <summary>
/// Options for a cluster job: its schedule, the members that may run it, and its failover. They must be the
/// same on all members.
/// </summary>
public sealed class ClusterJobOptions
{
    // The longest job name, because the name with its prefix must fit into the key of a state.
    private const int MaxNameLength = 76;

    private static readonly TimeSpan TestSettleTime = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The job's schedule: a cron expression such as <c>"0 3 * * *"</c>, an interval such as <c>"5m"</c>
    /// or a <see cref="TimeSpan"/>, or <c>"never"</c> for a job that runs only on request. With null, the
    /// default, the job runs once each time a member takes it over.
    /// </summary>
    /// <remarks>If scheduled times were missed, one run makes up for all of them.</remarks>
    public JobSchedule? Schedule { get; set; }

    /// <summary>
    /// The time zone in which <see cref="Schedule"/> is evaluated. The default is UTC, because the local time
    /// zones of the machines may differ.
    /// </summary>
    public TimeZoneInfo TimeZone { get; set; } = TimeZoneInfo.Utc;

    /// <summary>
    /// The id of <see cref="TimeZone"/>, such as <c>Europe/Berlin</c>. The property exists for the
    /// configuration binder, which cannot bind a <see cref="TimeZoneInfo"/>.
    /// </summary>
    /// <exception cref="ArgumentException">This machine knows no such time zone.</exception>
    [ConfigurationKeyName(nameof(TimeZone))]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string TimeZoneSetting
    {
        get => TimeZone.Id;
        set
        {
            // The binder sets what it just read, and that may be the id of a zone that was made in code.
            if (value != TimeZone.Id)
            {
                Require(
                    TimeZoneInfo.TryFindSystemTimeZoneById(value?.Trim() ?? "", out var zone),
                    nameof(TimeZone),
                    $"must be a time zone that this machine knows, such as Europe/Berlin, but is '{value}'. A container may need the package tzdata, and Windows needs InvariantGlobalization turned off"
                );
                TimeZone = zone!;
            }
        }
    }

    /// <summary>
    /// The name that identifies the job across the cluster and in logs, of 1 to 76 characters. With null, the
    /// default, the name of the job's class is used.
    /// </summary>
    /// <remarks>
    /// Instances of one application share a job of one name. Different applications share it only if they have
    /// the same class.
    /// </remarks>
    public string? Name { get; set; }

    /// <summary>
    /// The path of a file in which the member saves the job's last run, so that a run that was due while the
    /// whole cluster was stopped is made up for; null for none.
    /// </summary>
    /// <remarks>The option requires a <see cref="Schedule"/>, and each job needs its own file.</remarks>
    public string? LastRunFile { get; set; }

    /// <summary>
    /// Restricts the members that may run the job, by their names and tags. By default it excludes none.
    /// </summary>
    /// <remarks>A job runs only on members that have registered it.</remarks>
    public MemberFilter Filter { get; set; } = MemberFilter.All;

    /// <summary>
    /// The delay before the job first starts in a new cluster, and before the first retry of a failed run:
    /// more than zero and at most one day. The default is 10 seconds.
    /// </summary>
    /// <remarks>
    /// The delay must be longer than members take to discover each other, and longer than the job takes to
    /// stop.
    /// </remarks>
    public TimeSpan SettleTime { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The number of eligible members, including the local one, that must be active for the job to run. It
    /// must be at least 1, which is the default.
    /// </summary>
    /// <remarks>
    /// You do not need it to guard against a network partition, because the job's lease already requires a
    /// majority.
    /// </remarks>
    public int MinimumMembers { get; set; } = 1;

    /// <summary>
    /// How long the member that runs the job may continue without confirmation from a majority of the job's
    /// members, from 4 seconds to one day. The default is 16 seconds.
    /// </summary>
    /// <remarks>
    /// If that member's machine is lost, another member takes over after 1.25 times this duration.
    /// </remarks>
    public TimeSpan LeaseTime { get; set; } = TimeSpan.FromSeconds(16);

    /// <summary>
    /// How long members that cannot reach a majority wait before they run the job anyway. With the default,
    /// <see cref="TimeSpan.MaxValue"/>, they wait for evidence that the others have ended, or for 2 minutes if the
    /// job has <see cref="AcquireLock"/>.
    /// </summary>
    /// <remarks>
    /// With a time from zero to one day, the job runs on each side of a network partition that lasts longer. With
    /// <see cref="Timeout.InfiniteTimeSpan"/>, the members wait until an operator removes the silent members.
    /// </remarks>
    public TimeSpan MaxPartitionTime { get; set; } = TimeSpan.MaxValue;

    /// <summary>
    /// Whether the job runs on each side of a network partition. If true, it takes no lease, and runs on the
    /// oldest member of each side after <see cref="SettleTime"/>. The default is false.
    /// </summary>
    public bool RunOnEachSide { get; set; }

    /// <summary>
    /// Whether the job moves to a member that a hash of its name chooses, so that many jobs are spread over all
    /// members. With null, the default, or false, all jobs usually run on the same member.
    /// </summary>
    /// <remarks>
    /// A run is never cancelled for this. A job without a <see cref="Schedule"/> is only placed before it begins.
    /// With null, a member that holds many jobs proposes the option in a hint. The option has no effect with
    /// <see cref="RunOnEachSide"/>.
    /// </remarks>
    public bool? SpreadOverMembers { get; set; }

    /// <summary>
    /// The maximum duration of a run, after which it is cancelled and counts as failed: more than zero and at
    /// most 30 days. Null, the default, sets no limit.
    /// </summary>
    public TimeSpan? TimeLimit { get; set; }

    /// <summary>
    /// The number of consecutive failed runs on one member after which another member takes the job over; at
    /// least 1. The default is 3.
    /// </summary>
    public int HandOverAfterFailures { get; set; } = 3;

    /// <summary>
    /// Whether the job waits before its next attempt when several instances in a row have crashed while they ran
    /// it. The default is true.
    /// </summary>
    /// <remarks>
    /// With false, each takeover is as fast as the first, but a job that crashes its process can crash all
    /// instances. The crashes are logged in both cases.
    /// </remarks>
    public bool WaitAfterCrashes { get; set; } = true;

    /// <summary>
    /// A callback that acquires an external lock before each run, such as one in your database; null for
    /// none.
    /// </summary>
    /// <remarks>
    /// The callback returns null if the lock is held elsewhere. The run then fails, and so does a run that is
    /// cancelled because its lock was lost. Such a run is retried after <see cref="SettleTime"/>, and so is a
    /// run whose callback has thrown. For a leader, the lock is held for the whole leadership.
    /// </remarks>
    [JsonIgnore]
    public Func<JobRun, CancellationToken, ValueTask<JobLock?>>? AcquireLock { get; set; }

    /// <summary>
    /// The tag by which members without leases know which members have this job; null if the job has none. The tag is part of <see cref="Filter"/>. A member's
    /// metadata has room for the tags of only its first jobs.
    /// </summary>
    internal string? Tag { get; set; }

    /// <summary>Receives each step of the lease, so that a test can check the steps against a model.</summary>
    internal LeaseObserver<NodeIdentity>? LeaseObserver { get; set; }

    internal MemberFilter FilterWithoutTag() =>
        Tag is null
            ? Filter
            : new MemberFilter
            {
                Names = Filter.Names,
                Tags = Filter.Tags.Where(tag => tag.Key != Tag).ToDictionary(),
            };

    /// <summary>
    /// Returns the settings of the job's lease. A voter's promise lasts a quarter longer than the lease, to allow for clock drift and for the end of the run. A
    /// settle time above the default replaces that quarter if it is longer, because the run then needs more time to end.
    /// </summary>
    internal LeaseSettings LeaseSettingsOf(JobIdentity job)
    {
        var isSlowToEnd = SettleTime > new ClusterJobOptions().SettleTime && SettleTime > LeaseTime / 4;
        var promiseTime = LeaseTime + (isSlowToEnd ? SettleTime : LeaseTime / 4);

        // A lock excludes a second holder, so such a job need not wait for evidence.
        var limit =
            MaxPartitionTime == TimeSpan.MaxValue && AcquireLock is not null
                ? TimeSpan.FromMinutes(2)
                : MaxPartitionTime;
        var waitsForEvidence = limit == TimeSpan.MaxValue;
        var times = new LeaseTimes(
            LeaseTime.Ticks,
            promiseTime.Ticks,
            SettleTime.Ticks,
            waitsForEvidence || limit == Timeout.InfiniteTimeSpan ? null : new(limit.Ticks)
        );
        return new(job.LeaseId, FilterWithoutTag(), Tag, times)
        {
            WaitsForEvidence = waitsForEvidence,
            Observer = LeaseObserver,
        };
    }

    /// <summary>Makes a copy for an isolated test host, which begins its jobs soon and leaves the files of production alone.</summary>
    internal ClusterJobOptions ForTestHost()
    {
        var copy = (ClusterJobOptions)MemberwiseClone();
        copy.SettleTime = SettleTime < TestSettleTime ? SettleTime : TestSettleTime;
        copy.LastRunFile = null;
        return copy;
    }

    /// <summary>Checks the options, and returns a copy that the caller cannot change.</summary>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    internal ClusterJobOptions Checked()
    {
        Require(Filter is not null, nameof(Filter), "must be set");
        RequireDuration(SettleTime, nameof(SettleTime));
        Require(MinimumMembers >= 1, nameof(MinimumMembers), "must be at least 1", MinimumMembers);
        Require(
            LeaseTime >= TimeSpan.FromSeconds(4) && LeaseTime <= TimeSpan.FromDays(1),
            nameof(LeaseTime),
            $"must be from 4 seconds to a day, but is {LeaseTime}"
        );
        Require(
            MaxPartitionTime == Timeout.InfiniteTimeSpan
                || MaxPartitionTime == TimeSpan.MaxValue
                || (MaxPartitionTime >= TimeSpan.Zero && MaxPartitionTime <= TimeSpan.FromDays(1)),
            nameof(MaxPartitionTime),
            $"must be from zero to a day, or Timeout.InfiniteTimeSpan, but is {MaxPartitionTime}"
        );
        Require(
            TimeLimit is null || (TimeLimit > TimeSpan.Zero && TimeLimit <= TimeSpan.FromDays(30)),
            nameof(TimeLimit),
            $"must be more than zero and at most 30 days, but is {TimeLimit}"
        );
        Require(
            HandOverAfterFailures >= 1,
            nameof(HandOverAfterFailures),
            "must be at least 1",
            HandOverAfterFailures
        );
        Require(TimeZone is not null, nameof(TimeZone), "must be set");
        Require(
            Schedule is null || Name is { Length: >= 1 and <= MaxNameLength },
            nameof(Name),
            $"must have from 1 to {MaxNameLength} characters for a job with a Schedule, but {PrintableText.Quoted(Name ?? "")} has {Name?.Length ?? 0}"
        );
        Require(
            LastRunFile is null || (Schedule is not null && !string.IsNullOrWhiteSpace(LastRunFile)),
            nameof(LastRunFile),
            "must be the path of a file, and needs a Schedule"
        );
        var own = (ClusterJobOptions)MemberwiseClone();
        own.Schedule = Schedule?.For(Name!);
        return own;
    }
}
