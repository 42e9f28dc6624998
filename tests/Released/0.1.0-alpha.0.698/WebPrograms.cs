using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Behaviour;

/// <summary>Single instances with logins, hubs or many jobs.</summary>
internal static class WebPrograms
{
    private const int JobCount = 320;

    public static async Task<string> ReadLoginOfStagingAsync(CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory();
        var defaultKeys = folder.CreateSubdirectory("default");
        var staging = DataProtectionProvider.Create(defaultKeys, keys => keys.SetApplicationName("shop"));
        var login = staging.CreateProtector("login").Protect("admin of staging");

        // The setting stands in for the folder in the user's profile, whose keys no test should see.
        var builder = CreateBuilder(out _);
        builder.Configuration["ReadOnlyDataProtectionKeyDirectory"] = defaultKeys.FullName;
        builder
            .Services.AddDataProtection()
            .SetApplicationName("shop")
            .PersistKeysToSwim(folder.CreateSubdirectory("own"));
        using var production = builder.Build();
        await production.StartAsync(stop);

        try
        {
            production.Services.GetDataProtector("login").Unprotect(login);
            return "it is accepted";
        }
        catch (CryptographicException)
        {
            return "it is refused";
        }
        finally
        {
            await production.StopAsync(stop);
            folder.Delete(recursive: true);
        }
    }

    public static Task<string> CountLifetimeManagersAsync(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var services = new ServiceCollection().AddSignalR().AddSwim().Services;
        return Task.FromResult(
            $"{services.Count(service => service.ServiceType == typeof(HubLifetimeManager<>))}"
        );
    }

    public static async Task<string> CountJobsInHealthAsync(CancellationToken stop)
    {
        var builder = CreateBuilder(out var swim);
        builder.Services.AddHealthChecks().AddSwimJobs();

        foreach (var tenant in Enumerable.Range(0, JobCount))
        {
            swim.AddClusterJob<Idle>(job => (job.Name, job.Schedule) = ($"tenant-{tenant}", "0 3 * * *"));
        }

        using var host = builder.Build();
        await host.StartAsync(stop);
        var health = host.Services.GetRequiredService<HealthCheckService>();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));

        // The jobs appear one after another while the member starts, and the description counts them.
        while (true)
        {
            var entry = (await health.CheckHealthAsync(stop)).Entries.Values.Single();

            if (entry.Description == $"{JobCount} jobs")
            {
                return $"{entry.Data.Count}";
            }

            await pace.WaitForNextTickAsync(stop);
        }
    }

    private static HostApplicationBuilder CreateBuilder(out ISwimBuilder swim)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        swim = builder.Services.AddSwim(options =>
            PatientMember.Configure(options, $"{Guid.NewGuid()}", seed: null)
        );
        return builder;
    }

    private sealed class Idle : IClusterJob
    {
        public Task RunAsync(CancellationToken stop) => Task.CompletedTask;
    }
}
