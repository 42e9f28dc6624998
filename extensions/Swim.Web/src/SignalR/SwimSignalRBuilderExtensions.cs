using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Host;
using Swim.Web;
using Swim.Web.SignalR;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Extension methods that add a SignalR backplane which sends messages directly between instances, without a
/// server such as Redis.
/// </summary>
public static class SwimSignalRBuilderExtensions
{
    /// <summary>
    /// Registers a SignalR backplane on the Swim cluster, so that all hubs reach the clients of all instances
    /// of this application. The application must also call <c>services.AddSwim()</c>.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSignalR</c> returned.</param>
    /// <returns>The builder.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim();
    /// builder.Services.AddSignalR().AddSwim();
    /// </code>
    /// </example>
    public static ISignalRServerBuilder AddSwim(this ISignalRServerBuilder builder) =>
        builder.AddSwim(Options.Options.DefaultName);

    /// <summary>
    /// Registers a SignalR backplane on the Swim cluster, with options set in code, so that all hubs reach
    /// the clients of all instances of this application.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSignalR</c> returned.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The builder.</returns>
    public static ISignalRServerBuilder AddSwim(
        this ISignalRServerBuilder builder,
        Action<SwimSignalROptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(configure);
        return builder.AddSwim(Options.Options.DefaultName, configure);
    }

    /// <summary>
    /// Registers a SignalR backplane on a named Swim cluster, so that all hubs reach the clients of all
    /// instances of this application.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSignalR</c> returned.</param>
    /// <param name="cluster">The name that was given to <c>services.AddSwim(name)</c>; empty for the default cluster.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    public static ISignalRServerBuilder AddSwim(
        this ISignalRServerBuilder builder,
        string cluster,
        Action<SwimSignalROptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(cluster);
        var services = builder.Services;

        if (configure is not null)
        {
            services.Configure(configure);
        }

        services.Replace(ServiceDescriptor.Singleton(provider => CreateBackplane(provider, cluster)));
        services.AddExtension(cluster, (provider, _) => provider.GetRequiredService<HubBackplane>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<MatcherPolicy, HubGate>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<MatcherPolicy, HubStopGate>());
        HubBridge.RememberManagers(services);
        OwnHubManagers.Remember(services);
        services.Replace(
            ServiceDescriptor.Singleton(typeof(HubLifetimeManager<>), typeof(SwimHubLifetimeManager<>))
        );
        MappedHubs.Add(services, cluster);
        KeptLocalHub.AddBlazor(services);
        return builder;
    }

    /// <summary>
    /// Keeps one hub off the Swim backplane: its messages reach only the clients of this instance, and its
    /// connections never wait for other instances. Blazor's own hub is always kept off.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSignalR</c> returned.</param>
    /// <typeparam name="THub">The class of the hub.</typeparam>
    /// <returns>The builder.</returns>
    public static ISignalRServerBuilder ExcludeFromSwim<THub>(this ISignalRServerBuilder builder)
        where THub : Hub
    {
        ArgumentNullException.ThrowIfNull(builder);
        KeptLocalHub.Add<THub>(builder.Services);
        return builder;
    }

    /// <summary>
    /// Keeps the backplane that the application had before, such as Redis, beside that of Swim. The instance
    /// then exchanges messages with instances that have either one, so that a rolling deployment can change
    /// the backplane without losing a message. Call it after both backplanes have been added.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSignalR</c> returned.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">One of the two backplanes has not been added.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSignalR().AddStackExchangeRedis(redis).AddSwim().KeepBackplaneBesideSwim();
    /// </code>
    /// </example>
    public static ISignalRServerBuilder KeepBackplaneBesideSwim(this ISignalRServerBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        HubBridge.Add(builder.Services);
        return builder;
    }

    private static HubBackplane CreateBackplane(IServiceProvider services, string cluster)
    {
        var options = services.GetRequiredService<IOptions<SwimSignalROptions>>().Value;
        var topic = options.ValidateAndGetTopic(services.GetService<IHostEnvironment>()?.ApplicationName);

        if (services.GetKeyedService<ISwimCluster>(cluster) is null)
        {
            throw NoMember(cluster);
        }

        return new HubBackplane(
            services.GetMemberContext(cluster),
            topic,
            services.GetRequiredService<ILoggerFactory>().CreateLogger(HubBackplaneTelemetry.LogCategory),
            options
        );
    }

    private static InvalidOperationException NoMember(string cluster)
    {
        var call = cluster.Length == 0 ? "AddSwim()" : $"AddSwim(\"{cluster}\")";
        return new($"AddSignalR().{call} needs a member of a cluster. Also call builder.Services.{call}.");
    }
}
