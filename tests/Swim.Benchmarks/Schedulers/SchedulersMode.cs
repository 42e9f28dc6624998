using Swim.TestKit;

namespace Swim.Benchmarks.Schedulers;

/// <summary>Compares a scheduled job of Swim with Hangfire and clustered Quartz: what each fault costs, and what the database has to do.</summary>
internal static class SchedulersMode
{
    public const string Name = "jobs";

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is [CommandLoop.Option])
        {
            await SchedulerProgram.RunAsync();
            return 0;
        }

        // Ctrl+C must not skip the clean-up, because a database server or a paused process would stay.
        using var interrupted = new CancellationTokenSource();
        Console.CancelKeyPress += (_, press) =>
        {
            press.Cancel = true;
            interrupted.Cancel();
        };

        try
        {
            await CompareAsync(SchedulersOptions.Parse(arguments), interrupted.Token);
            return 0;
        }
        catch (FormatException error)
        {
            await Console.Error.WriteLineAsync($"{error.Message}\n{SchedulersOptions.Usage}");
            return 2;
        }
        catch (Exception error) when (error is BenchmarkException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }

    private static async Task CompareAsync(SchedulersOptions options, CancellationToken stop)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new BenchmarkException("This benchmark sends signals, which Windows lacks.");
        }

        if (!PostgresServer.IsInstalled)
        {
            throw new BenchmarkException(PostgresServer.Missing);
        }

        var report = new Report(options.IsJson);

        foreach (var fault in options.Faults)
        {
            await Console.Error.WriteLineAsync($"measuring the fault {SchedulersOptions.NameOf(fault)}");

            // The systems mostly wait, so they can share the machine, and then its load is the same for all.
            var rows = await Task.WhenAll(
                options.Systems.Select(system => MeasureAsync(system, fault, options, stop))
            );
            Array.ForEach(rows, report.Add);
        }
    }

    private static async Task<object> MeasureAsync(
        Scheduler system,
        Fault fault,
        SchedulersOptions options,
        CancellationToken stop
    )
    {
        await using var server = await PostgresServer.StartAsync(countsStatements: true);
        await using var trial = new SchedulerTrial(system, options, stop);
        return await trial.RunAsync(fault, server);
    }
}
