using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.ServiceDiscovery;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>A service that calls others by name.</summary>
internal sealed class Caller : TestHost
{
    public static Task<Caller> StartAsync(
        Peers peers,
        Action<IServiceCollection>? configure = null,
        params (string Key, string Value)[] configuration
    )
    {
        var caller = new Caller();
        var services = caller.Builder.Services;
        caller.Builder.Configuration.AddConfiguration(Configuration(configuration));
        services.AddSwim(peers.Quicken);
        services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
        configure?.Invoke(services);
        return caller.StartedAsync();
    }

    /// <summary>
    /// Waits until exactly these endpoints have a name. It looks again only when the change token says so, as HttpClient does.
    /// </summary>
    public async Task FindsAsync(string name, params IEnumerable<string> expected)
    {
        var resolver = Services.GetRequiredService<ServiceEndpointResolver>();
        var wanted = expected.Order(StringComparer.Ordinal).ToList();

        while (true)
        {
            var source = await resolver.GetEndpointsAsync(name, Deadline.Token);
            var found = source
                .Endpoints.Select(endpoint => endpoint.ToString()!)
                .Order(StringComparer.Ordinal);

            if (wanted.SequenceEqual(found))
            {
                return;
            }

            await source.ChangeToken.FiresAsync(
                $"{name} is at [{string.Join(", ", wanted)}] and not at {source}"
            );
        }
    }
}
