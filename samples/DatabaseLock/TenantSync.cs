using Swim.Partitioning;

internal sealed class TenantSync(IConfiguration configuration) : ISwimKeyedWorker
{
    public async Task RunAsync(SwimKeyedWorkerRun run, CancellationToken stop)
    {
        var name = $"tenant/{run.Key}";
        var database = configuration.GetConnectionString("Shop")!;
        await using var held = await DatabaseLock.AcquireAsync(name, database, stop);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, held.Lost);
        await Importer.ImportAsync(name, held, either.Token);
    }
}
