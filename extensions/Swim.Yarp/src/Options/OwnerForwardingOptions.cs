using System.Text.Json.Serialization;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>How requests are forwarded to the owners of their keys.</summary>
public sealed class OwnerForwardingOptions
{
    /// <summary>
    /// How long a request waits for an owner that accepts it, before it gets the status 503: from zero to one hour. It should be longer than
    /// the cluster takes to declare a crashed member down. The default is 15 seconds. It does not limit the owner's time to answer.
    /// </summary>
    public TimeSpan RetryTimeout { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Where other instances reach this one, such as <c>http://10.0.0.5:8080</c>, or <c>http://*:8080</c> at the address of the member. With
    /// null, they use the addresses of its server. A proxy in between must not change the path or the query.
    /// </summary>
    public string? Address { get; set; }

    /// <summary>Changes the handler that connects to owners, for example to trust their certificates.</summary>
    [JsonIgnore]
    public Action<SocketsHttpHandler>? ConfigureHandler { get; set; }

    /// <summary>
    /// Whether a request passes all middleware of the instance that received it, and is then forwarded in place of its endpoint. Set it if that
    /// middleware checks something that the owner's does not, or must see the owner's status.
    /// </summary>
    /// <remarks>
    /// With false, only the owner's middleware has an effect. With null, the default, an instance runs its own checks too if it is none of the
    /// owners, as a gateway, or has a certificate in <see cref="ConfigureHandler"/>. With true, the
    /// timeouts and local limiters of both instances apply, so two instances with a concurrency limiter can wait for each other.
    /// </remarks>
    public bool? ForwardAfterMiddleware { get; set; }
}
