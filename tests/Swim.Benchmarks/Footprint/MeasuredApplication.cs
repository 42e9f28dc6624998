using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>The instances of one variant of Swim.Footprint, which form an encrypted cluster if the variant has Swim.</summary>
internal sealed class MeasuredApplication(string program, string variant) : ProcessCluster<ChildProcess>
{
    private const int Instances = 3;

    // An instance has compiled what its start needs by then, and so does not slow the next one.
    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(2);

    private readonly string _key = SwimKey.Create().Reveal();
    private readonly int _seedPort = RedisServer.FreePort();
    private readonly List<double> _starts = [];
    private readonly List<double> _firstRequests = [];
    private string? _newestUrl;

    /// <summary>Starts an instance, and sends it a request as soon as it has started. In a full cluster it replaces the newest instance.</summary>
    public async Task StartInstanceAsync()
    {
        var place = Math.Min(Members.Count, Instances - 1);

        if (Places.TryGetValue(place, out var replaced))
        {
            replaced.CloseInput();
            await replaced.ExitAsync();
        }

        string[] command =
        [
            "dotnet",
            program,
            $"--Variant={variant}",
            "--Urls=http://127.0.0.1:0",
            $"--Swim:Bind=127.0.0.1:{(place == 0 ? _seedPort : 0)}",
            $"--Swim:Seeds=127.0.0.1:{_seedPort}",
            $"--Swim:Keys={_key}",
        ];
        var clock = Stopwatch.StartNew();
        var instance = Add(
            new ChildProcess(command, Deadline.Longest, Path.GetDirectoryName(program), showsErrors: true),
            place
        );
        var url =
            await instance.ReadLineAsync()
            ?? throw new BenchmarkException($"An instance of {variant} has not started.");
        _newestUrl = url;
        _starts.Add(clock.Elapsed.TotalMilliseconds);
        _firstRequests.Add(await TimeRequestAsync(new Uri(url)));
        await Task.Delay(CalmTime);
    }

    /// <summary>Returns the row, which has the medians of the instances and of their starts.</summary>
    public async Task<object> MeasureAsync()
    {
        var usages = await Task.WhenAll(Members.Select(IdleUsage.MeasureAsync));
        await RequireClusterAsync();
        return new
        {
            variant,
            threads = Median(usages.Select(usage => (double)usage.Threads)),
            residentMegabytes = Median(usages.Select(usage => usage.ResidentMegabytes)),
            idleMsPerSecond = Median(usages.Select(usage => usage.MillisecondsPerSecond)),
            firstRequestMs = Median(_firstRequests),
            startMs = Median(_starts),
        };
    }

    private static double Median(IEnumerable<double> values) =>
        Math.Round(Report.Quantile([.. values], 0.5)!.Value, 1);

    private async Task RequireClusterAsync()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        if (
            variant != "none"
            && await client.GetStringAsync($"{_newestUrl}/others", Deadline.Token) != $"{Instances - 1}"
        )
        {
            throw new BenchmarkException($"The instances of {variant} have not formed one cluster.");
        }
    }

    /// <summary>It uses a bare socket, because the first request of an <see cref="HttpClient"/> would add that client's own start.</summary>
    private async Task<double> TimeRequestAsync(Uri url)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(url.Host, url.Port, Deadline.Token);
        using var answer = new StreamReader(client.GetStream(), Encoding.ASCII);
        var clock = Stopwatch.StartNew();
        await client
            .GetStream()
            .WriteAsync("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray(), Deadline.Token);
        var status = await answer.ReadLineAsync(Deadline.Token);
        return status == "HTTP/1.1 200 OK"
            ? clock.Elapsed.TotalMilliseconds
            : throw new BenchmarkException($"An instance of {variant} has answered '{status}'.");
    }
}
