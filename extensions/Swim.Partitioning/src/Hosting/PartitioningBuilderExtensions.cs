using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Extension methods that register key ownership, cluster jobs and leader election.</summary>
public static class PartitioningBuilderExtensions
{
    /// <summary>
    /// Registers <see cref="IOwnership"/>, which assigns each key to one member of the cluster.
    /// </summary>
    /// <remarks>
    /// For a named cluster, inject it with <c>[FromKeyedServices("name")]</c>. Without a filter, only the
    /// instances of this application own keys, or those with the same <see cref="SwimOptions.InstanceOf"/> if that is set.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for all instances, in equal shares. They are checked when the host starts.</param>
    /// <returns>The builder.</returns>
    public static ISwimBuilder AddOwnership(
        this ISwimBuilder builder,
        Action<OwnershipOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var (services, name) = (builder.Services, builder.Name);

        if (configure is not null)
        {
            services.Configure(name, configure);
        }

        // A second call configures the same ownership.
        if (
            services.Any(service =>
                service.ServiceType == typeof(ClusterOwnership) && name.Equals(service.ServiceKey)
            )
        )
        {
            return builder;
        }

        RegisteredJobs.Of(builder).AnnounceApplication();
        services.AddKeyedSingleton(name, (provider, _) =>
            new ClusterOwnership(
                provider.GetOwnCluster(name),
                provider.GetRequiredService<IOptionsMonitor<OwnershipOptions>>().Get(name),
                provider.GetRequiredService<IOptionsMonitor<SwimOptions>>().Get(name).ServiceTags
            )
        );
        services.AddKeyedSingleton<IOwnership>(name, (provider, _) => Ownership(provider, name));
        services.AddSingleton<IHostedService>(provider => new OwnershipService(Ownership(provider, name)));

        if (name == Options.DefaultName)
        {
            services.AddSingleton<IOwnership>(provider => Ownership(provider, name));
        }

        return builder;
    }

    /// <summary>
    /// Registers a background job that runs on one member of the cluster at a time, and fails over to another
    /// when that member stops. See <see cref="IClusterJob"/> for the guarantee.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <typeparam name="TJob">
    /// The job class. Each run gets a new instance, in its own service scope.
    /// </typeparam>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has 15,000 jobs and leaders.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddClusterJob&lt;Report&gt;(options => options.Schedule = "0 3 * * *");
    /// </code>
    /// </example>
    public static ISwimBuilder AddClusterJob<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob
    >(this ISwimBuilder builder, Action<ClusterJobOptions>? configure = null)
        where TJob : class, IClusterJob
    {
        ArgumentNullException.ThrowIfNull(builder);
        RegisteredJobs.Of(builder).RequireRoom();
        var options = new ClusterJobOptions();
        RegisteredJobs.Of(builder).Defaults?.Invoke(options);
        configure?.Invoke(options);
        var job = options.Name is { } name ? JobIdentity.Named(name) : JobIdentity.OfClass(typeof(TJob));
        options.Name = job.Name;
        var own = options.Checked();

        if (own.Schedule is not null)
        {
            var registered = RegisteredJobs.Of(builder);
            registered.Claim(nameof(own.Name), own.Name);
            registered.Claim(
                nameof(own.LastRunFile),
                own.LastRunFile is { } file ? Path.GetFullPath(file) : null
            );

            // The tag shows which members have the job, so only those count for MinimumMembers. Another value takes a member out of the election.
            var tag = $"job.{own.Name}";
            registered.AddTag(tag, isNeeded: own.RunOnEachSide);
            own.Tag = tag;
            own.Filter = new MemberFilter
            {
                Names = own.Filter.Names,
                Tags = new Dictionary<string, string>(own.Filter.Tags) { [tag] = LeaseSettings.TagValue },
            };
        }

        if (RegisteredJobs.Of(builder).TryAddClass(typeof(TJob)))
        {
            builder.Services.TryAddScoped<TJob>();
            builder.Services.TryAddScoped(_ =>
                JobRun.Current
                ?? throw new InvalidOperationException("JobRun exists only in the scope of a job's run.")
            );
        }

        RegisteredJobs.Of(builder).AnnounceApplication();
        AddRunner<TJob>(builder, job, own, provider => WorkOf<TJob>(provider, builder.Name, job.Name));
        return builder;
    }

    /// <summary>Sets options for all cluster jobs. The callback of each job runs afterwards, and can override them.</summary>
    /// <remarks>Call it before the first <c>AddClusterJob</c>. It does not apply to leaders.</remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options. It is called once for each job.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">A job has already been registered.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().ConfigureClusterJobDefaults(options => options.SpreadOverMembers = true);
    /// </code>
    /// </example>
    public static ISwimBuilder ConfigureClusterJobDefaults(
        this ISwimBuilder builder,
        Action<ClusterJobOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var registered = RegisteredJobs.Of(builder);

        if (registered.HasJobs)
        {
            throw new InvalidOperationException(
                "These defaults would not apply to the jobs that are already registered. Call ConfigureClusterJobDefaults before the first AddClusterJob."
            );
        }

        registered.Defaults += configure;
        return builder;
    }

