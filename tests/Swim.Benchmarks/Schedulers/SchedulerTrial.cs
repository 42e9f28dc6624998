using System.Text.Json;
using Npgsql;
using Swim.TestKit;

namespace Swim.Benchmarks.Schedulers;

/// <summary>Measures one row of the table: three new processes of a scheduler, with a new database, go through one fault.</summary>
internal sealed class SchedulerTrial(Scheduler system, SchedulersOptions options, CancellationToken stop)
    : ProcessCluster<SchedulerProcess>
{
    private const int Size = 3;

    // Each of these is longer than the default times after which the schedulers poll or take over.
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PauseTime = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan ObservedTime = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RollingInterval = TimeSpan.FromSeconds(10);

    private string _database = "";

    private string Name => SchedulersOptions.NameOf(system);

    private Run[] Runs => [.. Started.SelectMany(process => process.Runs).OrderBy(run => run.Began)];

    /// <exception cref="BenchmarkException">A process did not start, or the job never ran.</exception>
    public async Task<object> RunAsync(Fault fault, PostgresServer server)
    {
        _database = server.ConnectionString;
        await QueryAsync("create extension pg_stat_statements");

        // The processes start one after the other, because the first creates the tables.
        for (var place = 0; place < Size; place++)
        {
            await StartAsync(place);
        }

        await Task.Delay(WarmUpTime, stop);
        var (runner, since) = await NextRunAsync();
        await QueryAsync("select pg_stat_statements_reset()");
        await Task.WhenAll(CauseAsync(fault, runner), Task.Delay(ObservedTime, stop));

        if (!await UntilAsync(() => Runs[^1].Began > since, since + options.Wait))
        {
            await Console.Error.WriteLineAsync(
                $"{Name} began no run within {options.Wait.TotalSeconds} s, so its gap is longer than the row says"
            );
        }

        var until = DateTimeOffset.UtcNow;
        var figures = new Figures(Runs, since, until);
        var statements = await QueryAsync(
            "select coalesce(sum(calls), 0)::float8 from pg_stat_statements where query not like '%pg_stat_statements%'"
        );
        return new
        {
            system = Name,
            fault = SchedulersOptions.NameOf(fault),
            longestGapSeconds = figures.LongestGapSeconds,
            overlaps = figures.Overlaps,
            lateMs = figures.LateMs,
            statementsPerSecond = Math.Round((double)statements! / (until - since).TotalSeconds, 1),
        };
    }

    private async Task CauseAsync(Fault fault, SchedulerProcess runner)
    {
        // The fault falls into the run, after the scheduler has recorded its beginning.
        await Task.Delay(TimeSpan.FromMilliseconds(500), stop);

        switch (fault)
        {
            case Fault.Stop:
                await StopAsync(runner);
                break;
            case Fault.Kill:
                await runner.KillAsync(withChildren: false);
                break;
            case Fault.Pause:
                await runner.SignalAsync("STOP");
                await Task.Delay(PauseTime, stop);
                await runner.SignalAsync("CONT");
                break;
            case Fault.Rolling:
                await ReplaceAllAsync();
                break;
        }
    }

    /// <summary>As in a Deployment of Kubernetes, each new process has started before an old one stops.</summary>
    private async Task ReplaceAllAsync()
    {
        for (var place = 0; place < Size; place++)
        {
            var old = this[place];
            await StartAsync(place);
            await Task.Delay(RollingInterval, stop);
            await StopAsync(old);
        }
    }

    private static async Task StopAsync(SchedulerProcess process)
    {
        await process.SignalAsync("TERM");
        await process.ExitAsync();
    }

    private async Task StartAsync(int place)
    {
        string[] seeds = [.. Members.Select(member => member.Address!)];
        var process = Add(new SchedulerProcess(), place);
        await process.TypeAsync(
            JsonSerializer.Serialize(new SchedulerSetup(system, options.IsConcurrent, _database, seeds))
        );
        await UntilAsync(
            () => process.Address is not null || process.HasExited,
            DateTimeOffset.UtcNow + Deadline.Longest
        );

        if (process.Address is null)
        {
            throw new BenchmarkException($"A process of {Name} did not start.");
        }
    }

    private async Task<(SchedulerProcess Runner, DateTimeOffset Began)> NextRunAsync()
    {
        var now = DateTimeOffset.UtcNow;

        if (!await UntilAsync(() => Runs.Any(run => run.Began > now), now + Deadline.Longest))
        {
            throw new BenchmarkException($"{Name} does not run the job.");
        }

        var began = Runs[^1].Began;
        return (Members.First(member => member.Runs.Any(run => run.Began == began)), began);
    }

    private async Task<bool> UntilAsync(Func<bool> holds, DateTimeOffset deadline)
    {
        while (!holds() && DateTimeOffset.UtcNow < deadline)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), stop);
        }

        return holds();
    }

    private async Task<object?> QueryAsync(string statement)
    {
        // A pooled connection would send a statement of its own when it is used again.
        await using var connection = new NpgsqlConnection($"{_database};Pooling=false");
        await connection.OpenAsync(stop);
        await using var command = new NpgsqlCommand(statement, connection);
        return await command.ExecuteScalarAsync(stop);
    }
}
