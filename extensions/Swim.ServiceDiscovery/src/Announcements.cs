using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swim.ServiceDiscovery;

/// <summary>One call of <c>AnnounceService</c>. An announcement without addresses stands for the addresses of the server.</summary>
internal sealed record Announcement(string Name, string[] Addresses);

/// <summary>The services of this member with their addresses, which are known once the server has started.</summary>
internal sealed partial class Announcements(IServiceProvider services, string cluster, ILogger logger)
{
    /// <summary>The addresses of each service and of each named endpoint.</summary>
    public IReadOnlyDictionary<string, string[]> Addresses => field ??= Resolve();

    public Dictionary<string, string> ToTags() =>
        Addresses.ToDictionary(
            service => ServiceName.ToTag(service.Key),
            service => string.Join(' ', service.Value)
        );

    private static string[] AddressesOf(IEnumerable<ServerEndpoint> endpoints) =>
        [.. endpoints.Select(endpoint => endpoint.Address)];

    private Dictionary<string, string[]> Resolve()
    {
        var resolved = new Dictionary<string, string[]>();

        foreach (var (name, addresses) in services.GetKeyedServices<Announcement>(cluster))
        {
            if (addresses.Length > 0)
            {
                resolved[name] = addresses;
            }
            else
            {
                AddEndpointsOfServer(name, resolved);
            }
        }

        return resolved;
    }

    private void AddEndpointsOfServer(string name, Dictionary<string, string[]> resolved)
    {
        var server = services.GetService<IServer>()
            ?? throw new InvalidOperationException(
                $"This host has no server where others could call '{name}'. Give AnnounceService its addresses."
            );
        var endpoints = ServerEndpoint.Of(server, services);

        if (endpoints.Count == 0)
        {
            LogNotAnnounced(logger, name);
            return;
        }

        var named = endpoints.FindAll(endpoint =>
            name.StartsWith($"_{endpoint.Name}.", StringComparison.Ordinal)
        );
        var called = named.Count > 0 ? named : endpoints.FindAll(endpoint => !IsLeftToItsName(endpoint));
        resolved[name] = AddressesOf(called);

        // An announcement with the same name takes precedence, whether it comes before or after this one.
        foreach (var same in endpoints.GroupBy(endpoint => $"_{endpoint.Name}.{name}"))
        {
            if (ServiceName.IsValid(same.Key))
            {
                resolved.TryAdd(same.Key, AddressesOf(same));
            }
        }

        foreach (var same in called.GroupBy(endpoint => endpoint.Scheme))
        {
            if (same.DistinctBy(endpoint => endpoint.Port).Count() > 1)
            {
                throw new InvalidOperationException(
                    $"The service {name} listens at several ports, and calls would go to each in turn: {string.Join(", ", AddressesOf(same))}. Give AnnounceService the addresses for ordinary calls, such as \"{same.MinBy(endpoint => endpoint.Port)!.Address}\". Announce a port for gRPC or for management as a named endpoint, such as _grpc.{name}."
                );
            }
        }

        // An HTTP/2-only (gRPC) port beside an API port is announced only under its own name, because it would fail half of the ordinary calls.
        bool IsLeftToItsName(ServerEndpoint endpoint) =>
            endpoint.RefusesHttp1
            && endpoints.Exists(other => other.Scheme == endpoint.Scheme && !other.RefusesHttp1);
    }

    [LoggerMessage(
        10,
        LogLevel.Warning,
        "The service {Service} is not announced, because its server listens at no address that others could call. Unless this is a test, give AnnounceService its addresses"
    )]
    private static partial void LogNotAnnounced(ILogger logger, string service);
}
