using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Host;
using Swim.Partitioning;
using Swim.Yarp;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the forwarding of HTTP requests to the owners of their keys.</summary>
public static class OwnerForwardingBuilderExtensions
{
    /// <summary>
    /// Lets endpoints that have <c>ForwardToOwner</c> run at the instance that owns the request's key. It includes <c>AddOwnership()</c>,
    /// which you can call too for its options. Every instance that owns keys needs this call.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults. They are checked when the host starts.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">The application forwards requests in another cluster already.</exception>
    public static ISwimBuilder AddOwnerForwarding(
        this ISwimBuilder builder,
        Action<OwnerForwardingOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        var added = services.FirstOrDefault(service => service.ServiceType == typeof(ForwardingCluster));

        if (added is null)
        {
            AddServices(builder);
        }
        else if (
            added.ImplementationInstance is ForwardingCluster { Name: var other }
            && other != builder.Name
        )
        {
            throw new InvalidOperationException(
                $"Requests are already forwarded in the cluster '{other}'. Call AddOwnerForwarding for one cluster only."
            );
        }

        if (configure is not null)
        {
            services.Configure(configure);
        }

        return builder;
    }

    private static void AddServices(ISwimBuilder builder)
    {
        var (services, name) = (builder.Services, builder.Name);
        services.AddSingleton(new ForwardingCluster(name));
        services
            .AddOptions<OwnerForwardingOptions>()
            .Validate(
                options => options.RetryTimeout is { TotalHours: >= 0 and <= 1 },
                "RetryTimeout must be from zero to one hour."
            )
            .Validate(
                options => options.Address is null || OwnListeners.IsValid(options.Address),
                "Address must be http://HOST:PORT or https://HOST:PORT, where HOST can be * for the address of the member."
            )
            .ValidateOnStart();
        services.AddMetrics().AddHttpForwarder();
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(provider => new ForwardingTelemetry(
            provider.GetMemberContext(name),
            provider.GetRequiredService<ILoggerFactory>()
        ));
        services.AddSingleton<OwnListeners>();
        services.AddSingleton<TicketIssuer>();
        services.AddSingleton(provider =>
            provider
                .GetMemberContext(name)
                .Attach(effects => new OwnerDirectory(
                    effects,
                    provider.GetRequiredService<IHostEnvironment>()
                ))
                .Shared
        );
        services.AddSingleton<HopClient>();
        services.AddSingleton<OwnerForwarder>();
        services.AddHostedService<ForwardingWarnings>();
        services.AddSingleton<MatcherPolicy, ForwardingPolicy>();

        // The first filter is the outermost, so it also comes before the one for ASPNETCORE_FORWARDEDHEADERS_ENABLED.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, ArrivalFilter>());

        builder.AddOwnership().AddMessageHandler(HopTicket.CallName, TicketIssuer.AnswerAsync);
    }
}
