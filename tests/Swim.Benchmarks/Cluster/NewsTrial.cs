using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Security.Cryptography;

namespace Swim.Benchmarks.Cluster;

/// <summary>One fleet that is told each kind of news several times, with a quiet cluster before each sample.</summary>
/// <param name="system">One of <see cref="FleetSystem.All"/>.</param>
/// <param name="size">The members of the cluster, including those that join, leave or crash.</param>
/// <param name="note">Gets the kind and the milliseconds of each sample. The time is infinite if a member has not learned the news.</param>
internal sealed class NewsTrial(string system, int size, Action<string, double> note) : IAsyncDisposable
{
    public static readonly string[] AllKinds =
    [
        "tag",
        "value",
        "event",
        "query",
        "queries",
        "leave",
        "join",
        "crash",
    ];

    private const int SteadyQueries = 50;

    // A member that only probes sends two packets a second, and a member that gossips sends up to fifteen more.
    private const int QuietPacketsPerSecond = 4;

    // Hundreds of members that start faster overload a small machine, and memberlist does not recover from that.
    // The interval does not divide the period of the gossip, so that the members' timers are spread as on separate machines.
    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(107);

    // About ten queries a second. The interval does not divide the period of the gossip, so that the queries meet all points of that period.
    private static readonly TimeSpan QueryInterval = TimeSpan.FromMilliseconds(97);

    private static readonly TimeSpan QuietTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Fleet _fleet = new(FleetSystem.CommandOf(system));

    private static long PacketsSent =>
        NetworkInterface.GetAllNetworkInterfaces().Sum(one => one.GetIPStatistics().UnicastPacketsSent);

    /// <summary>The number of members that crash together.</summary>
    private int Victims => Math.Max(1, size / 100);

    /// <exception cref="BenchmarkException">The members have not agreed or become quiet, or have ended.</exception>
    public async Task RunAsync(string[] kinds, int samples)
    {
        await GrowAsync(size);

        foreach (var kind in Enumerable.Repeat(kinds, samples).SelectMany(all => all))
        {
            await (
                kind switch
                {
                    "tag" => TellAsync(kind),
                    "value" or "event" or "query" when system == FleetSystem.Swim => TellAsync(kind),
                    "queries" when system == FleetSystem.Swim => QuerySteadilyAsync(),
                    "leave" => LeaveAsync(),
                    "join" => JoinAsync(),
                    _ => Task.CompletedTask,
                }
            );
        }

        // Crashes come last, because the fleet must shrink to make room for the victims.
        for (var done = 0; done < samples && kinds.Contains("crash"); done++)
        {
            await CrashAsync();
        }

        await Console.Error.WriteLineAsync($"  false Downs at the seeds: {await _fleet.AskAsync("downs")}");
    }

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    /// <summary>Waits until the members of these fleets all know each other, and the gossip has ended.</summary>
    private static async Task SettleAsync(params Fleet[] fleets)
    {
        var members = fleets.Sum(fleet => fleet.Ports.Count);

        for (var waited = Stopwatch.StartNew(); waited.Elapsed < Limit; )
        {
            var before = PacketsSent;

            // The random part keeps the next sample from starting at the same point of the gossip's period each time.
            var time = QuietTime + TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(200));
            await Task.Delay(time);

            if (PacketsSent - before > QuietPacketsPerSecond * time.TotalSeconds * members)
            {
                continue;
            }

            if (
                (await Task.WhenAll(fleets.Select(fleet => fleet.AskAsync("incomplete", members)))).Sum() == 0
            )
            {
                return;
            }

            await Task.WhenAll(fleets.Select(fleet => fleet.AskAsync("repair", members)));
        }

        throw new BenchmarkException($"The {members} members have not agreed and become quiet.");
    }

    private async Task GrowAsync(int members)
    {
        while (_fleet.Ports.Count < members)
        {
            await _fleet.StartAsync();
            await Task.Delay(StartInterval);
        }
    }

    private Task ShrinkAsync(int members) => _fleet.LeaveOldestAsync(_fleet.Ports.Count - members);

    /// <summary>Lets a random member send a tag, a value, an event or a query.</summary>
    private async Task TellAsync(string kind)
    {
        await GrowAsync(size);
        await SettleAsync(_fleet);
        var port = _fleet.Ports[RandomNumberGenerator.GetInt32(size)];

        // Only the asker waits for the answers to a query, and the command itself starts that wait.
        if (kind != "query")
        {
            await ExpectAsync(kind, port);
        }

        await TimeAsync(kind, () => _fleet.AskAsync(kind, port));
    }

    /// <summary>Lets a random member send ten queries a second. Each waits for the answers to the one before.</summary>
    private async Task QuerySteadilyAsync()
    {
        await GrowAsync(size);
        await SettleAsync(_fleet);
        var port = _fleet.Ports[RandomNumberGenerator.GetInt32(size)];
        using var timer = new PeriodicTimer(QueryInterval);
        List<double> times = [];

        while (times.Count < SteadyQueries && await timer.WaitForNextTickAsync())
        {
            times.Add(await MeasureAsync(() => _fleet.AskAsync("query", port)));
        }

        // The first half may still use the allowance of quick rounds that the members saved while they were quiet.
        await NoteAsync("queries", Report.Quantile([.. times.Skip(SteadyQueries / 2)], 0.5)!.Value);
    }

    private async Task LeaveAsync()
    {
        await GrowAsync(size);
        await SettleAsync(_fleet);
        await ExpectAsync("down", _fleet.Ports[Fleet.Seeds]);
        await TimeAsync("leave", () => _fleet.LeaveOldestAsync(1));
    }

    private async Task JoinAsync()
    {
        await ShrinkAsync(size - 1);
        await SettleAsync(_fleet);
        var port = _fleet.AllocatePort();
        await ExpectAsync("join", port);
        await TimeAsync("join", () => _fleet.StartAsync(port));
    }

    /// <summary>The victims have a process of their own, so that the kernel closes their sockets and they send nothing more.</summary>
    private async Task CrashAsync()
    {
        await ShrinkAsync(size - Victims);
        await using var victims = new Fleet(FleetSystem.CommandOf(system));

        while (victims.Ports.Count < Victims)
        {
            await victims.StartAsync(_fleet.AllocatePort());
        }

        await SettleAsync(_fleet, victims);
        await ExpectAsync("down", [.. victims.Ports]);
        await TimeAsync("crash", victims.KillAsync);
    }

    private async Task ExpectAsync(string news, params int[] ports)
    {
        await _fleet.AskAsync($"expect-{news}", ports);

        // The members begin to watch on other threads, and that work is no part of the sample.
        await Task.Delay(TimeSpan.FromMilliseconds(50));
    }

    private async Task TimeAsync(string kind, Func<Task> act) =>
        await NoteAsync(kind, await MeasureAsync(act));

    private async Task<double> MeasureAsync(Func<Task> act)
    {
        var actedAt = Expectation.Now;
        await act();
        var knownAt = await _fleet.AskAsync("known");
        return knownAt == 0 ? double.PositiveInfinity : Math.Round((knownAt - actedAt) / 1e3, 1);
    }

    private async Task NoteAsync(string kind, double milliseconds)
    {
        note(kind, milliseconds);
        await Console.Error.WriteLineAsync(
            string.Create(CultureInfo.InvariantCulture, $"  {kind}: {milliseconds} ms")
        );
    }
}
