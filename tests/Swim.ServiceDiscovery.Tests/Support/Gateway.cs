using System.Text.RegularExpressions;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>The sample proxy as a process: YARP, which passes all requests to <c>http://catalog</c>.</summary>
internal sealed partial class Gateway : IAsyncDisposable
{
    private readonly SortedSet<string> _destinations = new(StringComparer.Ordinal);
    private readonly SampleProcess _process;

    private Gateway(SampleProcess process, Uri address)
    {
        _process = process;
        Address = address;
    }

    public Uri Address { get; }

    public static async Task<Gateway> StartAsync(string seed)
    {
        var process = new SampleProcess(
            "Gateway",
            "--environment=Development",
            "--Urls=http://127.0.0.1:0",
            "--Swim:Bind=127.0.0.1:0",
            "--Swim:Preset=Local",
            $"--Swim:Seeds:0={seed}",
            "--Logging:LogLevel:Microsoft.AspNetCore=Warning",
            "--Logging:LogLevel:Yarp=Warning",
            "--Logging:LogLevel:Yarp.ReverseProxy.Management=Debug"
        );
        return new Gateway(process, await process.ListensAsync());
    }

    /// <summary>Waits until it says that it passes requests to exactly these addresses.</summary>
    public async Task PassesToAsync(params IEnumerable<string> addresses)
    {
        var wanted = addresses.ToHashSet(StringComparer.Ordinal);

        while (!_destinations.SetEquals(wanted))
        {
            var change = Change().Match(await _process.LineAsync("Destination '"));
            var address = change.Groups["address"].Value;
            _ = change.Groups["how"].Value switch
            {
                "added" => _destinations.Add(address),
                "removed" => _destinations.Remove(address),
                _ => false,
            };
        }
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    [GeneratedRegex(@"Destination 'catalog\[(?<address>.*)\]' has been (?<how>\w+)")]
    private static partial Regex Change();
}
