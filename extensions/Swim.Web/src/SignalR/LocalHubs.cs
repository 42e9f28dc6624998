using System.Collections.Concurrent;

namespace Swim.Web.SignalR;

/// <summary>The hubs of this instance, by name. Any thread may use it.</summary>
internal sealed class LocalHubs(OwnRoutes routes, HubBackplaneTelemetry telemetry)
{
    private readonly ConcurrentDictionary<string, LocalHub> _hubs = new(StringComparer.Ordinal);

    /// <summary>Is raised when the application begins to use a hub.</summary>
    public event Action? Used;

    public OwnRoutes Routes => routes;

    public ICollection<LocalHub> All => _hubs.Values;

    public LocalHub GetOrAdd(string name)
    {
        var hub = _hubs.GetOrAdd(name, _ => new LocalHub(name, routes, telemetry));
        Used?.Invoke();
        return hub;
    }

    public LocalHub? Find(string name) => _hubs.GetValueOrDefault(name);
}
