using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>Registers what sends and receives forwarded requests, once, whatever chooses their destinations.</summary>
internal static class ForwardingServices
{
    /// <exception cref="InvalidOperationException">The application forwards requests in another cluster already.</exception>
    public static ForwardingCluster Add(ISwimBuilder builder, Action<OwnerForwardingOptions>? configure)
    {
        var added = builder.Services.FirstOrDefault(service =>
            service.ServiceType == typeof(ForwardingCluster)
        );
        var cluster = added?.ImplementationInstance as ForwardingCluster ?? AddServices(builder);

        if (cluster.Name != builder.Name)
        {
            throw new InvalidOperationException(
                $"Requests are already forwarded in the cluster '{cluster.Name}'. Call AddOwnerForwarding and AddInstanceAffinity for one cluster only."
            );
        }

        if (configure is not null)
        {
            builder.Services.Configure(configure);
        }

        return cluster;
    }

    private static ForwardingCluster AddServices(ISwimBuilder builder)
    {
        var (services, name) = (builder.Services, builder.Name);
        var cluster = new ForwardingCluster(name);
        services.AddSingleton(cluster);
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
        services.AddSingleton<GatewayRole>();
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
        services.AddSingleton<ConnectionSubstitute>();
        services.AddSingleton<RetryWaits>();
        services.AddSingleton<RequestForwarder>();
        services.AddSingleton(provider => new HttpCheckup(
            provider.GetMemberContext(name),
            provider.GetRequiredService<OwnerDirectory>(),
            provider.GetRequiredService<HopClient>()
        ));
        services.AddHostedService<ForwardingWarnings>();

        // The first filter is the outermost, so it also comes before the one for ASPNETCORE_FORWARDEDHEADERS_ENABLED.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, ArrivalFilter>());

        builder.AddMessageHandler(HopTicket.CallName, TicketIssuer.AnswerAsync);
        builder.AddMessageHandler(Checkup.HttpCallName, HttpCheckup.AnswerAsync);
        return cluster;
    }
}
