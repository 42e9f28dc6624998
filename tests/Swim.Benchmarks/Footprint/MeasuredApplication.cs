using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>The instances of one variant of Swim.Footprint: their first requests, and what they cost when they are idle.</summary>
internal sealed class MeasuredApplication(FootprintProgram program) : ProcessCluster<ChildProcess>
{
    private const int Instances = 3;

    // The wait after a start. By then the instance has compiled its startup code, and so does not slow the next instance.
    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(2);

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

        var clock = Stopwatch.StartNew();
        var url = await program.ReadLineAsync(Add(program.Start(isSeed: place == 0), place));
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
            variant = program.Variant,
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
            program.HasSwim
            && await client.GetStringAsync($"{_newestUrl}/others", Deadline.Token) != $"{Instances - 1}"
        )
        {
            throw new BenchmarkException($"The instances of {program.Variant} have not formed one cluster.");
        }
    }

    /// <summary>
    /// Times one request over a bare socket, because the first request of an <see cref="HttpClient"/> would include that client's own startup.
    /// </summary>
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
            : throw new BenchmarkException($"An instance of {program.Variant} has answered '{status}'.");
    }
}
