using System.Diagnostics;
using System.Net.WebSockets;
using Swim.Host;

namespace Swim.Benchmarks.Forwarding;

/// <summary>
/// Measures requests and WebSocket messages of 1,000 bytes on four ways to one instance. The ways take turns in short rounds, so that a
/// slow phase of the machine affects all alike. One client at a time gives the delay, and many give the rate.
/// </summary>
internal sealed class ForwardingMode() : ProcessGroup<bool>(Name, "the web servers")
{
    public const string Name = "forwarding";

    private const int ManyClients = 32;
    private const int WarmUpRounds = 3;

    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(0.7);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public static async Task<int> RunAsync(bool isMember, int rounds, bool isJson)
    {
        if (isMember)
        {
            return await WebServer.RunAsync();
        }

        await using var mode = new ForwardingMode();
        var ways = await mode.StartAsync();
        var report = new Report(isJson);

        foreach (var work in (string[])["request", "websocket"])
        {
            var results = await mode.MeasureAsync(work, ways, rounds);

            foreach (var (system, measured) in results)
            {
                double[] delays = [.. measured.SelectMany(round => round.Delays)];
                report.Add(
                    new
                    {
                        system,
                        work,
                        medianMs = Report.Quantile(delays, 0.5),
                        p99Ms = Report.Quantile(delays, 0.99),
                        perSecond = (int)
                            Report.Quantile([.. measured.Select(round => round.PerSecond)], 0.5)!,
                    }
                );
            }
        }

        return 0;
    }

    public override async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await base.DisposeAsync();
    }

    private static async Task<double[]> RepeatAsync(Func<Task> exchange)
    {
        List<double> delays = [];

        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < RoundTime; )
        {
            var sent = Stopwatch.GetTimestamp();
            await exchange();
            delays.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }

        return [.. delays];
    }

    /// <summary>Returns the URL of each way.</summary>
    private async Task<Dictionary<string, string>> StartAsync()
    {
        var key = SwimKey.Create().Reveal();
        var owner = await StartMemberAsync(new ServerSetup(key));
        var facts = await AskAsync<string[]>(0, true);
        var entry = await StartMemberAsync(new ServerSetup(key, Seed: facts[0]));
        await AskAsync<string[]>(1, true);
        var proxy = await StartMemberAsync(new ServerSetup(key, ProxyTo: owner));

        return new()
        {
            ["direct"] = $"{owner}/plain",
            ["yarp"] = $"{proxy}/plain",
            ["owner"] = $"{entry}/keyed/7",
            ["affinity"] = $"{entry}/plain?id=swim.{facts[1]}.x",
        };
    }

    private async Task<Dictionary<string, List<Round>>> MeasureAsync(
        string work,
        Dictionary<string, string> ways,
        int rounds
    )
    {
        Func<string, Task<double[]>> client = work == "request" ? RequestAsync : TalkAsync;
        var results = ways.Keys.ToDictionary(system => system, _ => new List<Round>());

        for (var round = -WarmUpRounds; round < rounds; round++)
        {
            await Console.Error.WriteLineAsync(
                $"{work}: round {round + WarmUpRounds + 1} of {rounds + WarmUpRounds}"
            );

            foreach (var (system, url) in ways)
            {
                var delays = await client(url);
                var all = await Task.WhenAll(Enumerable.Range(0, ManyClients).Select(_ => client(url)));
                var measured = new Round(delays, all.Sum(one => one.Length) / RoundTime.TotalSeconds);
                results[system].AddRange(round < 0 ? [] : [measured]);
            }
        }

        return results;
    }

    private Task<double[]> RequestAsync(string url) => RepeatAsync(() => _http.GetByteArrayAsync(url));

    private async Task<double[]> TalkAsync(string url)
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws{url["http".Length..]}"), _http, default);
        var message = new byte[1000];
        var delays = await RepeatAsync(EchoAsync);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);
        return delays;

        async Task EchoAsync()
        {
            await socket.SendAsync(
                message.AsMemory(),
                WebSocketMessageType.Binary,
                endOfMessage: true,
                default
            );

            while (!(await socket.ReceiveAsync(message.AsMemory(), default)).EndOfMessage) { }
        }
    }

    private sealed record Round(double[] Delays, double PerSecond);
}
