using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Host;
using Swim.Web;
using Swim.Web.Presence;
using Swim.Web.SignalR;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods that add presence, which tells who is online at any instance of an application.</summary>
public static class SwimPresenceBuilderExtensions
{
    /// <summary>
    /// Registers <see cref="ISwimPresence"/>, and tracks each connection of SignalR and of Blazor Server that has a user id. A further call
    /// only sets options.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <param name="configure">Sets the options; null for the defaults. The host fails to start if one is out of bounds.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">The application already has presence on another cluster.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddClusterPresence();
    /// </code>
    /// </example>
    public static ISwimBuilder AddClusterPresence(
        this ISwimBuilder builder,
        Action<SwimPresenceOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        var earlier = services.FirstOrDefault(one => one.ServiceType == typeof(PresenceCluster));

        if (earlier is null)
        {
            Add(builder);
        }
        else if (!new PresenceCluster(builder.Name).Equals(earlier.ImplementationInstance))
        {
            throw new InvalidOperationException(
                "An application can have presence on only one cluster. Call AddClusterPresence for one of them."
            );
        }

        services.Configure<SwimPresenceOptions>(options => configure?.Invoke(options));
        return builder;
    }

    private static void Add(ISwimBuilder builder)
    {
        var services = builder.Services;
        services.AddSingleton(new PresenceCluster(builder.Name));
        services.AddSingleton(provider => new ClusterPresence(
            provider.GetMemberContext(builder.Name),
            provider.GetRequiredService<IOptions<SwimPresenceOptions>>().Value,
            provider.GetService<IHostEnvironment>()?.ApplicationName,
            provider.GetRequiredService<ILoggerFactory>().CreateLogger(PresenceTelemetry.LogCategory)
        ));
        services.AddSingleton<ISwimPresence>(provider => provider.GetRequiredService<ClusterPresence>());
        builder.AddExtension((provider, _) => provider.GetRequiredService<ClusterPresence>());
        builder.AddDashboardPage<PresencePage>();
        services.Configure<HubOptions>(options => options.AddFilter(new PresenceHubFilter()));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<MatcherPolicy, HubStopGate>());
        services.AddScoped(_ => new SwimCircuitPresence());
        services.AddScoped<CircuitHandler, SwimCircuitPresence.Handler>();
    }

    private sealed record PresenceCluster(string Name);
}
