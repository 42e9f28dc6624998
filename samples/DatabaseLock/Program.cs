using System.Collections.Concurrent;
using Swim.Host;
using Swim.Partitioning;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration.GetConnectionString("Shop")!;
var swim = builder.Services.AddSwim();

// Each job and leader finds its latest lock here, under its name.
var locks = new ConcurrentDictionary<string, DatabaseLock>();
builder.Services.AddSingleton<IReadOnlyDictionary<string, DatabaseLock>>(locks);

swim.AddClusterJob<Invoices>(job =>
{
    job.Schedule = "10s";
    UseLock(job);
});

swim.AddClusterLeader("feed", UseLock);
builder.Services.AddHostedService<Importer>();

swim.AddKeyedWorkers<TenantSync>(
    (_, _) => Task.FromResult<IEnumerable<string>>(["acme", "bolt"]),
    workers =>
    {
        workers.MaxPartitionTime = TimeSpan.FromSeconds(20);
        workers.MaxRestartDelay = TimeSpan.FromSeconds(10);
        workers.HandOverAfterFailures = 2;
    }
);

builder.Build().Run();

void UseLock(ClusterJobOptions options)
{
    options.MaxPartitionTime = TimeSpan.FromSeconds(20);
    options.HandOverAfterFailures = 1;
    options.AcquireLock = async (run, stop) =>
    {
        var held = await DatabaseLock.AcquireAsync(run.Name, database, stop);
        locks[run.Name] = held;
        return new JobLock(held, held.Lost);
    };
}
