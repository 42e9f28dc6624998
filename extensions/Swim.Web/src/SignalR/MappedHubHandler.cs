using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Swim.Web.SignalR;

/// <summary>The lifetime managers of single hubs that were registered before Swim's backplane, and so cannot wrap it.</summary>
internal sealed record OwnHubManagers(Type[] Services)
{
    public static void Remember(IServiceCollection services) =>
        services.TryAddSingleton(
            new OwnHubManagers([
                .. services
                    .Select(service => service.ServiceType)
                    .Where(type =>
                        type.IsConstructedGenericType
                        && type.GetGenericTypeDefinition() == typeof(HubLifetimeManager<>)
                    ),
            ])
        );
}

/// <summary>
/// Extends SignalR's own handler, which <c>MapHub</c> creates, to tell <see cref="MappedHubs"/> that the hub is mapped. Reading the endpoints instead
/// would build all endpoints of the application a second time.
/// </summary>
internal sealed class MappedHubHandler<
    [DynamicallyAccessedMembers(
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicMethods
    )]
        THub
> : HubConnectionHandler<THub>
    where THub : Hub
{
    public MappedHubHandler(
        HubLifetimeManager<THub> manager,
        IHubProtocolResolver protocols,
        IOptions<HubOptions> allHubs,
        IOptions<HubOptions<THub>> thisHub,
        ILoggerFactory loggers,
        IUserIdProvider users,
        IServiceScopeFactory scopes,
        IServiceProvider services
    )
        : base(manager, protocols, allHubs, thisHub, loggers, users, scopes)
    {
        // SignalR's own manager is the usual way to keep a hub local.
        if (manager.GetType() == typeof(DefaultHubLifetimeManager<THub>))
        {
            return;
        }

        var backplane = services.GetRequiredService<HubBackplane>();
        var hub = typeof(THub).ToString();

        if (manager is not DefaultHubLifetimeManager<THub>)
        {
            MappedHubs.Note(backplane, hub);
        }

        if (!backplane.HasHub(hub) && !services.GetServices<KeptLocalHub>().Contains(new(typeof(THub))))
        {
            // A later manager may have replaced Swim's on purpose, or may get Swim's when it needs it.
            if (
                services
                    .GetRequiredService<OwnHubManagers>()
                    .Services.Contains(typeof(HubLifetimeManager<THub>))
            )
            {
                throw new InvalidOperationException(
                    $"The hub {hub} does not use Swim's backplane, because its HubLifetimeManager is a {manager.GetType().Name}. To wrap that service, call AddSignalR().AddSwim() first. If the hub is meant to do without Swim, call ExcludeFromSwim."
                );
            }

            SignalRLog.OtherManager(
                loggers.CreateLogger(HubBackplaneTelemetry.LogCategory),
                hub,
                manager.GetType().Name
            );
        }
    }
}
