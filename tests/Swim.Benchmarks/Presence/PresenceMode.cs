using System.Diagnostics;
using System.Net.NetworkInformation;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Swim.Host;

namespace Swim.Benchmarks.Presence;

/// <summary>
/// Fills three processes with users, replaces each process in turn, and then kills one. Some users are SignalR clients on real sockets, and
/// the others are tracked through the same API without one. Traffic is all that passes the loopback interface.
/// </summary>
/// <param name="users">The users of each instance.</param>
/// <param name="sockets">How many of those have a socket.</param>
internal sealed class PresenceMode(int users, int sockets)
    : ProcessGroup<PresenceCommand>(Name, "the web servers")
{
    public const string Name = "presence";

    private const int Instances = 3;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(1);

    // The wait before a measurement. The wait is longer than the default LeaveDelay, so a user who was lost has left by then.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(7);

    private readonly string _key = SwimKey.Create().Reveal();
    private readonly List<int> _serving = [];
    private readonly List<string> _urls = [];
    private readonly List<HubConnection> _clients = [];

    public static async Task<int> RunAsync(bool isMember, int connections, int sockets, bool isJson)
    {
        if (isMember)
        {
            return await PresenceServer.RunAsync();
        }

        var users = (connections + Instances - 1) / Instances;
        long idleWithout;

        await using (var plain = new PresenceMode(0, 0))
        {
            await plain.StartAllAsync(hasPresence: false);
            idleWithout = await MeasureIdleAsync();
        }

        await using var mode = new PresenceMode(users, Math.Min(users, sockets / Instances));
        await mode.StartAllAsync(hasPresence: true);
        new Report(isJson).Add(await mode.FillAsync(idleWithout));
        new Report(isJson).Add(await mode.RestartAllAsync());
        new Report(isJson).Add(await mode.KillOneAsync());
        return 0;
    }

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        await base.DisposeAsync();
    }

    private static long SentOnLoopback() =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .Where(one => one.NetworkInterfaceType == NetworkInterfaceType.Loopback)
            .Sum(one => one.GetIPStatistics().BytesSent);

    /// <summary>Returns the bytes that one instance sends in a second.</summary>
    private static async Task<long> MeasureIdleAsync()
    {
        await Task.Delay(SettleTime);
        var before = SentOnLoopback();
        await Task.Delay(IdleTime);
        return (long)((SentOnLoopback() - before) / IdleTime.TotalSeconds / Instances);
    }

    private async Task StartAllAsync(bool hasPresence)
    {
        for (var count = 0; count < Instances; count++)
        {
            await StartAsync(hasPresence);
        }
    }

    private async Task<PresenceState> StartAsync(bool hasPresence)
    {
        var seed = _serving.Count == 0 ? null : (await AskAsync<PresenceState>(_serving[^1], new())).Member;
        _urls.Add(await StartMemberAsync(new PresenceSetup(_key, seed, hasPresence)));
        _serving.Add(_urls.Count - 1);
        return await AskAsync<PresenceState>(_serving[^1], new());
    }

    /// <summary>The sockets come last, so that their own memory and traffic are not counted.</summary>
    private async Task<object> FillAsync(long idleWithout)
    {
        var tracked = Instances * (users - sockets);
        var empty = await AskAllAsync<PresenceState>(_serving, new(Collects: true));
        var sent = SentOnLoopback();
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(_serving.Select(instance => TrackAsync(instance, share: instance)));
        await WaitForUsersAsync(tracked);
        var seconds = Math.Round(watch.Elapsed.TotalSeconds, 1);
        sent = SentOnLoopback() - sent;
        var idleWith = await MeasureIdleAsync();
        var full = await AskAllAsync<PresenceState>(_serving, new(Collects: true));
        await Task.WhenAll(_serving.Select(instance => ConnectAsync(instance, share: instance)));
        await WaitForUsersAsync(Instances * users);

        return new
        {
            work = "fill",
            connections = Instances * users,
            sockets = Instances * sockets,
            seconds,
            heapMegabytesPerInstance = Math.Round(
                full.Zip(empty, (after, before) => after.HeapBytes - before.HeapBytes).Average() / 1e6,
                1
            ),
            sentBytesPerConnection = sent / Math.Max(1, tracked),
            idleBytesPerInstanceSecond = idleWith,
            idleWithoutPresence = idleWithout,
        };
    }

    private async Task<object> RestartAllAsync()
    {
        List<PresenceState> states = [];

        for (var share = 0; share < Instances; share++)
        {
            states.Add(await StartAsync(hasPresence: true));
            var old = _serving[0];
            states.Add(await AskAsync<PresenceState>(old, new()));
            _serving.Remove(old);
            this[old].CloseInput();
            await Task.Delay(ReconnectTime);
            await Task.WhenAll(TrackAsync(_serving[^1], share), ConnectAsync(_serving[^1], share));
            await this[old].ExitAsync(TimeSpan.FromMinutes(1));
            await Task.Delay(SettleTime);
        }

        states.AddRange(await AskAllAsync<PresenceState>(_serving, new()));
        return new
        {
            work = "rolling-restart",
            fewestUsers = states.Min(state => state.Users),
            leaves = states.Sum(state => state.Leaves),
            resets = states.Sum(state => state.Resets),
        };
    }

    private async Task<object> KillOneAsync()
    {
        var victim = this[_serving[0]];
        _serving.RemoveAt(0);
        var watch = Stopwatch.StartNew();
        await victim.KillAsync(withChildren: false);
        await WaitForUsersAsync((Instances - 1) * users);
        return new
        {
            work = "kill",
            users,
            offlineSeconds = Math.Round(watch.Elapsed.TotalSeconds, 1),
        };
    }

    private Task<PresenceState> TrackAsync(int instance, int share) =>
        AskAsync<PresenceState>(instance, new((share * users) + sockets, users - sockets));

    private Task ConnectAsync(int instance, int share) =>
        Parallel.ForEachAsync(
            Enumerable.Range(share * users, sockets),
            new ParallelOptions { MaxDegreeOfParallelism = 16 },
            async (number, token) =>
            {
                var client = new HubConnectionBuilder()
                    .WithUrl(
                        $"{_urls[instance]}/rooms?user={PresenceServer.UserOf(number)}",
                        HttpTransportType.WebSockets,
                        options => options.SkipNegotiation = true
                    )
                    .Build();

                lock (_clients)
                {
                    _clients.Add(client);
                }

                await client.StartAsync(token);
                await client.InvokeAsync(
                    nameof(PresenceServer.RoomHub.Join),
                    PresenceServer.RoomOf(number),
                    token
                );
            }
        );

    private async Task WaitForUsersAsync(int count)
    {
        var watch = Stopwatch.StartNew();

        while (Array.Exists(await AskAllAsync<PresenceState>(_serving, new()), state => state.Users != count))
        {
            if (watch.Elapsed > TimeSpan.FromMinutes(2))
            {
                throw new BenchmarkException($"The instances do not all show {count} users.");
            }

            await Task.Delay(50);
        }
    }
}
