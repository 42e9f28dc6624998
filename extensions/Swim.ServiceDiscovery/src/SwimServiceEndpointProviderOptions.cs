using System.Text.Json.Serialization;
using Microsoft.Extensions.ServiceDiscovery;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Options for the service discovery provider that <c>AddSwimServiceEndpointProvider</c> registers.
/// </summary>
public sealed class SwimServiceEndpointProviderOptions
{
    /// <summary>
    /// The cluster in which services are looked up, by the name that was passed to <c>AddSwim</c>. Empty, the
    /// default, selects the default cluster.
    /// </summary>
    public string Cluster { get; set; } = "";

    /// <summary>
    /// A callback that decides whether requests to an endpoint use the service's name instead of its address,
    /// in the <c>Host</c> header and in TLS. By default it returns false.
    /// </summary>
    /// <remarks>
    /// Return true if the server's certificate is for <c>catalog</c> and not for <c>10.0.0.5</c>.
    /// </remarks>
    [JsonIgnore]
    public Func<ServiceEndpoint, bool> ShouldApplyHostNameMetadata { get; set; } = _ => false;
}
