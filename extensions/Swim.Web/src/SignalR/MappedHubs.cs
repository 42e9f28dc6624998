using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// Warns of a hub that this instance uses and no instance maps, as when a worker has its own copy of the hub's class. Instances tell each
/// other their hubs as routes.
/// </summary>
internal sealed class MappedHubs(IExtensionEffects effects, HubExtension backplane) : Extension(effects)
{
    // A false protocol that no client has. Its route for a hub is in the table of each instance that maps the hub.
    private static readonly Audience Mapped = new(AudienceKind.Protocol, "swim:mapped");
    private static readonly ulong MapsAny = Mapped.RouteIn("*");
    private static readonly ulong TellsHubs = Mapped.RouteIn("");

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // How long a hub may be unmapped before the warning, because gossip may be late. The wait is longer if no peer maps any hub, because the web
    // application may start after its worker.
    private static readonly TimeSpan WaitBesideOtherHubs = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WaitWithoutHubs = TimeSpan.FromSeconds(60);

    // The hubs that were seen mapped. Such a hub has the right name, so its instances may stop without a warning.
    private readonly HashSet<string> _found = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _missingSince = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _reported = new(StringComparer.Ordinal);

    public static void Add(IServiceCollection services, string cluster)
    {
        // An application with a handler of its own would never say which hubs it maps.
        var handler = services.LastOrDefault(one =>
            one.ServiceType == typeof(HubConnectionHandler<>) && !one.IsKeyedService
        );

        if (handler?.ImplementationType == typeof(HubConnectionHandler<>))
        {
            services.Replace(
                ServiceDescriptor.Singleton(typeof(HubConnectionHandler<>), typeof(MappedHubHandler<>))
            );
            services.AddExtension(cluster, (provider, _) =>
                Attach(provider.GetRequiredService<HubBackplane>())
            );
        }
    }

    public static void Attach(HubBackplane backplane)
    {
        var parts = backplane.Driver.Shared;
        parts.Hubs.Routes.Add([TellsHubs]);
        backplane.Driver.Member.Attach(effects =>
        {
            var extension = new MappedHubs(effects, parts);
            parts.Hubs.Used += () => effects.Post(() => extension.WakeAfter(Period));
            return extension;
        });
    }

    public static void Note(HubBackplane backplane, string hub) =>
        backplane.Driver.Shared.Hubs.Routes.Add([Mapped.RouteIn(hub), MapsAny]);

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => WakeAfter(Period);

    public override void Tick()
    {
        if (Member.Checks.IsAcknowledged(ProductionCheck.UnmappedHub.Id))
        {
            return;
        }

        var peers = backplane.Peers.All;
        var knowsAll =
            backplane.Start is { IsReady: true, MayBeUnknown: false }
            && View.Snapshot?.Members.Count > 0
            && Array.TrueForAll(peers, peer => peer.Routes.Contains(TellsHubs));
        var wait = Array.Exists(peers, peer => peer.Routes.Contains(MapsAny))
            ? WaitBesideOtherHubs
            : WaitWithoutHubs;
        var hasChanged = false;

        // A hub with a former backplane may be mapped by instances without Swim.
        var hubs = backplane.Hubs.All.Where(hub => hub.Former is null).Select(hub => hub.Name);

        foreach (var hub in hubs.Where(hub => !_found.Contains(hub)))
        {
            if (IsAnywhere(Mapped.RouteIn(hub), peers) || IsAnywhere(Audience.All.RouteIn(hub), peers))
            {
                _found.Add(hub);
                hasChanged |= _reported.Remove(hub);
                continue;
            }

            WakeAfter(Period);

            if (!knowsAll)
            {
                _missingSince.Remove(hub);
            }
            else if (!_missingSince.TryAdd(hub, Now.Ticks) && Now.Ticks - _missingSince[hub] >= wait.Ticks)
            {
                hasChanged |= _reported.Add(hub);
            }
        }

        if (hasChanged)
        {
            Report();
        }
    }

    private bool IsAnywhere(ulong route, HubPeer[] peers) =>
        backplane.Hubs.Routes.VersionOf(route) > 0
        || Array.Exists(peers, peer => peer.Routes.Contains(route));

    private void Report() =>
        Member.Checks.Set(
            ProductionCheck.UnmappedHub,
            _reported.Count == 0
                ? null
                : $"No instance maps the SignalR hub {string.Join(" or ", _reported)}, so its messages reach no client. Use the class that MapHub gets, with the same namespace, and give all programs the same Name in AddSignalR().AddSwim."
        );
}
