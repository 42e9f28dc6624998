using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Testing;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>A web application in this process that is a member, and answers each request with its own address.</summary>
internal sealed class Server() : TestWebHost(WebApplication.CreateSlimBuilder())
{
    public string Address => $"{Url}/";

    public IReadOnlyDictionary<string, string> Tags => Cluster.GetMetadata(Cluster.Identity).Tags;

    public static Server Create(Peers peers, Action<WebApplicationBuilder, ISwimBuilder> configure)
    {
        var server = new Server();
        configure(server.Builder, server.Builder.Services.AddSwim(peers.Quicken));
        server.App.MapGet("/", () => server.Address);
        return server;
    }

    public static Task<Server> StartAsync(
        Peers peers,
        Action<WebApplicationBuilder, ISwimBuilder> configure
    ) => Create(peers, configure).StartedAsync();

    public List<FakeLogRecord> Entries(int id) => Log.Of("Swim.ServiceDiscovery", id);

    /// <summary>Waits for the first log entry of service discovery with this id, and returns its message.</summary>
    public async Task<string> LogsAsync(int id)
    {
        await Deadline.UntilAsync(() => Entries(id).Count > 0, () => $"entry {id} is logged");
        return Entries(id)[0].Message;
    }

    public Task HasTagsAsync(params string[] keys) =>
        Deadline.UntilAsync(
            () => Tags.Keys.ToHashSet().SetEquals(keys),
            () => $"the tags are {string.Join(' ', keys)} and not {string.Join(' ', Tags.Keys)}"
        );
}