    /// <summary>
    /// Registers a leader election, in which one of the instances that use the given name becomes the leader.
    /// Inject <see cref="IClusterLeader"/> to take part.
    /// </summary>
    /// <remarks>
    /// A plain injection gets the election that was registered first. Select another with
    /// <c>[FromKeyedServices("name")]</c>.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="name">The name of the election, of 1 to 76 characters.</param>
    /// <param name="configure">Sets the options of its lease, as for a job without a schedule; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has 15,000 jobs and leaders.</exception>
    public static ISwimBuilder AddClusterLeader(
        this ISwimBuilder builder,
        string name,
        Action<ClusterJobOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        Bounds.RequireLength(name, 76, nameof(name));
        RegisteredJobs.Of(builder).RequireRoom();
        Bounds.Require(
            RegisteredJobs.Of(builder).TryAddLeader(name),
            nameof(name),
            $"is '{name}' for two leaders. Add each once"
        );
        var options = new ClusterJobOptions();
        configure?.Invoke(options);
        Bounds.Require(options.Schedule is null, nameof(options.Schedule), "must not be set for a leader");
        var own = options.Checked();

        builder.Services.AddKeyedSingleton(name, (provider, _) =>
            new ClusterLeader(
                own.SettleTime / 2,
                provider.GetMemberContext(builder.Name),
                provider.GetService<ILogger<IClusterLeader>>() ?? NullLogger<IClusterLeader>.Instance
            )
        );
        builder.Services.AddKeyedSingleton<IClusterLeader>(name, (provider, _) => Leader(provider));
        builder.Services.TryAddSingleton<IClusterLeader>(Leader);
        AddRunner<IClusterLeader>(builder, JobIdentity.OfLeader(name), own, provider =>
            stop => ApplicationCode.RunToEndAsync(Leader(provider).RunAsync, stop)
        );
        return builder;

        ClusterLeader Leader(IServiceProvider provider) =>
            provider.GetRequiredKeyedService<ClusterLeader>(name);
    }

    /// <summary>Registers a health check for the cluster jobs and the keyed workers of this service.</summary>
    /// <remarks>
    /// The check is Degraded on every instance while the last run of a job has failed, a run has lasted past
    /// its next scheduled time, or a job cannot run anywhere. For keyed workers, it is Degraded on the instance
    /// that has the trouble.
    /// </remarks>
    /// <param name="checks">The health checks.</param>
    /// <param name="cluster">The name that was given to <c>AddSwim</c>; empty for none.</param>
    /// <param name="name">The name of the check; null for <c>swim-jobs</c>, followed by the name of the cluster.</param>
    /// <param name="tags">The tags of the check.</param>
    /// <returns>The health checks.</returns>
    public static IHealthChecksBuilder AddSwimJobs(
        this IHealthChecksBuilder checks,
        string cluster = "",
        string? name = null,
        IEnumerable<string>? tags = null
    )
    {
        ArgumentNullException.ThrowIfNull(checks);
        ArgumentNullException.ThrowIfNull(cluster);

        return checks.Add(
            new HealthCheckRegistration(
                name ?? (cluster.Length == 0 ? "swim-jobs" : $"swim-jobs-{cluster}"),
                services => CheckOf(services.GetMemberContext(cluster)),
                HealthStatus.Degraded,
                tags
            )
        );

        static JobsHealthCheck CheckOf(IMemberContext member) => new(member, member.Clock);
    }

    private static void AddRunner<TCategory>(
        ISwimBuilder builder,
        JobIdentity job,
        ClusterJobOptions options,
        Func<IServiceProvider, Func<CancellationToken, Task>> work
    )
    {
        RegisteredJobs.Of(builder).Add(job);
        builder.AddExtension(Attach);

        void Attach(IServiceProvider provider, IMemberContext member)
        {
            var setup = new JobSetup(
                JobFilters.Of(member).Add(job, options.Filter, CancellationToken.None),
                work(provider),
                member.IsTestHost ? options.ForTestHost() : options,
                member.Clock,
                provider.GetService<ILogger<TCategory>>() ?? NullLogger<TCategory>.Instance
            )
            {
                // A job that does not end is waited for as long as the host waits for its services.
                FinishTime = Timeout.InfiniteTimeSpan,
            };
            JobLimit.Of(member).AddPermanent();

            if (job.IsLeader)
            {
                JobRunner.Attach(member, setup);
            }
            else
            {
                JobRunner.AttachClass(member, setup, typeof(TCategory));
            }
        }
    }

    private static ClusterOwnership Ownership(IServiceProvider services, string name) =>
        services.GetRequiredKeyedService<ClusterOwnership>(name);

    /// <summary>
    /// Returns the function that runs a job in a new scope. A run fails if the disposal of its scope fails, because a service may save the work only then.
    /// </summary>
    private static Func<CancellationToken, Task> WorkOf<TJob>(
        IServiceProvider services,
        string cluster,
        string name
    )
        where TJob : class, IClusterJob
    {
        var logger = services.GetService<ILogger<TJob>>() ?? NullLogger<TJob>.Instance;
        var member = services.GetMemberContext(cluster);
        return stop =>
            ApplicationCode.RunInScopeAsync(
                services,
                scope => ApplicationCode.RunToEndAsync(scope.GetRequiredService<TJob>().RunAsync, stop),
                NotDisposed
            );

        void NotDisposed(Exception exception, bool hasSucceeded)
        {
            if (hasSucceeded)
            {
                ExceptionDispatchInfo.Throw(exception);
            }

            JobLog.NotDisposed(member.CreateLogger(logger), exception, name);
        }
    }
}
