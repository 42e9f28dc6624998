using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json;
using Swim.Host;
using Swim.Partitioning;
using Swim.TestKit;

namespace Swim.Benchmarks;

/// <summary>Three real members in this process with many idle jobs: how soon all have a holder, and what they cost then.</summary>
internal static class JobsMode
{
    private const int Members = 3;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static async Task<int> RunAsync(int jobs, TimeSpan duration, bool isJson)
    {
        var options = new SwimNodeOptions { BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0) };
        await using var first = SwimNode.Start(options);
        options = options with { Seeds = [SeedAddress.Parse(first.LocalEndPoint.ToString())] };
        await using var second = SwimNode.Start(options);
        await using var third = SwimNode.Start(options);
        var bare = ManagedHeap.MeasureLiveBytes();
        var started = Stopwatch.StartNew();
        var allRun = StartAll([first, second, third], jobs);

        if (await Task.WhenAny(allRun, Task.Delay(Limit)) != allRun)
        {
            await Console.Error.WriteLineAsync($"not all jobs had a holder within {Limit.TotalSeconds} s");
            return 1;
        }

        var heldSeconds = Math.Round(started.Elapsed.TotalSeconds, 1);

        while (started.Elapsed < duration)
        {
            var sent = SentOnLoopback();
            var processor = Environment.CpuUsage.TotalTime;
            await Task.Delay(Period);
            var row = new
            {
                jobs,
                heldSeconds,
                atSeconds = Math.Round(started.Elapsed.TotalSeconds),
                bytesPerMemberSecond = Math.Round((SentOnLoopback() - sent) / Period.TotalSeconds / Members),
                percentOfCorePerMember = Math.Round(
                    100 * ((Environment.CpuUsage.TotalTime - processor) / Period) / Members,
                    2
                ),
                liveMegabytesPerMember = Math.Round(
                    (ManagedHeap.MeasureLiveBytes() - bare) / 1e6 / Members,
                    1
                ),
            };
            Console.WriteLine(isJson ? JsonSerializer.Serialize(row) : row.ToString());
        }

        return 0;
    }

    /// <summary>Returns a task that ends when each job has begun somewhere.</summary>
    private static Task StartAll(SwimNode[] nodes, int jobs)
    {
        var begun = new List<Task>();

        for (var index = 0; index < jobs; index++)
        {
            var begins = new TaskCompletionSource();
            begun.Add(begins.Task);

            foreach (var node in nodes)
            {
                _ = ClusterJob.RunAsync(node, IdleAsync, new() { Name = $"job{index}" });
            }

            Task IdleAsync(CancellationToken stop)
            {
                begins.TrySetResult();
                return Task.Delay(Timeout.InfiniteTimeSpan, stop);
            }
        }

        return Task.WhenAll(begun);
    }

    private static long SentOnLoopback() =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .Where(one => one.NetworkInterfaceType == NetworkInterfaceType.Loopback)
            .Sum(one => one.GetIPStatistics().BytesSent);
}
