using Microsoft.Extensions.Http;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>
/// Processes that have the service <c>catalog</c>, and those who call it all the time: by name, by name with retries, and
/// through YARP.
/// </summary>
internal sealed class Shop : IAsyncDisposable
{
    private const int Callers = 4;
    private const string Retrying = "retrying";

    private readonly Peers _peers = new();
    private readonly List<SampleProcess> _servers = [];
    private readonly List<string> _addresses = [];
    private Caller? _caller;
    private Gateway? _gateway;

    public ISwimCluster Cluster => _caller!.Cluster;

    public IReadOnlyList<SampleProcess> Servers => _servers;

    public static async Task<Shop> StartAsync(int servers)
    {
        var shop = new Shop();
        var seed = shop._peers.Start().Identity.EndPoint;
        shop._servers.AddRange(Enumerable.Range(0, servers).Select(_ => Serve($"{seed}")));

        foreach (var server in shop._servers)
        {
            shop._addresses.Add($"{await server.ListensAsync()}");
        }

        shop._caller = await Caller.StartAsync(shop._peers, AddClients);
        shop._gateway = await Gateway.StartAsync($"{seed}");
        await shop.FindsAsync([.. shop._servers]);
        await shop.PassesToAsync([.. shop._servers]);

        // The proxy tells of a destination just before it uses it.
        await using var first = shop.CallThroughYarp();
        await Deadline.UntilAsync(() => first.Answers.Count == servers, () => $"all answer {first}");
        return shop;
    }

    /// <summary>Waits until exactly these are called by name.</summary>
    public Task FindsAsync(params SampleProcess[] servers) =>
        _caller!.FindsAsync("http://catalog", AddressesOf(servers));

    /// <summary>Waits until the proxy passes requests to exactly these.</summary>
    public Task PassesToAsync(params SampleProcess[] servers) =>
        _gateway!.PassesToAsync(AddressesOf(servers));

    /// <summary>Asks one server, whatever the cluster says of it.</summary>
    public async Task<string> AskAsync(SampleProcess server)
    {
        using var client = new HttpClient();
        return await client.GetStringAsync(AddressesOf([server]).Single(), Deadline.Token);
    }

    public Load CallByName() => CallByName("");

    /// <summary>As the guide says: with retries before service discovery.</summary>
    public Load CallWithRetries() => CallByName(Retrying);

    public Load CallThroughYarp()
    {
        var client = new HttpClient { BaseAddress = _gateway!.Address };
        return new Load("through YARP", Callers, stop => client.GetStringAsync("/", stop));
    }

    public async ValueTask DisposeAsync()
    {
        if (_gateway is not null)
        {
            await _gateway.DisposeAsync();
        }

        if (_caller is not null)
        {
            await _caller.DisposeAsync();
        }

        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }

        await _peers.DisposeAsync();
    }

    private Load CallByName(string client)
    {
        var clients = _caller!.Services.GetRequiredService<IHttpClientFactory>();
        return new Load(client.Length == 0 ? "by name" : $"by name, {client}", Callers, stop =>
            clients.CreateClient(client).GetStringAsync("http://catalog/", stop)
        );
    }

    private IEnumerable<string> AddressesOf(SampleProcess[] servers) =>
        servers.Select(server => _addresses[_servers.IndexOf(server)]);

    private static void AddClients(IServiceCollection services)
    {
        services.AddHttpClient("").AddServiceDiscovery();
        var retrying = services.AddHttpClient(Retrying);
        retrying.AddStandardResilienceHandler();
        retrying.AddServiceDiscovery();
    }

    private static SampleProcess Serve(string seed) =>
        new(
            "CallByName",
            "--environment=Development",
            "--Urls=http://127.0.0.1:0",
            "--Swim:Bind=127.0.0.1:0",
            "--Swim:Preset=Local",
            "--Swim:DrainTime=00:00:02",
            $"--Swim:Seeds:0={seed}",
            "--Logging:LogLevel:Microsoft.AspNetCore=Warning"
        );
}
