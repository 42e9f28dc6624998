using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Swim.Host;
using Swim.Yarp;

namespace Swim.Released.Mixed;

/// <content>Flags in the shared state, which are watched and handed over, and a mark of the connection that is forwarded.</content>
internal sealed partial class ShopService
{
    private const string FlagPrefix = "flags/";

    private readonly ConcurrentDictionary<string, string?> _flags = [];
    private Task? _watching;

    private void AddWatchesAndMarks(ISwimBuilder swim)
    {
        Do("flag", async words => await Cluster.SetStateAsync(FlagPrefix + words[0], words[1]));
        Answer("flags", _ => ReadFlags());

        swim.Services.Configure<KestrelServerOptions>(kestrel =>
            kestrel.ConfigureEndpointDefaults(listener =>
                listener.Use(next =>
                    connection =>
                    {
                        connection.Features.Set(
                            new Entrance(Name, ((IPEndPoint)connection.RemoteEndPoint!).Port)
                        );
                        return next(connection);
                    }
                )
            )
        );
    }

    private void MapMarks(WebApplication app) =>
        app.MapGet("/carts/{id}/entrance", (HttpContext context) =>
                Describe(context.Features.Get<Entrance>())
            )
            .ForwardToOwner("id");

    private string Describe(Entrance? entrance) => $"{Name} serves port {entrance?.Port} of {entrance?.Shop}";

    /// <summary>The first call begins the watch, so later calls show only what the watch has yielded.</summary>
    private List<string> ReadFlags()
    {
        _watching ??= WatchFlagsAsync();
        return [.. _flags.Select(flag => $"{flag.Key}={flag.Value}")];
    }

    private async Task WatchFlagsAsync()
    {
        await foreach (var flag in Cluster.WatchSharedPrefixAsync(FlagPrefix))
        {
            _flags[flag.Key[FlagPrefix.Length..]] = flag.Text;
        }
    }

    /// <summary>The instance that has accepted a connection, and the port of its client.</summary>
    private sealed record Entrance(string Shop, int Port);
}
