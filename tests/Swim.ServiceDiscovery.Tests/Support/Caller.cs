using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.ServiceDiscovery;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>A service that calls others by name.</summary>
internal sealed class Caller(IHost host) : IAsyncDisposable
{
    public IServiceProvider Services => host.Services;

    public ISwimCluster Cluster => Services.GetRequiredService<ISwimCluster>();

    public static async Task<Caller> StartAsync(
        Peers peers,
        Action<IServiceCollection>? configure = null,
        params (string Key, string Value)[] configuration
    )
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(
            configuration.ToDictionary(entry => entry.Key, entry => (string?)entry.Value)
        );
        builder.Services.AddSwim(peers.Quicken);
        builder.Services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
        configure?.Invoke(builder.Services);
        var host = builder.Build();
        await host.StartAsync(Deadline.Token).Within("the caller starts");
        return new Caller(host);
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

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(Deadline.Token).Within("the caller stops");
        await ((IAsyncDisposable)host).DisposeAsync();
    }
}
