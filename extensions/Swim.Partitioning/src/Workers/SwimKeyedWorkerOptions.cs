using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Options for keyed workers: how often their keys are read, where they may run, and when they move.</summary>
public sealed class SwimKeyedWorkerOptions
{
    private const int MaxNameLength = 76;

    /// <summary>
    /// The name that identifies these workers across the cluster and in logs, of 1 to 76 printable characters
    /// without blanks at the ends. With null, the default, the name of the worker's class is used.
    /// </summary>
    /// <remarks>Instances of one application share the keys of one name. Different applications share them only if they have the same class.</remarks>
    public string? Name { get; set; }

    /// <summary>The wait between two readings of the keys: from 100 milliseconds to one day. The default is 10 seconds.</summary>
    public TimeSpan RefreshInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long no member must have come or gone before running workers move to even out the load: from one second
    /// to one day. The default is 1 minute.
    /// </summary>
    /// <remarks>
    /// Make it longer than the time between two restarts of a deployment. With
    /// <see cref="Timeout.InfiniteTimeSpan"/>, a worker moves only when its member stops or is lost.
    /// </remarks>
    public TimeSpan BalanceDelay { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The longest wait before a worker that has failed starts again: from 100 milliseconds to one day. The default
    /// is 1 minute.
    /// </summary>
    /// <remarks>The wait begins at about a second and doubles. It is reset when a worker has run for this long.</remarks>
    public TimeSpan MaxRestartDelay { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The number of consecutive failures of a worker on one member after which another member takes it over; at
    /// least 1. With null, the default, a worker that fails stays where it is.
    /// </summary>
    /// <remarks>
    /// The other workers of its group of keys move with it. A worker that fails on all members stays on the last one.
    /// </remarks>
    public int? HandOverAfterFailures { get; set; }

    /// <summary>
    /// Whether a group of workers waits before its next attempt when several instances in a row have crashed while
    /// they ran it. The default is true.
    /// </summary>
    /// <remarks>
    /// With false, each takeover is as fast as the first, but a worker that crashes its process can crash all
    /// instances. The crashes are logged in both cases.
    /// </remarks>
    public bool WaitAfterCrashes { get; set; } = true;

    /// <summary>
    /// Restricts the members that may run the workers, by their names and tags. By default it excludes none of those
    /// that have registered them.
    /// </summary>
    public MemberFilter Filter { get; set; } = MemberFilter.All;

    /// <summary>
    /// The delay before the workers first start in a new cluster, and the time that a worker may take to end after its
    /// cancellation: more than zero and at most one day. The default is 10 seconds.
    /// </summary>
    public TimeSpan SettleTime { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a member keeps its workers without confirmation from a majority, from 4 seconds to one day. The
    /// default is 16 seconds.
    /// </summary>
    /// <remarks>If that member's machine is lost, others take its keys over after 1.25 times this duration.</remarks>
    public TimeSpan LeaseTime { get; set; } = TimeSpan.FromSeconds(16);

    /// <summary>
    /// How long members that cannot reach a majority wait before they run all workers anyway. With the default,
    /// <see cref="TimeSpan.MaxValue"/>, they wait for evidence that the others have ended.
    /// </summary>
    /// <remarks>
    /// With a time from zero to one day, each key has a worker on each side of a network partition that lasts longer.
    /// With <see cref="Timeout.InfiniteTimeSpan"/>, the members wait until an operator removes the silent members.
    /// </remarks>
    public TimeSpan MaxPartitionTime { get; set; } = TimeSpan.MaxValue;

    private ClusterJobOptions OfJob =>
        new()
        {
            Filter = Filter,
            SettleTime = SettleTime,
            LeaseTime = LeaseTime,
            MaxPartitionTime = MaxPartitionTime,
        };

    /// <inheritdoc cref="ClusterJobOptions.LeaseObserver"/>
    internal Core.Leases.LeaseObserver<NodeIdentity>? LeaseObserver { get; set; }

    /// <summary>The hash that the leases of all workers of this name are derived from.</summary>
    internal ulong Family => NameHash.Of($"swim:workers/{Name}");

    /// <summary>R22.14: returns the lease settings of one group of keys. The number after the last group stands for the <see cref="ReaderLease"/>.</summary>
    internal LeaseSettings LeaseSettingsOf(int group, ulong lease = 0) =>
        OfJob.LeaseSettingsOf(new JobIdentity(Name!, $"{Family ^ lease:x16}", $"{group:x16}")) with
        {
            IsOfJob = false,
            Observer = LeaseObserver,
        };

    /// <summary>Makes a copy for an isolated test host, which begins its workers soon.</summary>
    internal SwimKeyedWorkerOptions ForTestHost()
    {
        var copy = (SwimKeyedWorkerOptions)MemberwiseClone();
        copy.SettleTime = OfJob.ForTestHost().SettleTime;
        return copy;
    }

    /// <summary>Checks the options, and returns a copy that the caller cannot change.</summary>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    internal SwimKeyedWorkerOptions Checked()
    {
        if (Name is not null)
        {
            Bounds.RequireLength(Name, MaxNameLength, nameof(Name));
            Bounds.Require(
                Name == PrintableText.Of(Name.Trim()),
                nameof(Name),
                "must have no control characters, and no blanks at its ends",
                PrintableText.Quoted(Name)
            );
        }

        RequireInterval(RefreshInterval, nameof(RefreshInterval));
        Bounds.Require(
            BalanceDelay == Timeout.InfiniteTimeSpan
                || (Bounds.IsDuration(BalanceDelay) && BalanceDelay >= TimeSpan.FromSeconds(1)),
            nameof(BalanceDelay),
            "must be from a second to a day, or Timeout.InfiniteTimeSpan",
            BalanceDelay
        );
        RequireInterval(MaxRestartDelay, nameof(MaxRestartDelay));
        Bounds.Require(
            HandOverAfterFailures is null or >= 1,
            nameof(HandOverAfterFailures),
            "must be at least 1, or null",
            HandOverAfterFailures
        );
        OfJob.Checked();
        return (SwimKeyedWorkerOptions)MemberwiseClone();
    }

    private static void RequireInterval(TimeSpan value, string option) =>
        Bounds.Require(
            Bounds.IsDuration(value) && value >= TimeSpan.FromMilliseconds(100),
            option,
            "must be from 100 milliseconds to a day",
            value
        );
}
