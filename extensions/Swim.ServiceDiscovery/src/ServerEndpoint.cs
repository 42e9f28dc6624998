using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.ServiceDiscovery;

/// <summary>An address at which the server of this host listens, with what Kestrel's configuration says about it.</summary>
/// <param name="Address">The address as other members read it.</param>
/// <param name="Name">The name of its section below <c>Kestrel:Endpoints</c>, in lower case; null if it has none.</param>
/// <param name="RefusesHttp1">Whether it is known to refuse HTTP/1.1, which an <c>HttpClient</c> sends by default.</param>
internal sealed record ServerEndpoint(string Address, string? Name = null, bool RefusesHttp1 = false)
{
    public string Scheme => BindingAddress.Parse(Address).Scheme;

    public int Port => BindingAddress.Parse(Address).Port;

    /// <summary>The endpoints of a server that has started. Kestrel does not tell the protocols of those that were added in code.</summary>
    public static List<ServerEndpoint> Of(IServer server, IServiceProvider services)
    {
        var addresses = server.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];
        var endpoints = addresses
            .Select(ToOthers)
            .Where(ServiceAddress.IsValid)
            .Select(at => new ServerEndpoint(at))
            .ToList();
        var kestrel = services
            .GetService<IOptions<KestrelServerOptions>>()
            ?.Value.ConfigurationLoader?.Configuration;
        var sections = kestrel?.GetSection("Endpoints").GetChildren().ToList() ?? [];

        foreach (var (position, section) in sections.Index().Where(pair => pair.Item["Url"] is not null))
        {
            var url = BindingAddress.Parse(section["Url"]!);
            var protocols = section["Protocols"] ?? kestrel!["EndpointDefaults:Protocols"];
            var refusesHttp1 =
                Enum.TryParse<HttpProtocols>(protocols, ignoreCase: true, out var parsed)
                && !parsed.HasFlag(HttpProtocols.Http1);

            for (var i = 0; i < endpoints.Count; i++)
            {
                // A port that the system chose is recognized by its position, if all endpoints come from the configuration.
                var isSame =
                    url.Port == 0
                        ? sections.Count == endpoints.Count && i == position
                        : url.Port == endpoints[i].Port;

                if (isSame)
                {
                    endpoints[i] = new(endpoints[i].Address, section.Key.ToLowerInvariant(), refusesHttp1);
                }
            }
        }

        return endpoints;
    }

    /// <summary>Replaces a wildcard host by <c>*</c>, which callers replace by the address of the member.</summary>
    private static string ToOthers(string address) =>
        address
            .Replace("://[::]:", "://*:", StringComparison.Ordinal)
            .Replace("://0.0.0.0:", "://*:", StringComparison.Ordinal)
            .Replace("://+:", "://*:", StringComparison.Ordinal);
}
