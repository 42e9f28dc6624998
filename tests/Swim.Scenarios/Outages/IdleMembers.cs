using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Benchmarks;
using Swim.Caching;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Scenarios.Outages;

/// <summary>Members with a cache, a job, a hub and the key ring, in one process and on loopback sockets, that have nothing to do.</summary>
internal static class IdleMembers
{
    private const int JoiningTogether = 4;

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);

    public static async Task MeasureAsync(int count, Report report)
    {
        var key = Convert.ToBase64String(System.Security.Cryptography.RandomNumberGenerator.GetBytes(32));
        var memoryBefore = ManagedHeap.MeasureLiveBytes();
        List<IHost> hosts = [];

        for (var number = 1; number <= count; number++)
        {
            hosts.Add(Create(number, key));
            await hosts[^1].StartAsync();

            if (number % JoiningTogether != 0 && number < count)
            {
                continue;
            }

            await Deadline.UntilAsync(
                () => hosts.TrueForAll(SeesAll),
                () => $"{number} members see each other",
                Deadline.Longest
            );
            Console.Error.Write($"\r{number} of {count} members have joined.");
        }

        Console.Error.WriteLine(
            $" They settle for {SettleTime.TotalSeconds} s, and are then measured for {Duration.TotalSeconds} s."
        );
        await Task.Delay(SettleTime);
        var bytesBefore = LoopbackBytes();
        var processorBefore = Environment.CpuUsage.TotalTime;
        await Task.Delay(Duration);
        report.Add(
            new
            {
                members = count,
                bytesPerSecond = (long)((LoopbackBytes() - bytesBefore) / Duration.TotalSeconds / count),
                processorPercent = Math.Round(
                    100 * (Environment.CpuUsage.TotalTime - processorBefore) / Duration / count,
                    2
                ),
                connections = IPGlobalProperties
                    .GetIPGlobalProperties()
                    .GetActiveTcpConnections()
                    .Count(one => one.State == TcpState.Established) / count,
                heapKilobytes = (ManagedHeap.MeasureLiveBytes() - memoryBefore) / 1024 / count,
                threads = Process.GetCurrentProcess().Threads.Count / count,
                isWhole = hosts.TrueForAll(SeesAll),
            }
        );

        // At the exit of the process, each running member would wait for its handover, one after another.
        await Task.WhenAll(hosts.Select(host => host.StopAsync()));

        bool SeesAll(IHost host) =>
            host.Services.GetRequiredService<ISwimCluster>().Members.Count == hosts.Count - 1;
    }

    private static IHost Create(int number, string key)
    {
        string[] settings =
        [
            $"--Swim:Bind=127.0.1.{number}:7946",
            "--Swim:Seeds=127.0.1.1:7946",
            $"--Swim:Keys={key}",
        ];
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = settings }
        );
        builder
            .Services.AddSwim()
            .AddClusterCache()
            .AddClusterJob<Application.Job>(job => job.Schedule = "1d");
        builder.Services.AddSignalR().AddSwim();
        builder.Services.AddDataProtection().PersistKeysToSwim();
        return builder.Build();
    }

    /// <summary>The bytes that were sent in this network namespace, with their headers.</summary>
    private static long LoopbackBytes()
    {
        var line = File.ReadLines("/proc/net/dev")
            .Single(line => line.TrimStart().StartsWith("lo:", StringComparison.Ordinal));
        return long.Parse(
            line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries)[1],
            CultureInfo.InvariantCulture
        );
    }
}
