using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>Extension methods that register a cluster member and its health check.</summary>
public static class SwimServiceCollectionExtensions
{
    /// <summary>
    /// Registers the services that make this application a member of a cluster. The member joins when the
    /// host has started, and leaves before the host stops.
    /// </summary>
    /// <remarks>
    /// Settings come from the configuration section <c>Swim</c>. Outside Development, the host starts only if they have seeds
    /// and a key. Inject <see cref="ISwimCluster"/> to see the other members, and <see cref="ISwimMessenger"/> to send messages to them.
    /// </remarks>
    /// <param name="services">The service collection to add the member to.</param>
    /// <returns>A builder that configures the member and adds features to it.</returns>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder(args);
    /// builder.Services.AddSwim();
    ///
    /// var app = builder.Build();
    /// app.MapGet("/peers", (ISwimCluster cluster) => cluster.Members.Count);
    /// app.Run();
    /// </code>
    /// </example>
    public static ISwimBuilder AddSwim(this IServiceCollection services) =>
        Add(services, Options.DefaultName);

    /// <summary>
    /// Registers the services that make this application a member of a cluster, with options set in code. See
    /// <see cref="AddSwim(IServiceCollection)"/>.
    /// </summary>
    /// <param name="services">The service collection to add the member to.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>A builder that configures the member and adds features to it.</returns>
    public static ISwimBuilder AddSwim(this IServiceCollection services, Action<SwimOptions> configure) =>
        services.AddSwim().Configure(configure);

    /// <summary>
    /// Registers a member of an additional, named cluster, with the settings of the section <c>Swim:NAME</c>.
    /// Inject it as <c>[FromKeyedServices("name")] ISwimCluster</c>.
    /// </summary>
    /// <param name="services">The service collection to add the member to.</param>
    /// <param name="name">
    /// The name of the cluster in this process: the key of the service, the name of its options, and the attribute
    /// <c>swim.node.name</c> of its metrics. Other members never see it.
    /// </param>
    /// <returns>A builder that configures the member and adds features to it.</returns>
    public static ISwimBuilder AddSwim(this IServiceCollection services, string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return Add(services, name);
    }

    /// <summary>Registers a health check for the cluster member.</summary>
    /// <remarks>
    /// The check is Unhealthy until the member is admitted to a cluster and has its shared state, while it drains or is
    /// Defunct, and after it has failed. It is Degraded while fewer than <see cref="SwimOptions.MinimumMembers"/>
    /// members are active, and while the member acts alone because of <see cref="SwimOptions.AloneAfter"/>.
    /// </remarks>
    /// <param name="checks">The health checks to add this one to.</param>
    /// <param name="cluster">The name given to <c>AddSwim</c>; empty for the default one.</param>
    /// <param name="name">
    /// The name of the check; null for <c>swim</c>, or <c>swim-NAME</c> of a named cluster.
    /// </param>
    /// <param name="tags">The tags of the check.</param>
    /// <returns>The health checks.</returns>
    public static IHealthChecksBuilder AddSwim(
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
                name ?? (cluster.Length == 0 ? "swim" : $"swim-{cluster}"),
                services => new SwimHealthCheck(services.GetSwimService(cluster)),
                failureStatus: null,
                tags
            )
        );
    }

    private static SwimBuilder Add(IServiceCollection services, string name)
    {
        ArgumentNullException.ThrowIfNull(services);

        // A second call with the same name configures the same member.
        if (
            services.Any(service =>
                service.ServiceType == typeof(SwimService) && name.Equals(service.ServiceKey)
            )
        )
        {
            return new SwimBuilder(services, name);
        }

        // The build starts an application under this name to write its OpenAPI document. That run has no secrets, and must join no cluster.
        if (Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider")
        {
            services.IsolateSwim();
        }

        // Before all else that sets the options, so that code has the last word.
        var source = SettingsSource.DefaultOf(name);
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<SwimOptions>>(Settings));
        services.AddSingleton(source);
        services.AddOptions<SwimOptions>(name);
        services.AddKeyedSingleton(name, (provider, _) => ReadSettings(provider, services, name));
        services.AddKeyedSingleton(name, (provider, _) => new SwimService(provider, services, name));
        services.AddKeyedSingleton(name, (provider, _) => new SwimService.EarlyDisposal(Service(provider)));
        services.AddKeyedSingleton<ISwimCluster>(name, (provider, _) => Service(provider));
        services.AddKeyedSingleton<ISwimMessenger>(name, (provider, _) => Service(provider).Messenger);
        services.AddKeyedSingleton<ISwimControl>(name, (provider, _) => Service(provider));
        services.AddSingleton<IHostedService>(Hosted);

        if (name == Options.DefaultName)
        {
            services.AddSingleton<ISwimCluster>(Service);
            services.AddSingleton<ISwimControl>(Service);
            services.AddSingleton<ISwimMessenger>(provider => Service(provider).Messenger);
        }

        return new SwimBuilder(services, name);

        ConfigureNamedOptions<SwimOptions> Settings(IServiceProvider provider) =>
            new(name, options => source.ReadUnlessChosen(provider, options));

        SwimService Service(IServiceProvider provider) => provider.GetRequiredKeyedService<SwimService>(name);

        SwimService Hosted(IServiceProvider provider)
        {
            Service(provider).HostStart.IncludeCaller();
            return Service(provider);
        }
    }

    /// <summary>A test host does not even create the providers, because their constructors may need production.</summary>
    private static MemberSettings ReadSettings(
        IServiceProvider provider,
        IServiceCollection services,
        string name
    )
    {
        var isIsolated = provider.GetService<TestIsolation>() is not null;

        return new MemberSettings(
            provider.GetRequiredService<IOptionsMonitor<SwimOptions>>().Get(name),
            isIsolated ? null : provider.GetKeyedService<ISwimKeyProvider>(name),
            Has<ISeedProvider>(),
            Has<DatabaseSeedProvider>(),
            provider.IsDevelopment()
        );

        bool Has<TService>() =>
            !isIsolated
            && services.Any(one => one.ServiceType == typeof(TService) && name.Equals(one.ServiceKey));
    }
}
