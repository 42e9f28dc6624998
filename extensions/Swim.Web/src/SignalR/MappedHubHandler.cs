using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Swim.Web.SignalR;

/// <summary>
/// SignalR's own handler, which <c>MapHub</c> creates, and so tells <see cref="MappedHubs"/> of the hub. Reading the endpoints instead would
/// build all those of the application a second time.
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
            SignalRLog.OtherManager(
                loggers.CreateLogger(HubBackplaneTelemetry.LogCategory),
                hub,
                manager.GetType().Name
            );
        }
    }
}
