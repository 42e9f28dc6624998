using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>A real <c>swim agent</c> in a cluster of members of this process: the processor time and memory that it takes.</summary>
internal static class AgentMode
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public static async Task<int> RunAsync(
        string[] tool,
        IEnumerable<string> options,
        int nodes,
        TimeSpan time,
        bool isJson
    )
    {
        var start = new ProcessStartInfo(
            tool[0],
            [.. tool[1..], "agent", "--bind", "127.0.0.1:0", "--json", .. options]
        )
        {
            RedirectStandardOutput = true,
        };
        using var agent = Process.Start(start)!;

        try
        {
            var seed = SeedAddress.Parse(EndPointOf(await agent.StandardOutput.ReadLineAsync()));
            var events = agent.StandardOutput.ReadToEndAsync();
            var others = new SwimNodeOptions
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                LeaveOnDispose = false,
                Seeds = [seed],
            };
            var cluster = Enumerable.Range(1, nodes - 1).Select(_ => SwimNode.Start(others)).ToList();
            var (sizes, loads) = (new List<double>(), new List<double>());

            for (var passed = TimeSpan.Zero; passed < time && !events.IsCompleted; passed += Interval)
            {
                var before = ProcessorMilliseconds(agent.Id);
                await Task.Delay(Interval);
                loads.Add((ProcessorMilliseconds(agent.Id) - before) / Interval.TotalSeconds);
                sizes.Add(Megabytes(agent.Id, "Rss"));
                await Console.Error.WriteLineAsync(
                    $"{passed + Interval}: {sizes[^1]:F1} MB, {loads[^1]:F2} ms/s"
                );
            }

            var knownTo = cluster.Count(node => node.Members.Count == nodes - 1);
            var result = new
            {
                nodes,
                knowAll = knownTo,
                processorMillisecondsPerSecond = Math.Round(loads.Order().ElementAt(loads.Count / 2), 2),
                residentMegabytes = sizes[^1],
                mostMegabytes = sizes.Max(),
                proportionalMegabytes = Megabytes(agent.Id, "Pss"),
                anonymousMegabytes = Megabytes(agent.Id, "Anonymous"),
            };
            Console.WriteLine(isJson ? JsonSerializer.Serialize(result) : result.ToString());
            await Task.WhenAll(cluster.Select(node => node.DisposeAsync().AsTask()));
            return knownTo == nodes - 1 ? 0 : 1;
        }
        finally
        {
            agent.Kill();
        }
    }

    private static string EndPointOf(string? line)
    {
        using var json = JsonDocument.Parse(line!);
        return json.RootElement.GetProperty("endpoint").GetString()!;
    }

    /// <summary>From the clock of the process. <see cref="Process.TotalProcessorTime"/> has steps of 10 ms, as much as an interval takes.</summary>
    private static double ProcessorMilliseconds(int process)
    {
        var time = new nint[2];
        return ClockOf(process, out var clock) == 0 && ReadClock(clock, time) == 0
            ? (time[0] * 1e3) + (time[1] / 1e6)
            : throw new InvalidOperationException("The agent has ended.");
    }

    /// <summary>Rss is all that is resident, with code; Pss divides shared pages among their processes; Anonymous is in no file.</summary>
    private static double Megabytes(int process, string kind)
    {
        var line = File.ReadLines($"/proc/{process}/smaps_rollup").First(line => line.StartsWith($"{kind}:"));
        var kilobytes = line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[1];
        return Math.Round(double.Parse(kilobytes, CultureInfo.InvariantCulture) / 1024, 1);
    }

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static extern int ClockOf(int process, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int ReadClock(int clock, [Out] nint[] time);
}
