using System.Collections;
using System.Collections.Frozen;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Swim.Yarp;

/// <summary>
/// The features that the application sees of a forwarded request. If a request lacks a feature, Kestrel returns the connection's feature, which here
/// describes the connection from the forwarding instance. This collection returns a copy of the client's feature instead, or nothing.
/// </summary>
/// <param name="server">The server's collection, which enumerates only the features of the request itself.</param>
/// <param name="carried">The features that the application has set on the client's connection.</param>
/// <param name="telemetry">Is told of each hidden feature that the application asks for.</param>
internal sealed class ForwardedFeatures(
    IFeatureCollection server,
    Dictionary<string, CarriedFeature?> carried,
    ForwardingTelemetry telemetry
) : IFeatureCollection
{
    private static readonly FrozenSet<Type> Harmless =
    [
        // These control the transport, and say nothing about the sender.
        typeof(IConnectionCompleteFeature),
        typeof(IConnectionHeartbeatFeature),
        typeof(IConnectionLifetimeNotificationFeature),
        typeof(IConnectionMetricsTagsFeature),
        typeof(IConnectionTimeoutFeature),
        typeof(IDecrementConcurrentConnectionCountFeature),
        typeof(ITlsApplicationProtocolFeature),
        // ConnectionSubstitute replaces these with the client's.
        typeof(ITlsConnectionFeature),
        typeof(ITlsHandshakeFeature),
    ];

    // The variables of IIS belong to the request, but they have the address and the certificate of the first instance.
    private readonly HashSet<Type> _ofRequest =
    [
        .. server.Select(feature => feature.Key).Where(key => key != typeof(IServerVariablesFeature)),
    ];

    public bool IsReadOnly => server.IsReadOnly;

    public int Revision => server.Revision;

    public object? this[Type key]
    {
        get => IsVisible(key) ? server[key] : FindCarried(key);
        set
        {
            server[key] = value;

            // Other threads of the request may read meanwhile, which the server's collection tolerates and a hash set does not.
            lock (_ofRequest)
            {
                _ = value is null ? _ofRequest.Remove(key) : _ofRequest.Add(key);
            }
        }
    }

    public TFeature? Get<TFeature>() => this[typeof(TFeature)] is TFeature feature ? feature : default;

    public void Set<TFeature>(TFeature? instance) => this[typeof(TFeature)] = instance;

    public IEnumerator<KeyValuePair<Type, object>> GetEnumerator() =>
        server.Where(feature => IsVisible(feature.Key)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private bool IsVisible(Type key)
    {
        lock (_ofRequest)
        {
            return _ofRequest.Contains(key) || Harmless.Contains(key);
        }
    }

    private object? FindCarried(Type key)
    {
        var own = server[key];

        if (!CarriedFeatures.IsOfApplication(key))
        {
            if (own is not null)
            {
                telemetry.FeatureHidden(key);
            }

            return null;
        }

        if (!carried.TryGetValue($"{key}", out var content))
        {
            return null;
        }

        // The absence of a feature can grant a right, so a request whose feature is lost must fail.
        this[key] = (content is null ? null : CarriedFeatures.Copy(key, content, own))
            ?? throw new InvalidOperationException(
                $"The feature {key} of the client's connection cannot be copied to a forwarded request. Give it only fields with simple values, or store such values in the connection's Items."
            );
        return server[key];
    }
}
