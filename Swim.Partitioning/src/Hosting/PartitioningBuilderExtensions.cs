using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Adds the ownership of keys, and jobs that run on one member, to the member of a service.</summary>
public static class PartitioningBuilderExtensions
{
    /// <summary>
    /// Divides keys between the members. Inject <see cref="IOwnership"/>; that of a cluster with a name by
    /// <c>[FromKeyedServices("name")]</c>.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for all members, in equal shares. They are checked when the host starts.</param>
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

        services.AddKeyedSingleton(
            name,
            (provider, _) =>
                new ClusterOwnership(
                    provider.GetRequiredKeyedService<ISwimCluster>(name),
                    provider.GetRequiredService<IOptionsMonitor<OwnershipOptions>>().Get(name)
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
    /// Runs a job at the oldest member. On the sides of a partition each side runs one: see <see cref="IClusterJob"/> for what
    /// to do about that.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <typeparam name="TJob">The job. Each run gets one of its own, in a scope of its own.</typeparam>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static ISwimBuilder AddClusterJob<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob
    >(this ISwimBuilder builder, Action<ClusterJobOptions>? configure = null)
        where TJob : class, IClusterJob
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ClusterJobOptions();
        configure?.Invoke(options);
        options.Name ??= typeof(TJob).Name;
        var own = options.Checked();

        if (own.Schedule is not null)
        {
            var key = (builder.Name, options.Name);
            OptionChecks.Require(
                !builder.Services.Any(service =>
                    service.ServiceType == typeof(JobSchedule) && key.Equals(service.ServiceKey)
                ),
                nameof(options.Name),
                $"is '{options.Name}' for two jobs with a Schedule, which would take each other's runs for their own. Set it for one"
            );
            builder.Services.AddKeyedSingleton(key, own.Schedule);
        }

        builder.Services.TryAddScoped<TJob>();
        builder.Services.AddSingleton<IHostedService>(provider => new ClusterJobService(
            provider.GetRequiredKeyedService<ISwimCluster>(builder.Name),
            new JobRunner(
                own.Name!,
                stop => RunAsync<TJob>(provider, stop),
                own,
                provider.GetService<TimeProvider>() ?? TimeProvider.System,
                provider.GetService<ILogger<TJob>>() ?? NullLogger<TJob>.Instance
            )
        ));
        return builder;
    }

    private static ClusterOwnership Ownership(IServiceProvider services, string name) =>
        services.GetRequiredKeyedService<ClusterOwnership>(name);

    private static async Task RunAsync<TJob>(IServiceProvider services, CancellationToken stop)
        where TJob : class, IClusterJob
    {
        var scope = services.CreateAsyncScope();
        await using var _ = scope.ConfigureAwait(false);
        await scope.ServiceProvider.GetRequiredService<TJob>().RunAsync(stop).ConfigureAwait(false);
    }
}
