using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Extension methods that register one worker for each of a changing set of keys.</summary>
public static class SwimKeyedWorkerExtensions
{
    /// <summary>
    /// Registers a worker that runs once for each key, such as a tenant or a device. The workers are spread over the
    /// members, and move when a member stops or is lost.
    /// </summary>
    /// <remarks>
    /// A list has at most 100,000 keys of 1 to 256 characters, which are case-sensitive. If the callback throws, takes
    /// over a minute or returns too many keys, the member reports that and keeps the keys that it has read last. If
    /// that lasts while other members can read the keys, they take its workers over.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="readKeys">
    /// Returns all keys. Each member calls it in a new service scope, once in every
    /// <see cref="SwimKeyedWorkerOptions.RefreshInterval"/>, and all must get the same keys.
    /// </param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <typeparam name="TWorker">The worker class. Each run gets a new instance, in its own service scope.</typeparam>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has 16 kinds of keyed workers.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddKeyedWorkers&lt;TenantSync&gt;(async (services, token) =>
    ///     await services.GetRequiredService&lt;ShopDb&gt;().Tenants.Select(tenant => tenant.Id).ToListAsync(token));
    /// </code>
    /// </example>
    public static ISwimBuilder AddKeyedWorkers<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWorker
    >(
        this ISwimBuilder builder,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> readKeys,
        Action<SwimKeyedWorkerOptions>? configure = null
    )
        where TWorker : class, ISwimKeyedWorker
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(readKeys);
        var options = new SwimKeyedWorkerOptions();
        configure?.Invoke(options);
        options.Name ??= typeof(TWorker).Name;
        var own = options.Checked();
        RegisteredJobs.Of(builder).AddWorkers(own.Name!);
        RegisteredJobs.Of(builder).AnnounceApplication();

        builder.Services.TryAddScoped<TWorker>();
        builder.Services.TryAddScoped<RunOfScope>();
        builder.Services.TryAddScoped(services =>
            services.GetRequiredService<RunOfScope>().Run
            ?? throw new InvalidOperationException(
                "SwimKeyedWorkerRun exists only in the scope of a worker's run."
            )
        );
        builder.Services.AddKeyedSingleton<StartupCheck>(builder.Name, (_, _) => _ => FindSingleton());
        builder.AddExtension(Attach);
        return builder;

        string? FindSingleton() =>
            builder.Services.LastOrDefault(one => one.ServiceType == typeof(TWorker) && !one.IsKeyedService)
                is { Lifetime: ServiceLifetime.Singleton }
                ? $"All keys of the workers {own.Name} would share one object and its fields, because {typeof(TWorker).Name} is registered as a singleton. Remove that registration, and move shared state to a service of its own."
                : null;

        void Attach(IServiceProvider services, IMemberContext member)
        {
            var logger = services.GetService<ILogger<TWorker>>() ?? NullLogger<TWorker>.Instance;
            var queued = member.CreateLogger(logger);
            var setup = new WorkerSetup(
                member.IsTestHost ? own.ForTestHost() : own,
                ReadAsync,
                (run, stop) => InScopeAsync(scope => RunAsync<TWorker>(scope, run, stop)),
                member.Clock,
                logger
            );
            WorkerRunner.AttachClass(member, setup, typeof(TWorker));

            // The keys may be a query that runs only when it is enumerated, so that happens within the scope.
            async Task<KeyList> ReadAsync(CancellationToken stop)
            {
                var keys = KeyList.Empty;
                await InScopeAsync(async scope =>
                        keys = KeyList.Of(await readKeys(scope, stop).ConfigureAwait(false))
                    )
                    .ConfigureAwait(false);
                return keys;
            }

            Task InScopeAsync(Func<IServiceProvider, Task> work) =>
                ApplicationCode.RunInScopeAsync(services, work, (exception, _) =>
                    WorkerLog.NotDisposed(queued, exception, own.Name!)
                );
        }
    }

    private static Task RunAsync<TWorker>(
        IServiceProvider scope,
        SwimKeyedWorkerRun run,
        CancellationToken stop
    )
        where TWorker : class, ISwimKeyedWorker
    {
        scope.GetRequiredService<RunOfScope>().Run = run;
        return scope.GetRequiredService<TWorker>().RunAsync(run, stop);
    }

    private sealed class RunOfScope
    {
        public SwimKeyedWorkerRun? Run { get; set; }
    }
}
