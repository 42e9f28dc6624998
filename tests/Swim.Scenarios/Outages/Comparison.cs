using System.Net;
using Npgsql;
using Swim.Benchmarks;

namespace Swim.Scenarios.Outages;

/// <summary>What happens to machine 0, which runs the job.</summary>
internal enum Outage
{
    Lost,
    Starved,
    Pair,
}

/// <summary>Takes the applications of all backends through one outage at the same moment, and reports what their other instances notice.</summary>
internal sealed class Comparison(Outage outage, Network network, Func<Backend, string> serverOf)
    : IAsyncDisposable
{
    private const string Bridge = "outage";
    private const string ServerAddress = "10.0.0.254";

    private readonly List<Instance> _instances = [];

    private int Machines => outage == Outage.Pair ? 2 : 3;

    // The effects of a lost machine end two minutes after it is Down.
    private int Seconds => outage == Outage.Starved ? 60 : 140;

    public static async Task RunAsync(Outage[] outages, Report report)
    {
        if (!RedisServer.IsInstalled || !PostgresServer.IsInstalled)
        {
            throw new CannotRunException(
                RedisServer.IsInstalled ? PostgresServer.Missing : RedisServer.Missing
            );
        }

        using var network = new Network(Bridge);
        await network.BuildAsync(3);
        await Tool.RunAsync(["ip", "address", "add", $"{ServerAddress}/24", "dev", Bridge]);
        await using var postgres = await PostgresServer.StartAsync();
        var database = new NpgsqlConnectionStringBuilder(postgres.ConnectionString) { Host = ServerAddress };
        await using var databaseRelay = Expose(database.Port);

        foreach (var outage in outages)
        {
            // A new server has no lock of an earlier holder.
            using var redis = await RedisServer.StartAsync();
            await using var redisRelay = Expose(redis.Port);
            await using var comparison = new Comparison(outage, network, backend =>
                backend == Backend.Redis ? $"{ServerAddress}:{redis.Port}" : $"{database}"
            );
            await comparison.StartAsync();
            await comparison.MeasureAsync(report);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Select(instance => instance.DisposeAsync().AsTask()));
        await Tool.RunAsync([.. network.On(0), "ip", "link", "set", "eth0", "up"]);
    }

    /// <summary>The servers listen only on the loopback address, so a relay shows them to the machines.</summary>
    private static StreamRelay Expose(int port)
    {
        var relay = new StreamRelay(new IPEndPoint(IPAddress.Parse(ServerAddress), port));
        relay.PassOnTo(new IPEndPoint(IPAddress.Loopback, port));
        return relay;
    }

    private async Task StartAsync()
    {
        Console.Error.WriteLine($"{outage}: the instances start.");

        for (var machine = 0; machine < Machines; machine++)
        {
            _instances.AddRange(
                Enum.GetValues<Backend>()
                    .Select(backend => Instance.Start(network, backend, machine, serverOf(backend)))
            );
            await Deadline.UntilAsync(
                () => _instances.TrueForAll(IsSettled),
                () => "the instances have settled",
                Deadline.Longest
            );
        }

        // The first connection of each process is slow, because its code is not compiled yet.
        await Task.WhenAll(_instances.Select(instance => instance.JoinAsync()));

        static bool IsSettled(Instance instance) =>
            instance.Passes.Count > 10
            && instance.Passes.TakeLast(10).All(pass => pass.Loads == 0)
            && (instance.Machine > 0 || !instance.Runs.IsEmpty);
    }

    private async Task MeasureAsync(Report report)
    {
        Console.Error.WriteLine($"{outage}: the outage begins, and is watched for {Seconds} s.");
        var began = Instance.Now;
        await BeginAsync();
        var healthy = _instances.FindAll(instance => instance.Machine == 1);
        var joins = await Task.WhenAll(healthy.Select(instance => JoinUntilAsync(instance, began + Seconds)));

        foreach (var (instance, seconds) in healthy.Zip(joins))
        {
            var all = _instances.FindAll(one => one.Backend == instance.Backend);
            var passes = all.Where(one => one.Machine > 0)
                .Select(one => one.Passes.Where(pass => pass.At > began).Select(pass => pass.Loads).ToList())
                .ToList();
            double[] runs =
            [
                began,
                .. all.SelectMany(one => one.Runs).Where(at => at > began).Order(),
                Instance.Now,
            ];
            report.Add(
                new
                {
                    outage = $"{outage}",
                    backend = $"{instance.Backend}",
                    clearings = passes.Max(loads => loads.Count(count => count > Application.Keys / 2)),
                    loadedPercent = Math.Round(
                        100 * passes.SelectMany(loads => loads).Average() / Application.Keys,
                        1
                    ),
                    jobGapSeconds = Math.Round(runs.Zip(runs.Skip(1), (one, next) => next - one).Max(), 1),
                    joinMedianSeconds = Report.Quantile(seconds, 0.5),
                    joinMaxSeconds = Report.Quantile(seconds, 1),
                }
            );
        }
    }

    private async Task BeginAsync()
    {
        var victims = _instances.FindAll(instance => instance.Machine == 0);

        if (outage == Outage.Starved)
        {
            await Task.WhenAll(victims.Select(instance => instance.TypeAsync("starve")));
            return;
        }

        await Tool.RunAsync([.. network.On(0), "ip", "link", "set", "eth0", "down"]);
        await Task.WhenAll(victims.Select(instance => instance.KillAsync()));
    }

    private static async Task<double[]> JoinUntilAsync(Instance instance, double end)
    {
        var seconds = new List<double>();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));

        while (await timer.WaitForNextTickAsync() && Instance.Now < end)
        {
            seconds.Add(await instance.JoinAsync());
        }

        return [.. seconds];
    }
}
