using System.Collections.Concurrent;

namespace Swim.Web.SignalR;

/// <summary>The hubs of this instance, by name. Any thread may use it.</summary>
internal sealed class LocalHubs(OwnRoutes routes, HubBackplaneTelemetry telemetry)
{
    private readonly ConcurrentDictionary<string, LocalHub> _hubs = new(StringComparer.Ordinal);

    public LocalHub GetOrAdd(string name) => _hubs.GetOrAdd(name, _ => new LocalHub(name, routes, telemetry));

    public LocalHub? Find(string name) => _hubs.GetValueOrDefault(name);
}
