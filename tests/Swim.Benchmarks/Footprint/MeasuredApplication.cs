using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>The instances of one variant of Swim.Footprint: their first requests, their first minute, and what they cost when they are idle.</summary>
internal sealed class MeasuredApplication(FootprintProgram program) : ProcessCluster<ChildProcess>
{
    public const int Instances = 3;

    // The wait after a start. By then the instance has compiled its startup code, and so does not slow the next instance.
    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan FirstMinute = TimeSpan.FromMinutes(1);

    private readonly List<double> _starts = [];
    private readonly List<double> _firstRequests = [];
    private readonly List<Task<UsageTotals>> _firstMinutes = [];
    private IdleInstance[] _idle = [];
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
        var instance = Add(program.Start(isSeed: place == 0), place);

        if (replaced is null)
        {
            _firstMinutes.Add(AskAfterFirstMinuteAsync(instance));
        }

        _newestUrl = await program.ReadLineAsync(instance);
        _starts.Add(clock.Elapsed.TotalMilliseconds);
        _firstRequests.Add(await TimeRequestAsync(new Uri(_newestUrl)));
        await Task.Delay(CalmTime);
    }

    /// <summary>Waits until each of the first instances has run for a minute.</summary>
    public Task AwaitFirstMinutesAsync() => Task.WhenAll(_firstMinutes);

    public async Task MeasureIdleAsync()
    {
        _idle = await Task.WhenAll(Members.Select(WatchAsync));
        await RequireClusterAsync();
    }

    /// <summary>Returns the row, which has the medians of the instances and of their starts.</summary>
    public async Task<object> ToRowAsync()
    {
        var firstMinutes = await Task.WhenAll(_firstMinutes);
        return new
        {
            variant = program.Label,
            threads = Median(_idle.Select(idle => (double)idle.Usage.Threads)),
            residentMegabytes = Median(_idle.Select(idle => idle.Usage.ResidentMegabytes)),
            firstMinuteSeconds = Median(
                firstMinutes.Select(minute => minute.ProcessorMs / 1000.0),
                digits: 2
            ),
            compiledMethods = Median(firstMinutes.Select(minute => (double)minute.CompiledMethods)),
            idleMsPerSecond = Median(_idle.Select(idle => idle.Usage.MillisecondsPerSecond)),
            idleWakeUpsPerSecond = _idle[0].After.WakeUps == 0
                ? (double?)null
                : PerSecond(totals => totals.WakeUps),
            idleBytesPerSecond = Math.Round(PerSecond(totals => totals.AllocatedBytes)),
            firstRequestMs = Median(_firstRequests),
            startMs = Median(_starts),
        };

        double PerSecond(Func<UsageTotals, long> read) =>
            Median(
                _idle.Select(idle => (read(idle.After) - read(idle.Before)) / IdleUsage.Duration.TotalSeconds)
            );
    }

    private static double Median(IEnumerable<double> values, int digits = 1) =>
        Math.Round(Report.Quantile([.. values], 0.5)!.Value, digits);

    private async Task<UsageTotals> AskAfterFirstMinuteAsync(ChildProcess instance)
    {
        await Task.Delay(FirstMinute);
        return await program.AskForUsageAsync(instance);
    }

    private async Task<IdleInstance> WatchAsync(ChildProcess instance)
    {
        var before = await program.AskForUsageAsync(instance);
        var usage = await IdleUsage.MeasureAsync(instance);
        return new IdleInstance(usage, before, await program.AskForUsageAsync(instance));
    }

    private async Task RequireClusterAsync()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        if (
            program.HasSwim
            && await client.GetStringAsync($"{_newestUrl}/others", Deadline.Token) != $"{Instances - 1}"
        )
        {
            throw new BenchmarkException($"The instances of {program.Label} have not formed one cluster.");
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
            : throw new BenchmarkException($"An instance of {program.Label} has answered '{status}'.");
    }

    private sealed record IdleInstance(IdleUsage Usage, UsageTotals Before, UsageTotals After);
}
