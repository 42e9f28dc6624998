using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// The addresses of this instance's server. All instances of an application have their listeners in the same order, so a request goes to
/// the owner's counterpart of the listener at which it arrived. A gRPC call thus reaches the gRPC port, and HTTPS stays HTTPS.
/// </summary>
internal sealed partial class OwnListeners(
    IServiceProvider services,
    IOptions<OwnerForwardingOptions> options
)
{
    private readonly ISwimCluster _cluster = ForwardingCluster.Get<ISwimCluster>(services);

    private IEnumerable<string> Addresses =>
        services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];

    public static bool IsValid(string address) => ForOthers(address, IPAddress.Loopback) is not null;

    /// <summary>Returns the address as another instance must call it; null if no other instance can reach the address.</summary>
    /// <param name="address">An address of the server, such as <c>http://[::]:8080</c>.</param>
    /// <param name="member">The address of this member.</param>
    public static string? ForOthers(string address, IPAddress member)
    {
        if (Form().Match(address) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var isAny = parts["host"].Value is "*" or "+" or "0.0.0.0" or "[::]";
        var memberHost = new UriBuilder { Host = $"{member}" }.Host;
        var text = $"{parts["scheme"]}://{(isAny ? memberHost : parts["host"].Value)}:{parts["port"]}";

        // At the loopback address of another machine, an instance would call itself.
        return
            Uri.TryCreate(text, UriKind.Absolute, out var uri)
            && (!uri.IsLoopback || IPAddress.IsLoopback(member))
            ? text
            : null;
    }

    /// <summary>Chooses among the listeners of an owner; null if none can be reached.</summary>
    /// <param name="listeners">The listeners in the owner's ticket.</param>
    /// <param name="position">The position of the listener at which the request arrived, or -1.</param>
    /// <param name="scheme">The scheme of that listener.</param>
    public static string? Choose(string?[] listeners, int position, string scheme) =>
        listeners is [var only]
            ? only
            : listeners
                .Index()
                .Where(listener => listener.Item is not null)
                .OrderByDescending(listener =>
                    listener.Item!.StartsWith($"{scheme}:", StringComparison.Ordinal)
                )
                .ThenByDescending(listener => listener.Index == position)
                .Select(listener => listener.Item)
                .FirstOrDefault();

    /// <summary>The listeners for a ticket of this instance.</summary>
    public string?[] ForOthers()
    {
        var addresses = options.Value.Address is { } address ? [address] : Addresses;
        return [.. addresses.Select(one => ForOthers(one, _cluster.Identity.EndPoint.Address))];
    }

    /// <summary>The address at which this instance reaches the listener at which a request has arrived; null if there is none.</summary>
    public string? OfArrival(HttpContext context, string scheme) =>
        context.Connection is { LocalIpAddress: { } address, LocalPort: > 0 and var port }
            ? $"{scheme}://{new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, port)}"
            : Choose(ForOthers(), position: -1, scheme);

    /// <summary>The position of the listener with this port; -1 if there is none.</summary>
    public int PositionOf(int port) =>
        Addresses.ToList().FindIndex(address => address.AsSpan().TrimEnd('/').EndsWith($":{port}"));

    /// <summary>The addresses and ports of this instance's listeners, for its tickets.</summary>
    public string[] EndPoints() => [.. Addresses.Select(address => $"{EndPointOf(address)}")];

    /// <summary>The address and port at which the client would have reached the owner directly; null if the listeners do not correspond.</summary>
    /// <param name="arrival">The address and port at which the client has reached this instance.</param>
    /// <param name="ofOwner">The listeners in the owner's ticket.</param>
    /// <param name="owner">The address of the owner's member.</param>
    public IPEndPoint? CounterpartOf(IPEndPoint arrival, string[] ofOwner, IPAddress owner) =>
        new ServerEndPoints(
            [.. Addresses.Select(EndPointOf)],
            _cluster.Identity.EndPoint.Address
        ).CounterpartOf(arrival, new(Array.ConvertAll(ofOwner, IPEndPoint.Parse), owner));

    /// <summary>Parses a listener's address. A host name has several addresses, so it counts as the wildcard address. A Unix socket gets port 0.</summary>
    private static IPEndPoint EndPointOf(string address)
    {
        var parts = Form().Match(address).Groups;
        var host = IPAddress.TryParse(parts["host"].ValueSpan, out var parsed) ? parsed : IPAddress.Any;
        return new(host, ushort.TryParse(parts["port"].ValueSpan, out var port) ? port : 0);
    }

    // A Unix socket has no port. The path of an application in IIS is left out, because the request has it.
    [GeneratedRegex(@"^(?<scheme>https?)://(?<host>[^\s/?#@]+):(?<port>[0-9]+)(/\S*)?\z")]
    private static partial Regex Form();
}
